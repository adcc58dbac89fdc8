package program

import (
	"context"
	"io"

	"gossiprpc/harness/internal/commands"
)

type siteCommand struct {
	Folder string `arg:"" name:"dir" help:"Folder to write the site to."`
}

// Run writes the site.
func (s siteCommand) Run(ctx context.Context, out io.Writer) error {
	return commands.LabSite(ctx, out, s.Folder)
}

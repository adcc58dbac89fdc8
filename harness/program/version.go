package program

import (
	"fmt"
	"io"

	"gossiprpc/internal/buildinfo"
)

type version struct{}

// Run prints the version.
func (version) Run(out io.Writer) error {
	_, err := fmt.Fprintln(out, versionLine())
	return err
}

func versionLine() string { return "gossiprpc " + buildinfo.Version() }

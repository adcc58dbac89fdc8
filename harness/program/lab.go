package program

import (
	"context"
	"io"

	"gossiprpc/harness/tasks"
)

type labPage struct {
	Settings any `embed:""`
}

// Help returns the text that --help adds.
func (labPage) Help() string {
	return `Examples:
  gossiprpc lab
  gossiprpc lab --protocol rr --nodes 16
  gossiprpc lab --backend sim     without processes, in virtual time`
}

// Run starts a cluster and shows it until Ctrl-C.
func (l labPage) Run(ctx context.Context, out io.Writer) error {
	return given(l.Settings).Run(ctx, out, "lab", tasks.ServeLab)
}

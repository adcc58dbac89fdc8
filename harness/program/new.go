package program

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"gossiprpc/gossipnode/door"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/nodes"
)

type newCommand struct {
	Language string `arg:"" name:"what" help:"detector, for a failure detector in Go; or python or ruby, for a node."`
	Folder   string `arg:"" name:"dir" help:"Folder to create. A detector is named after its folder."`
	Source   string `placeholder:"DIR" help:"Build the detector against this copy of gossiprpc's source code."`
}

// Help returns the text that --help adds.
func (newCommand) Help() string {
	return `Examples:
  gossiprpc new detector mine && cd mine && go run . compare mine brr swim
  gossiprpc new python my-node`
}

// Run writes the files, and says how to go on.
func (b newCommand) Run(out io.Writer) error {
	if strings.EqualFold(b.Language, "detector") {
		return b.detector(out)
	}
	paths, err := nodes.Begin(b.Language, b.Folder)
	if err != nil {
		return settings.WrongUse{Err: err}
	}
	_, err = fmt.Fprintf(out, "wrote %s\n\nnext: %s check %s\n", strings.Join(paths, " and "),
		commandhint.Program(), commandhint.Path(filepath.Clean(b.Folder)))
	return err
}

func (b newCommand) detector(out io.Writer) error {
	folder, err := filepath.Abs(b.Folder)
	if err != nil {
		return err
	}
	name := strings.ToLower(filepath.Base(folder))
	if err := cmp.Or(door.CheckName(name), detectors.CheckFree(name)); err != nil {
		return settings.Wrongf("a detector has the name of its folder: %w", err)
	}
	paths, err := nodes.BeginDetector(name, b.Folder, b.Source)
	if err != nil {
		return settings.WrongUse{Err: err}
	}
	tidy := ""
	if filepath.Base(paths[len(paths)-1]) != "go.sum" {
		tidy = " && go mod tidy"
	}
	_, err = fmt.Fprintf(out, "wrote %s\n\nnext: cd %s%s\n  go run . compare %[4]s brr swim\n"+
		"  go run . lab --protocol %[4]s\n  go run . measure single --protocol %[4]s --vary misses=2,3,5\n",
		strings.Join(paths, ", "), commandhint.Path(filepath.Clean(b.Folder)), tidy, name)
	return err
}

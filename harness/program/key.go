package program

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/internal/admission"
)

type newKey struct {
	File string `arg:"" optional:"" help:"New file for the key, which only you can read. By default it is printed."`
}

// Help returns the text that --help adds.
func (newKey) Help() string {
	return `Examples:
  gossiprpc key cluster.key
  export GOSSIP_KEY=$(gossiprpc key)

Give the key to all nodes, the monitor and the provider, with --key-file or in GOSSIP_KEY.
They then encrypt all calls, and refuse every process that lacks the key.`
}

// Run prints or writes a new key.
func (k newKey) Run(out io.Writer) error {
	if k.File == "" || k.File == "-" {
		_, err := fmt.Fprintln(out, lineBreak(out)+admission.NewKey())
		return err
	}
	file, err := os.OpenFile(k.File, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		err = fmt.Errorf("%s exists: want a new file, because a cluster may still need the old key", k.File)
	}
	if err != nil {
		return settings.WrongUse{Err: err}
	}
	_, err = fmt.Fprintln(file, admission.NewKey())
	if err := errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, os.Remove(k.File))
	}
	_, err = fmt.Fprintf(out, "wrote %s\n\nnext: start each process with --key-file %s\n", k.File, commandhint.Path(k.File))
	return err
}

// lineBreak returns "\n" if out is a file with content. Its last line may be a comment without an end, which would
// hide an appended key.
func lineBreak(out io.Writer) string {
	if file, ok := out.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
			return "\n"
		}
	}
	return ""
}

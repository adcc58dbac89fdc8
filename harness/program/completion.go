package program

import (
	"io"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/internal/config"
)

type completion struct {
	Shell string `arg:"" help:"bash, zsh or fish."`
}

// Help returns the text that --help adds.
func (completion) Help() string {
	return `Examples:
  source <(gossiprpc completion bash)                   # in this shell
  gossiprpc completion bash \
    > ~/.local/share/bash-completion/completions/gossiprpc    # always`
}

// Run prints the script.
func (c completion) Run(program *kong.Kong, out io.Writer) error {
	script, err := config.Completion(program.Model.Node, []string{c.Shell})
	if err != nil {
		return settings.WrongUse{Err: err}
	}
	_, err = io.WriteString(out, script)
	return err
}

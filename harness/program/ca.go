package program

import (
	"io"
	"strings"

	"gossiprpc/harness/internal/commands"
)

type caCommand struct {
	Folder string   `arg:"" name:"dir" help:"Folder of the certificate authority (CA). It is created if needed."`
	Names  []string `arg:"" name:"name" help:"Host names and IP addresses, each of which gets a certificate."`
}

// Help returns the text that --help adds.
func (caCommand) Help() string {
	return `Example:
  gossiprpc ca certificates node1 node2 monitor-node provider-node`
}

// Run issues the certificates.
func (c caCommand) Run(out io.Writer) error {
	return commands.LabCA(out, c.Folder, strings.Join(c.Names, " "))
}

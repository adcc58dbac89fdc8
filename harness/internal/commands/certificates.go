package commands

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/internal/authority"
	"gossiprpc/internal/gossip"
)

// LabCA issues a certificate for each name, with the throw-away CA in dir. It creates the CA
// if there is none. names is a list with commas or spaces.
func LabCA(out io.Writer, dir, names string) error {
	hosts := authority.Names(names)
	if len(hosts) == 0 {
		return settings.WrongUse{Err: errors.New("no names, want some such as \"node1 node2 monitor-node 10.0.0.7\"")}
	}
	a, err := authority.Open(dir)
	if err != nil {
		return settings.WrongUse{Err: err}
	}
	for _, host := range hosts {
		if err := gossip.CheckHost(host); err != nil {
			return settings.WrongUse{Err: err}
		}
		if err := a.Issue(certificateFile(host), gossip.Unbracket(host)); err != nil {
			return settings.WrongUse{Err: err}
		}
	}
	fmt.Fprintf(out, "%s is the CA certificate. It expires %d days after its creation. Flags for %s:\n",
		filepath.Join(dir, authority.CAFile), int(authority.Life.Hours()/24), hosts[0])
	flags := authority.Flags(dir, certificateFile(hosts[0]))
	for i, flag := range flags {
		flags[i] = commandhint.Path(flag)
	}
	_, err = fmt.Fprintln(out, " ", strings.Join(flags, " "))
	return err
}

// certificateFile returns the base name of a host's files. It has no colons, because Windows forbids them.
func certificateFile(host string) string { return strings.ReplaceAll(gossip.Unbracket(host), ":", "_") }

//go:build !light

package program

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/internal/detectors"
	"gossiprpc/internal/needs"
)

// TestHelpListsTheAcceptedProtocols gives each protocol to each command that takes one. The commands are
// interrupted from the start, so they end after they have checked their arguments.
func TestHelpListsTheAcceptedProtocols(t *testing.T) {
	needs.Seconds(t)
	t.Chdir(t.TempDir())
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	arguments := map[string]string{"scenario": " single", "measure": " single", "grade": " nobody"}
	commands := 0
	for _, command := range kong.Must(newCommands(), kong.Vars{"version": ""}).Model.Leaves(true) {
		line := command.Path() + arguments[command.Path()] + " "
		var help string
		if i := slices.IndexFunc(command.Flags, func(f *kong.Flag) bool { return f.Name == "protocol" }); i >= 0 {
			line, help = line+"--protocol=", command.Flags[i].Help
		} else if command.Name == "compare" || command.Name == "advise" {
			help = regexp.MustCompile(`(?m)^Protocols: .*`).FindString(command.Detail)
		} else {
			continue
		}
		commands++
		listed := regexp.MustCompile(`[\w+-]+`).FindAllString(help, -1)
		for _, name := range append(detectors.Names(), "brr+phi") {
			err := tryUntil(ctx, t, strings.Fields(line+name)...).err
			quotesName := regexp.MustCompile(`[="]` + regexp.QuoteMeta(name))
			refused := wrongUse(err) && quotesName.MatchString(err.Error())
			if refused == slices.Contains(listed, name) {
				t.Errorf("%s%s: %v, but the help says: %s", line, name, err, help)
			}
		}
	}
	if commands < 10 {
		t.Errorf("only %d commands take a protocol", commands)
	}
}

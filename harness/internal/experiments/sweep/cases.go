package sweep

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/scenario"
)

// allCases is the name of the three test cases together.
const allCases = "all"

// caseTitles has the title of each of [commands.Cases].
var caseTitles = map[string]string{
	"single": "Case 1: one node dies", "simultaneous": "Case 2: two die at once", "revive": "Case 3: a node comes back",
}

// script is a script with its file's name.
type script struct {
	file string
	text []byte
	// argument names the script on a command line.
	argument string
}

func (s script) name() string { return strings.TrimSuffix(filepath.Base(s.file), filepath.Ext(s.file)) }

// isCase reports whether the script is a built-in test case. A user's own file may have the same path.
func (s script) isCase() bool {
	shipped, err := scenario.Scenarios.ReadFile(s.file)
	return caseTitles[s.name()] != "" && err == nil && bytes.Equal(s.text, shipped)
}

// victimStream keeps the draw of the victims independent of the run's other random numbers.
const victimStream = 0x76696374

// victims returns the nodes that a built-in test case kills with this seed, by the script's variables for them. Under
// a round-robin protocol the times depend on a victim's place in the ring, so a fixed one would bias the means.
func (p *Point) victims(seed uint64) map[string]string {
	drawn := map[string]string{}
	if !p.script.isCase() {
		return drawn
	}
	order := rand.New(rand.NewPCG(seed, victimStream)).Perm(p.rehearsal.Cluster.Nodes)
	for i, variable := range []string{"LAST", "LAST2", "LAST3"} {
		if slices.Contains(p.variables, variable) {
			drawn[variable] = fmt.Sprint("node", order[i]+1)
		}
	}
	return drawn
}

// victimNames returns the same nodes as a text, such as "node2 node7".
func (p *Point) victimNames(seed uint64) string {
	return strings.Join(slices.Sorted(maps.Values(p.victims(seed))), " ")
}

func (s script) title() string {
	if s.isCase() {
		return caseTitles[s.name()]
	}
	return "Script " + filepath.Base(s.file)
}

func shippedFile(name string) string { return path.Join("scenarios", name+".txt") }

// name returns the name of the sweep's script, or of its scripts together.
func (s *Sweep) name() string {
	if len(s.scripts) > 1 {
		return allCases
	}
	return s.scripts[0].name()
}

// newNamedSweep returns the sweep of a file, of a built-in script, or of all test cases.
func newNamedSweep(ctx context.Context, out io.Writer, in settings.Input, name string, vary []string) (*Sweep, error) {
	if info, err := os.Stat(name); name == allCases && (err != nil || info.IsDir()) {
		return newCasesSweep(ctx, out, in, vary)
	}
	file, text, err := commands.ReadScript(name)
	if err != nil {
		return nil, err
	}
	return newSweep(ctx, in, vary, script{file, text, name})
}

// newCasesSweep returns the sweep of the three test cases for the chosen protocols, or else for each gossip protocol.
func newCasesSweep(ctx context.Context, out io.Writer, in settings.Input, vary []string) (*Sweep, error) {
	var scripts []script
	for _, name := range commands.Cases {
		text, err := scenario.Scenarios.ReadFile(shippedFile(name))
		if err != nil {
			return nil, err
		}
		scripts = append(scripts, script{shippedFile(name), text, name})
	}
	s, err := newSweep(ctx, in, vary, scripts...)
	if err != nil || s.settings.Given("PROTOCOL") {
		return s, err
	}
	var leftOut []string
	names := slices.DeleteFunc(protocol.Names(), func(name string) bool {
		for _, p := range s.Points {
			d := p.values.Choice
			d.Protocol, _ = catalog.ByName(name)
			if err := d.Validate(); err != nil && p.values.Choice.Validate() == nil {
				fmt.Fprintf(out, "%s is skipped: %v\n", name, err)
				leftOut = append(leftOut, name+", which cannot run with these settings")
				return true
			}
		}
		return false
	})
	// As the second axis, the protocols are the lines of the figure.
	vary = slices.Insert(slices.Clone(vary), min(1, len(vary)), "protocol="+strings.Join(names, ","))
	if s, err = newSweep(ctx, in, vary, scripts...); err == nil {
		s.leftOut = leftOut
	}
	return s, err
}

// Package simtest starts simulated worlds and runs scripts for tests. An error ends the test.
package simtest

import (
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// Config returns the default settings of a world whose nodes run the named protocol.
func Config(tb testing.TB, protocol string) sim.Config {
	tb.Helper()
	spec, ok := catalog.ByName(protocol)
	if !ok {
		tb.Fatalf("no protocol %q", protocol)
	}
	return sim.DefaultConfig(spec)
}

// World returns a new world.
func World(tb testing.TB, c sim.Config) *sim.World {
	tb.Helper()
	w, err := sim.New(c)
	if err != nil {
		tb.Fatal(err)
	}
	return w
}

// Options returns the options of a simulated run that keeps its files in a temporary folder.
func Options(tb testing.TB, seed uint64) scenario.Options {
	o := scenario.DefaultOptions()
	o.Backend, o.Seed, o.Runs = sim.Backend{}, seed, tb.TempDir()
	return o
}

// Run runs a script, and returns its outcome whatever the verdict is.
func Run(tb testing.TB, o scenario.Options, name, script string) scenario.Outcome {
	tb.Helper()
	out, err := scenario.Run(tb.Context(), o, name, []byte(script))
	if err != nil {
		tb.Fatal(err)
	}
	return out
}

// Shipped returns the text of a shipped script, such as "single.txt".
func Shipped(tb testing.TB, file string) string {
	tb.Helper()
	text, err := scenario.Scenarios.ReadFile("scenarios/" + file)
	if err != nil {
		tb.Fatal(err)
	}
	return string(text)
}

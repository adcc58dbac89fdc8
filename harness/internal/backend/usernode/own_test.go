package usernode

import (
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/testfile"
)

func parameters(t *testing.T, speed float64) catalog.Parameters {
	t.Helper()
	spec, _ := catalog.ByName("rr")
	p := catalog.DefaultParameters(spec)
	p.Timing = p.Timing.Scaled(speed)
	return p
}

func TestCommand(t *testing.T) {
	place := Place{
		Host: "127.0.0.1", Port: 5001, Seed: "127.0.0.1:5002", Monitor: "m:8000", Provider: "p:9000",
		Parameters: parameters(t, 5),
	}
	for command, want := range map[string]string{
		"python3 node.py --port {port} --seed {seed} --monitor {monitor} --provider {provider}": "python3 node.py --port 5001 " +
			"--seed 127.0.0.1:5002 --monitor m:8000 --provider p:9000",
		"{host}{port} {name} {protocol}": "127.0.0.15001 127.0.0.1:5001 rr",
		"{heartbeat} {gossip} {fail}":    "0.2 0.6 2",
		`x=${port} awk '{ print }' {}`:   `x=${port} awk '{ print }' {}`,
	} {
		n, err := New(command, All)
		if err != nil {
			t.Errorf("%s: %v", command, err)
			continue
		}
		if got := n.Command(place); got != want {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
}

func TestWrongCommands(t *testing.T) {
	for _, c := range [][3]string{
		{" ", All, "empty"},
		{"8", All, "NODES"},
		{"node {prot}", All, "unknown slot {prot}"},
		{"node", "0", `"0"`},
		{"node", "some", `"some"`},
	} {
		if _, err := New(c[0], c[1]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q, %q: %v, want %q", c[0], c[1], err, c[2])
		}
	}
	for _, c := range []struct {
		command  string
		speed    float64
		samePort bool
		want     string
	}{
		{"node", 1, false, "want {port}"},
		{"node", 1, true, ""},
		{"node {name}", 1, false, ""},
		{"node {port} {heartbeat} {gossip}", 5, false, "want {heartbeat}, {gossip} and {fail}"},
		{"node {port} {heartbeat} {gossip} {fail}", 5, false, ""},
	} {
		n, err := New(c.command, All)
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Check(parameters(t, c.speed), c.samePort); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q at speed %g: %v, want %q", c.command, c.speed, err, c.want)
		}
	}
}

func TestMixes(t *testing.T) {
	for _, c := range []struct {
		mix   string
		nodes int
		want  string // a letter for each node; x: the user's
	}{
		{All, 5, "xxxxx"}, {Half, 8, ".x.x.x.x"}, {Half, 5, "..x.x"}, {"1", 8, ".......x"}, {"2", 8, "...x...x"}, {"9", 4, "xxxx"},
	} {
		n, err := New("node", c.mix)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for i := range c.nodes {
			got += map[bool]string{true: "x", false: "."}[n.Has(i+1, c.nodes)]
		}
		if got != c.want {
			t.Errorf("%s of %d: %s, want %s", c.mix, c.nodes, got, c.want)
		}
	}
	if (*Nodes)(nil).Has(1, 1) {
		t.Error("no nodes have one")
	}
}

func TestLastWords(t *testing.T) {
	log := filepath.Join(t.TempDir(), "node1.log")
	for output, want := range map[string]string{
		"":                                   "it has printed nothing",
		"one\r\ntwo\n":                       "):\n    one\n    two",
		"\x1b]0;title\a\x1b[2Jred\x00":       "):\n    ]0;title[2Jred",
		strings.Repeat("y\n", 1<<20) + "end": "):" + strings.Repeat("\n    y", lastLines-1) + "\n    end",
	} {
		testfile.Write(t, log, "earlier\n"+output)
		if got := LastWords(log, int64(len("earlier\n"))); !strings.HasSuffix(got, want) {
			t.Errorf("%.40q: %q, want %q", output, got, want)
		}
	}
}

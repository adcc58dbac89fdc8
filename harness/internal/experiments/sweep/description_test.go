package sweep

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

func input(flags string) settings.Input { return settings.From(strings.Fields(flags)) }

// actual returns all that decides a row's runs, by the names of the settings. It does not use the traits.
func actual(p *Point) map[string]string {
	c, o := p.rehearsal.Cluster, p.options
	t := c.Timing.Scaled(1 / c.Speed)
	all := map[string]string{}
	for name, value := range map[string]any{
		"nodes": c.Nodes, "protocol": c.Protocol.Name, "heartbeat": t.Heartbeat, "gossip": t.Gossip, "fail": t.Fail,
		"speed": c.Speed, "align": c.Aligned, "freshness": c.Freshness, "detector": c.Detector, "judge": c.Alone(),
		"agree": c.Agree() && !c.Alone(), "key": c.Key, "tls": c.TLS, "seed": o.Seed, "loss": o.Loss, "death": o.Power,
		"backend": o.Backend.Name(), "delay": p.values.Delays, "repeat": p.values.Repeat, "begin": p.rehearsal.Lines,
	} {
		all[name] = fmt.Sprint(value)
	}
	return all
}

// TestRowsDifferOnlyInWhatTheTableNames varies each pair of settings.
func TestRowsDifferOnlyInWhatTheTableNames(t *testing.T) {
	needs.Seconds(t)
	const text = "cluster $NODES $PROTOCOL\nawait $BEGIN within 1ms\n"
	axes := strings.Fields("nodes=4,33 nodes=4,129 protocol=random,brr protocol=brr,swim,library heartbeat=100ms,1s " +
		"gossip=1s,3s fail=5s,20s loss=0,10% delay=1ms,50ms freshness=arrival,emission detector=timeout,phi " +
		"agree=off,on monitor=on,off speed=1,5 death=crash,power begin=joined,settled " +
		"profile=original,lan align=on,off")
	tried := 0
	for i, first := range axes {
		for _, second := range axes[i+1:] {
			s, err := New([]string{"--repeat=1"}, "x.txt", []byte(text), []string{first, second})
			if err != nil || s.check(t.Context(), terminal.On(io.Discard)) != nil {
				continue // these values do not go together
			}
			tried++
			var named []string
			for _, c := range s.table(nil).Columns {
				named = append(named, strings.TrimSuffix(c.Title, " between nodes"))
			}
			for _, p := range s.Points[1:] {
				for name, value := range actual(p) {
					if other := actual(s.Points[0])[name]; value != other && !slices.Contains(named, name) {
						t.Errorf("%s %s: %s is %s and %s, but the table has only %q", first, second, name, other, value, named)
					}
				}
			}
		}
	}
	if tried < 90 {
		t.Errorf("only %d sweeps were accepted", tried)
	}
}

func TestTheLibraryBehindRelaysGetsARemark(t *testing.T) {
	for _, c := range []struct {
		flags, line string
		want        bool
	}{
		{"--backend=local --protocol=library", "kill node1", runtime.GOOS == "linux"},
		{"--backend=local --protocol=library", "sleep 1s", false},
		{"--backend=local --protocol=brr", "kill node1", false},
		{"--backend=sim --protocol=library", "kill node1", false},
	} {
		s, err := New(strings.Fields(c.flags), "x.txt", []byte("cluster 4 $PROTOCOL\n"+c.line+"\n"), nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.check(t.Context(), terminal.On(io.Discard)); err != nil {
			t.Fatal(err)
		}
		if text := s.experiment().Text(nil); strings.Contains(text, "takes a crash for a stall") != c.want {
			t.Errorf("%+v: %s", c, text)
		}
	}
}

func TestAllRowsBeginAlike(t *testing.T) {
	for _, c := range []struct {
		cluster, flags, vary string
		want                 scenario.Begin
	}{
		{"$NODES random", "", "nodes=8,64,128", scenario.AtRest},
		{"$NODES random", "", "nodes=8,256", scenario.JustJoined},
		{"$NODES brr", "", "nodes=8,256", scenario.AtRest},
		{"256 $PROTOCOL", "", "protocol=brr,rr", scenario.JustJoined},
		{"$N rr", "", "n=8,256", scenario.JustJoined},
		{"$NODES rr", "--backend=local", "nodes=8,32", scenario.AtRest},
		{"$NODES rr", "--backend=local", "nodes=8,33", scenario.JustJoined},
		{"$NODES rr", "--nodes=64", "backend=sim,local", scenario.JustJoined},
		{"$NODES rr", "--begin=settled", "nodes=8,256", scenario.AtRest},
		{"$NODES rr", "--begin=joined", "nodes=8,16", scenario.JustJoined},
	} {
		s, err := New(strings.Fields(c.flags), "x.txt", []byte("cluster "+c.cluster+"\nawait $BEGIN\n"), []string{c.vary})
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		s.beginAlike(&out)
		if slices.ContainsFunc(s.Points, func(p *Point) bool { return p.options.Begin != c.want }) {
			t.Errorf("%+v: a row begins otherwise", c)
		}
		if command := s.command(s.Points[0])(1); !strings.Contains(command, "--begin="+string(c.want)) {
			t.Errorf("%+v: %s may begin otherwise than its row", c, command)
		}
		unasked := c.want == scenario.JustJoined && !strings.Contains(c.flags, "--begin")
		if strings.Contains(out.String(), "--begin settled waits") != unasked {
			t.Errorf("%+v: printed %q", c, &out)
		}
	}
}

func TestWrongProfilesAndAlignsAreRefused(t *testing.T) {
	for _, c := range []struct{ cluster, vary, want string }{
		{"rr", "align=yes,no", "--vary align=yes: want on or off"},
		{"rr", "profile=lan,wan", "--profile=wan: want original or lan"},
		{"swim", "align=on,off", "these nodes have no gossip rounds"},
	} {
		if _, err := run(t, "cluster 4 "+c.cluster+"\n", "--repeat=1", c.vary); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s, %s: %v, want %s", c.cluster, c.vary, err, c.want)
		}
	}
}

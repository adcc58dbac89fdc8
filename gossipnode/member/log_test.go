package member_test

import (
	"context"
	"encoding/json/v2"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/member"
	"gossiprpc/gossipnode/member/membertest"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// logLine is a line of a log, by its keys.
type logLine map[string]any

// logOf makes a member log from the given level on, and returns a function that reads the lines.
func logOf(t *testing.T, c *member.Config, level slog.Level) func() []logLine {
	var log needs.Buffer
	c.Logger = slog.New(slog.NewJSONHandler(&log, &slog.HandlerOptions{Level: level}))
	return func() (all []logLine) {
		synctest.Wait()
		for text := range strings.Lines(log.String()) {
			var line logLine
			if err := json.Unmarshal([]byte(text), &line); err != nil { // it also refuses a duplicate key
				t.Fatalf("%s: %v", text, err)
			}
			all = append(all, line)
		}
		return all
	}
}

// foreignWords matches the words of the programs and of Python, which mean nothing to a user of the library.
var foreignWords = regexp.MustCompile(`\bnodes?\b|provider|monitor|brr|Exception|had not failed|--[a-z]|GOSSIP`)

func checkWords(t *testing.T, lines []logLine) {
	t.Helper()
	for _, line := range lines {
		for key, value := range line {
			text, _ := value.(string)
			if foreignWords.MatchString(key+" "+text) || key == "fault" {
				t.Errorf("the log has %s=%v in %v", key, value, line)
			}
		}
	}
}

func withMessage(lines []logLine, part string) []logLine {
	return slices.DeleteFunc(slices.Clone(lines), func(l logLine) bool {
		return !strings.Contains(l["msg"].(string), part)
	})
}

// TestLogHasOneLineForEachChange compares the log at Info with the events, through all kinds of changes.
func TestLogHasOneLineForEachChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		config := n.Config("watcher:5000")
		lines := logOf(t, &config, slog.LevelInfo)
		watcher := join(t, config)
		events := make(chan []string)
		go func() {
			var all []string
			for e := range watcher.Events() {
				all = append(all, "peer "+e.State.String()+" "+e.Name)
			}
			events <- all
		}()
		peers := map[string]*member.Cluster{}
		start := func(name string) {
			c := n.Config(name, "watcher:5000")
			c.Logger = slog.New(logs)
			peers[name] = join(t, c)
			pass(fail)
		}
		for _, name := range []string{"a:5000", "b:5000", "c:5000", "d:5000"} {
			start(name)
		}
		crash(t, peers["a:5000"])
		pass(5 * fail)
		start("a:5000")
		n.Cut("b:5000")
		pass(8 * fail)
		n.Heal()
		pass(settle)
		if err := peers["c:5000"].SetMeta("draining"); err != nil {
			t.Fatal(err)
		}
		pass(fail)
		if err := peers["c:5000"].Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		pass(fail)
		for _, cut := range []time.Duration{8 * fail, 45 * fail} {
			n.Cut("watcher:5000")
			pass(cut)
			n.Heal()
			pass(settle)
		}
		crash(t, watcher)

		checkWords(t, lines())
		var changes, others []string
		for _, line := range lines() {
			message := line["msg"].(string)
			if peer, ok := line["peer"].(string); ok {
				changes = append(changes, message+" "+peer)
			} else {
				message, _, _ = strings.Cut(message, ":")
				others = append(others, line["level"].(string)+" "+message)
			}
			if line["member"] != "watcher:5000" {
				t.Errorf("%v does not name the member", line)
			}
		}
		want := <-events
		slices.Sort(want)
		if slices.Sort(changes); !slices.Equal(changes, want) {
			t.Errorf("the log has the changes\n%q, want the events\n%q", changes, want)
		}
		for state := member.Joined; state <= member.Updated; state++ {
			if len(withMessage(lines(), "peer "+state.String())) == 0 {
				t.Errorf("no peer was logged as %v", state)
			}
		}
		want = []string{
			"INFO started", "WARN cut off", "INFO connected again", "WARN cut off",
			"WARN goes on without its former majority",
		}
		if !slices.Equal(others, want) {
			t.Errorf("the other lines are %q, want %q", others, want)
		}
	})
}

// TestLogOfALastingProblem checks the words and the number of the warnings on both sides of a problem.
func TestLogOfALastingProblem(t *testing.T) {
	for name, c := range map[string]struct {
		spoil func(seed, pod *member.Config)
		want  string
	}{
		"the seed has a key": {func(seed, _ *member.Config) { seed.Access.Secret = member.NewSecret() }, "cannot call"},
		"the pod has a key":  {func(_, pod *member.Config) { pod.Access.Secret = member.NewSecret() }, "cannot call"},
		"another cluster":    {func(seed, _ *member.Config) { seed.Access.Cluster = "x" }, "alone and not ready"},
		"a refusal":          {func(seed, _ *member.Config) { seed.Access.Cluster = "x" }, "peer not reached"},
		"a wrong name":       {func(_, pod *member.Config) { pod.Name = "typo:5000" }, "alone and not ready"},
		"a wrong seed":       {func(_, pod *member.Config) { pod.Seeds[0] = "typo:5000" }, "peer not reached"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := membertest.NewNetwork()
				seed, pod := n.Config("a:5000"), n.Config("b:5000", "a:5000")
				seedLines, podLines := logOf(t, &seed, slog.LevelInfo), logOf(t, &pod, slog.LevelInfo)
				pod.MayBeginAlone = true
				c.spoil(&seed, &pod)
				join(t, seed)
				join(t, pod)
				pass(50 * time.Second)
				all := append(seedLines(), podLines()...)
				checkWords(t, all)
				if len(withMessage(podLines(), c.want)) != 1 || len(all) > 7 {
					t.Errorf("want a few lines, and one with %q, got %v", c.want, all)
				}
			})
		})
	}
}

// The node warns of each call to and from a node with another protocol.
func TestAnotherProtocolIsOneWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		config, other := n.Config("a:5000"), n.Config("swim:5000")
		lines := logOf(t, &config, slog.LevelInfo)
		join(t, config)
		node, err := agent.New(agent.Config{
			Self: "swim:5000", Seeds: []gossip.Address{"a:5000"}, Protocol: "swim", Timing: protocol.LANTiming(),
			Connect: true, Server: xmlrpc.DefaultServerOptions(), Dial: other.Dial, Logger: slog.New(logs),
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Second)
		defer cancel()
		if err := node.Run(ctx, other.Listener); err != nil {
			t.Fatal(err)
		}
		checkWords(t, lines())
		if got := withMessage(lines(), "another protocol"); len(got) != 1 {
			t.Errorf("%d warnings, want one: %v", len(got), lines())
		}
	})
}

func TestFailedCallsAreLoggedAtDebug(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		config := n.Config("a:5000")
		lines := logOf(t, &config, slog.LevelDebug)
		join(t, config)
		b := join(t, n.Config("b:5000", "a:5000"))
		pass(fail)
		crash(t, b)
		pass(3 * fail)
		failed := withMessage(lines(), "peer not reached")
		if len(failed) == 0 {
			t.Fatalf("no failed call in %v", lines())
		}
		for _, line := range failed {
			if line["level"] != "DEBUG" || line["member"] != "a:5000" || line["peer"] != "b:5000" {
				t.Errorf("got %v, want a line of a about b at Debug", line)
			}
		}
	})
}

// The log says "member" where the command says "node", but not in a name.
func TestTheLogKeepsTheNamesOfMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := membertest.NewNetwork()
		first := n.Config("node1:5000")
		warnings := warningsOf(&first)
		join(t, first)
		join(t, n.Config("node:5000", first.Name))
		join(t, n.Config("node3:5000", first.Name))
		pass(fail)
		n.Cut(first.Name)
		if pass(5 * fail); !strings.Contains(warnings(), "unreachable: node3:5000, node:5000") {
			t.Errorf("want the names of both peers in:\n%s", warnings())
		}
	})
}

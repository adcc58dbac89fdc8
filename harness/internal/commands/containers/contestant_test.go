package containers

import (
	"bytes"
	"os"
	"regexp"
	"slices"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
)

// pass runs a script with a shipped contestant, and requires that it passes. It returns the history and the output. The
// system comes from Debian's packages, so that the test needs no registry.
func pass(t *testing.T, node, script string) (history.History, string) {
	t.Helper()
	needs.Containers(t)
	t.Parallel()
	v, err := settings.From([]string{"IMAGE=" + os.Getenv(needs.Image)}).With("NODE", node).
		With("PREFIX", "gossip-contestant-").Plan("scenario:run")
	if err != nil {
		t.Fatal(err)
	}
	needs.Present(t, "Docker with the image", (&docker.Backend{Image: v.Image}).Available(t.Context()))
	v.Choice.Folder.Image = ""
	var log bytes.Buffer
	o := scenario.DefaultOptions()
	o.Protocol, o.Runs, o.Progress = v.Choice.Protocol.Name, t.TempDir(), scenario.NewPrinter(&log)
	if o.Backend, err = (Engine{}).Pick(t.Context(), &log, v); err != nil {
		t.Fatal(err)
	}
	out, err := scenario.Run(t.Context(), o, "script.txt", []byte(script))
	if err != nil || out.Verdict != harness.Pass {
		t.Fatalf("%s: %v %v\n%s", out.Verdict, err, out.Reasons, &log)
	}
	return out.History, log.String()
}

// TestShippedContestants runs the real systems. Their short timeouts must reach them, or the script's limits fail.
func TestShippedContestants(t *testing.T) {
	needs.Minutes(t)
	const script = `cluster 4 $PROTOCOL
await joined
sleep 3s
expect alive others
unplug node4
await dead node4 within 12s
expect alive others
restart node4
await alive node4 within 30s
`
	for node, title := range map[string]string{
		"redis:node-timeout=3s":  `Redis Cluster 7\.0\.\d+, node-timeout=3s`,
		"erlang:net-ticktime=4s": `Erlang 25, net-ticktime=4s`,
		"corosync:token=2s":      `Corosync 3\.1\.\d+, token=2s`,
	} {
		t.Run(node, func(t *testing.T) {
			if _, log := pass(t, node, script); !regexp.MustCompile(title).MatchString(log) {
				t.Errorf("want %s in\n%s", title, log)
			}
		})
	}
}

func TestRedisSpeaksAfterARestartBesideADeadMember(t *testing.T) {
	needs.Minutes(t)
	pass(t, "redis:node-timeout=3s", `cluster 5 $PROTOCOL
sleep 3s
kill node1
restart node2
await alive node2 within 20s
kill node5
await dead node5 within 20s
`)
}

func TestRedisKeepsItsVerdictForTwoTimeouts(t *testing.T) {
	needs.Minutes(t)
	h, _ := pass(t, "redis:node-timeout=4s", `cluster 4 $PROTOCOL
sleep 3s
pause node4
await dead node4 within 20s
resume node4
await alive node4 within 20s
`)
	if took := history.Return(h); !(took > 6) {
		t.Errorf("the verdict stood for %v s after the return, want nearly 8 s", took)
	}
}

func TestErlangsBystandersSayDownBesideADeadLink(t *testing.T) {
	needs.Minutes(t)
	h, _ := pass(t, "erlang:net-ticktime=4s", `cluster 4 $PROTOCOL
sleep 3s
expect alive others
allow dead others
cut node1 node2
cut node2 node1
sleep 15s
`)
	var judges []string
	for _, m := range h.Mistakes {
		judges = append(judges, string(m.Judge))
	}
	if judges = slices.Compact(slices.Sorted(slices.Values(judges))); len(judges) <= 2 {
		t.Errorf("only %v have said down, want more than the two ends of the link", judges)
	}
}

package program

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/command"
	"gossiprpc/internal/config"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// TestNodesDecide runs three nodes without monitor and provider. One ends, and the others say so.
func TestNodesDecide(t *testing.T) {
	t.Chdir(t.TempDir())
	ports := []int{needs.Port(t), needs.Port(t), needs.Port(t)}
	address := func(i int) string { return fmt.Sprintf("127.0.0.1:%d", ports[i]) }
	var nodes []*session
	for _, port := range ports {
		nodes = append(nodes, begin(t, "--port", fmt.Sprint(port), "--bind", "127.0.0.1", "--advertise", "127.0.0.1",
			"--agree", "--protocol", "rr", "--profile", "lan", "--seeds", address(0)+","+address(1)))
	}
	client := xmlrpctest.NewClient(t, xmlrpc.DefaultClientOptions())
	verdicts := func(by int) (v wire.Verdicts, third wire.Verdict) {
		v, err := wire.Node{Client: client, HostPort: address(by)}.Verdicts(t.Context())
		if err != nil {
			return v, third // the node does not listen yet
		}
		for _, m := range v.Members {
			if m.Node == gossip.Address(address(2)) {
				third = m
			}
		}
		return v, third
	}
	for by := range nodes[:2] { // a node has no verdict about another that it has never seen alive
		eventually(t, "the third node joins", func() bool {
			_, third := verdicts(by)
			return third.Status == "alive"
		})
	}
	nodes[2].cancel()
	nodes[2].exit(t)
	for _, n := range nodes[:2] {
		eventually(t, "the verdict", func() bool {
			return strings.Contains(n.out.String(), "verdict: "+address(2)+" has failed, suspected by ")
		})
	}
	v, third := verdicts(0)
	if v.CutOff || v.Hears != 2 || len(v.Members) != 3 || third.Status != "failed" || third.Since.IsZero() {
		t.Errorf("verdicts %+v", v)
	}
	for _, n := range nodes[:2] {
		n.cancel()
		n.exit(t)
	}
}

// TestSwimLeaves lets one of two nodes that run SWIM leave. The other one must run the command of --on-verdict,
// which needs no --agree.
func TestSwimLeaves(t *testing.T) {
	t.Chdir(t.TempDir())
	first, second := fmt.Sprint(needs.Port(t)), fmt.Sprint(needs.Port(t))
	start := func(port string, more ...string) *session {
		return begin(t, append(more, "--port", port, "--bind", "127.0.0.1", "--advertise", "127.0.0.1",
			"--protocol", "swim", "--profile", "lan", "--seeds", "127.0.0.1:"+first)...)
	}
	command, lineEnd := `echo "$VERDICT $VERDICT_NODE" >>verdicts`, "\n"
	if runtime.GOOS == "windows" {
		command, lineEnd = `>>verdicts echo %VERDICT% %VERDICT_NODE%`, "\r\n"
	}
	stays := start(first, "--on-verdict", command)
	leaves := start(second)
	eventually(t, "the nodes meet", func() bool { return strings.Contains(stays.out.String(), "knows 1 other") })
	leaves.types("leave")
	if code := leaves.exit(t); code != 0 {
		t.Errorf("exit code %d: %s", code, leaves.errors)
	}
	want := "joined 127.0.0.1:" + second + lineEnd + "left 127.0.0.1:" + second + lineEnd
	eventually(t, "the command runs", func() bool {
		text, err := os.ReadFile("verdicts")
		return err == nil && string(text) == want
	})
	stays.cancel()
	stays.exit(t)
}

// GOSSIP_PROTOCOL is the monitor's. All processes of a cluster may have it, and the nodes must still ask
// their provider.
func TestProtocolOfTheMonitor(t *testing.T) {
	t.Setenv("GOSSIP_PROTOCOL", "brr")
	var s settings
	if code, done := config.Parse(&s, "gossipnode", "", nil, io.Discard, io.Discard, intervals); done || s.Protocol != "" {
		t.Errorf("exit code %d, protocol %q", code, s.Protocol)
	}
}

func TestAddressesInFlags(t *testing.T) {
	s := settings{Protocol: "brr", Monitor: "http://10.0.0.1:8000"}
	s.Seeds = []string{"localhost.", "http://LOCALHOST.:5000"}
	if monitor, err := s.monitor(); err != nil || monitor != "10.0.0.1:8000" {
		t.Errorf("the monitor is %q, %v", monitor, err)
	}
	const self = "localhost:5000"
	if seeds, err := s.seeds(); err != nil || len(seeds) != 2 || firstOther(seeds, self) != self {
		t.Errorf("the seeds are %q, %v, want %s twice", seeds, err, self)
	}
}

// pair starts two nodes with --agree. The second one joins through the first, and has further flags.
func pair(t *testing.T, flags ...string) (first, second *session) {
	t.Helper()
	t.Chdir(t.TempDir())
	seed := fmt.Sprint(needs.Port(t))
	both := []string{
		"--bind", "127.0.0.1", "--advertise", "127.0.0.1", "--agree", "--protocol", "brr", "--profile", "lan",
		"--seeds", "127.0.0.1:" + seed,
	}
	first = begin(t, slices.Concat(both, []string{"--port", seed})...)
	second = begin(t, slices.Concat(both, flags, []string{"--port", fmt.Sprint(needs.Port(t))})...)
	t.Cleanup(func() {
		first.cancel()
		first.exit(t)
	})
	return first, second
}

func TestWaysToEnd(t *testing.T) {
	terminate := func(s *session) { s.end(command.ErrTerminated) }
	for name, test := range map[string]struct {
		flags   []string
		end     func(*session)
		verdict string
	}{
		"leave":                    {nil, func(s *session) { s.types("leave") }, "has left"},
		"SIGTERM":                  {nil, terminate, "has left"},
		"SIGTERM without farewell": {[]string{"--no-leave-on-terminate"}, terminate, "has failed"},
	} {
		t.Run(name, func(t *testing.T) {
			stays, goes := pair(t, test.flags...)
			eventually(t, "the nodes meet", func() bool { return strings.Contains(goes.out.String(), "knows 1 other") })
			test.end(goes)
			if code := goes.exit(t); code != 0 {
				t.Errorf("exit code %d: %s", code, goes.errors)
			}
			eventually(t, test.verdict, func() bool { return strings.Contains(stays.out.String(), test.verdict) })
		})
	}
}

// A node that runs swim calls its seed once in T_fail. After three calls it would have declared the seed failed.
func TestSeedWithAnotherProtocol(t *testing.T) {
	_, odd := pair(t, "--protocol", "swim")
	eventually(t, "three warnings", func() bool {
		return strings.Count(odd.errors.String(), "runs brr, which has no message") >= 3
	})
	odd.cancel()
	odd.exit(t)
	if out := odd.out.String(); strings.Contains(out, "verdict") || strings.Contains(out, "suspects") {
		t.Errorf("the node has an opinion of its seed:\n%s", out)
	}
}

package attacks

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// behindTap is where the processes of a tapped cluster listen. They are called at 127.0.0.1.
const behindTap = "127.0.0.2"

// tapped is a cluster whose traffic is copied to a file.
type tapped struct {
	provider, monitor process
	nodes             []process
	capture           *os.File
}

// startTapped starts a cluster of three nodes with more arguments.
func startTapped(t *testing.T, shell string, args ...string) (c tapped) {
	t.Helper()
	var err error
	if c.capture, err = os.Create(filepath.Join(t.TempDir(), "capture")); err != nil {
		t.Fatal(err)
	}
	var copying sync.WaitGroup
	t.Cleanup(func() { copying.Wait(); _ = c.capture.Close() })
	run := func(program, flags string) process {
		p := start(t, shell, program, append(strings.Fields(flags+" --bind "+behindTap), args...)...)
		l, err := net.Listen("tcp", p.address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		copying.Go(func() { tap(l, c.capture, &copying) })
		return p
	}
	c.provider = run("provider", "--version brr")
	flags := "--profile lan --fail 3s --provider " + c.provider.address
	c.monitor = run("monitor", flags)
	flags += " --seed-host 127.0.0.1 --monitor " + c.monitor.address
	shell += ` export GOSSIP_SEED_PORT="$2";` // its own port: the first node is its own seed
	c.nodes = []process{run("gossipnode", flags)}
	flags += " --seed-port " + strings.TrimPrefix(c.nodes[0].address, "127.0.0.1:")
	c.nodes = append(c.nodes, run("gossipnode", flags), run("gossipnode", flags))
	return c
}

// tap passes each connection on to the same port of behindTap, until l is closed.
func tap(l net.Listener, capture io.Writer, copying *sync.WaitGroup) {
	pass := func(to, from net.Conn) {
		_, _ = io.Copy(to, io.TeeReader(from, capture)) // until either side hangs up
		_ = to.Close()
	}
	for {
		caller, err := l.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("tcp", strings.Replace(l.Addr().String(), "127.0.0.1", behindTap, 1))
		if err != nil {
			_ = caller.Close() // the process is dead
			continue
		}
		copying.Go(func() { pass(server, caller) })
		copying.Go(func() { pass(caller, server) })
	}
}

func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for tick, late := time.Tick(50*time.Millisecond), time.After(patience); !holds(); {
		select {
		case <-tick:
		case <-late:
			t.Fatalf("waited %v until %s", patience, what)
		}
	}
}

// holding returns a client that has these keys.
func holding(t *testing.T, keys ...string) *xmlrpc.Client {
	t.Helper()
	gate, err := admission.New(admission.Settings{Secret: strings.Join(keys, ",")}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return xmlrpctest.NewClient(t, gate.Client(xmlrpc.DefaultClientOptions()))
}

// await waits until the monitor has the three nodes, and so many of them have failed. All observers must
// suspect these, and no others.
func (c tapped) await(t *testing.T, key string, failed int) {
	t.Helper()
	m := wire.Monitor{Client: holding(t, key), HostPort: c.monitor.address}
	until(t, "the monitor and the nodes agree", func() bool {
		s, err := m.Status(t.Context())
		agreed := map[bool]int{}
		for _, n := range s.Nodes {
			if n.Observers > 0 && (n.Failed && n.Suspecting == n.Observers || !n.Failed && n.Suspecting == 0) {
				agreed[n.Failed]++
			}
		}
		return err == nil && len(s.Nodes) == len(c.nodes) && agreed[true] == failed &&
			agreed[false] == len(c.nodes)-failed
	})
}

func TestOutsidersOfALockedCluster(t *testing.T) {
	key := admission.NewKey()
	c := startTapped(t, "export GOSSIP_KEY="+key+";")
	c.await(t, key, 0)
	self := gossip.Address(c.nodes[0].address)
	for _, held := range []string{"", admission.NewKey(), key} {
		client := holding(t, held)
		do := func(p process, r machine.Request) error {
			_, err := wire.Do(t.Context(), client, gossip.Address(p.address), r)
			return err
		}
		_, err := wire.Monitor{Client: client, HostPort: c.monitor.address}.SuspectMatrix(t.Context())
		for what, err := range map[string]error{
			"read the matrix": err,
			"register":        do(c.monitor, machine.Register{Node: self}),
			"join":            do(c.provider, machine.Join{Node: self}),
			"gossip":          do(c.nodes[1], machine.Message{From: self, Message: gossip.Gossip{}}),
		} {
			if (err == nil) != (held == key) {
				t.Errorf("%s with the key %q, in the cluster of %q: error %v", what, held, key, err)
			}
		}
	}
}

// plainWords are in the traffic of every cluster without a key.
var plainWords = []string{"acceptSyn", "receiveGossip", "setMapping", "methodResponse", "127.0.0.1"}

func TestTheTapReadsAnOpenCluster(t *testing.T) {
	c := startTapped(t, "")
	for _, word := range plainWords {
		until(t, "the capture has "+word, func() bool { return strings.Contains(testfile.Text(t, c.capture.Name()), word) })
	}
}

// TestAChangeOfTheKey follows SECURITY.md, and then kills a node.
func TestAChangeOfTheKey(t *testing.T) {
	old, next, file := admission.NewKey(), admission.NewKey(), filepath.Join(t.TempDir(), "cluster.key")
	write := func(keys ...string) {
		testfile.Write(t, file, strings.Join(keys, "\n"))
	}
	write(old)
	c := startTapped(t, "", "--key-file", file)
	c.await(t, old, 0)
	for _, step := range []struct {
		file, probe []string // the probe's outcome changes when a process has read the file
		admitted    bool
	}{
		{[]string{old, next}, []string{next, old}, true},
		{[]string{next, old}, []string{next}, true},
		{[]string{next}, []string{old, next}, false},
	} {
		write(step.file...)
		probe := holding(t, step.probe...)
		for _, p := range append([]process{c.provider, c.monitor}, c.nodes...) {
			until(t, p.address+" has read the keys", func() bool {
				_, err := probe.Call(t.Context(), p.address, "no.such.method")
				return errors.As(err, new(*xmlrpc.Fault)) == step.admitted
			})
		}
	}
	if err := syscall.Kill(c.nodes[2].pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	c.await(t, next, 1)
	var verdicts []string
	until(t, "the monitor prints its verdict", func() bool {
		lines := strings.Split(testfile.Text(t, c.monitor.stdout), "\n")
		verdicts = slices.DeleteFunc(lines, func(line string) bool { return !strings.Contains(line, "failed") })
		return len(verdicts) > 0
	})
	if len(verdicts) != 1 || !strings.Contains(verdicts[0], c.nodes[2].address) {
		t.Errorf("the monitor said %q, want only the death of %s", verdicts, c.nodes[2].address)
	}
	traffic := testfile.Text(t, c.capture.Name())
	for _, word := range append(plainWords, old, next) {
		if len(traffic) < 100<<10 || strings.Contains(traffic, word) {
			t.Errorf("a capture of %d bytes: want a long one without %q", len(traffic), word)
		}
	}
}

func TestAKeyOnTheCommandLine(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	dir, err := build()
	if err != nil {
		t.Fatal(err)
	}
	key := admission.NewKey()
	for _, program := range []string{"gossipnode", "monitor", "monitor dashboard", "provider"} {
		for _, args := range []string{"--key swordfish", "--key=" + key, "--key-file " + key, key} {
			words := strings.Fields(program + " " + args)
			cmd := confined(t, filepath.Join(dir, words[0]), words[1:]...)
			out, err := cmd.CombinedOutput()
			if said := string(out); cmd.ProcessState.ExitCode() != 2 || strings.Contains(said, key) ||
				!strings.Contains(said, "--key-file FILE or the variable GOSSIP_KEY") {
				t.Errorf("%s: %v: %s", words, err, out)
			}
		}
	}
}

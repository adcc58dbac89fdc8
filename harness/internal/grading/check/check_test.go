package check

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/program"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/grading/check/judge"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// asNode is the variable that makes the test program behave as this project's node.
const asNode = "CHECK_TEST_NODE"

func TestMain(m *testing.M) {
	if os.Getenv(asNode) != "" {
		os.Exit(program.Main(os.Args[1:]))
	}
	goleak.VerifyTestMain(m)
}

// ourNode returns the command that starts this project's node, which writes files into its folder.
func ourNode(t *testing.T) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("cd '%s' && s={seed}; %s=1 exec '%s' --connect --bind {host} --advertise {host} --port {port} "+
		"--seed-host ${s%%:*} --seed-port ${s#*:} --monitor {monitor} --provider {provider} "+
		"--heartbeat {heartbeat}s --gossip {gossip}s --fail {fail}s", t.TempDir(), asNode, self)
}

func climber(t *testing.T, name, command string) *runningCheck {
	t.Helper()
	spec, _ := catalog.ByName(name)
	c := &runningCheck{
		options: Options{Command: command, Protocol: spec, Seed: 1, Folder: t.TempDir()},
		params:  catalog.DefaultParameters(spec),
	}
	if err := c.prepare(); err != nil {
		t.Fatal(err)
	}
	return c
}

// TestOurNode checks this project's node in steps 1 to 6. Steps that depend on the protocol run for each. All
// run at once, because they mostly wait.
func TestOurNode(t *testing.T) {
	needs.Unix(t, "sh")
	needs.Seconds(t)
	needs.Processes(t)
	var all sync.WaitGroup
	defer all.Wait()
	for i, s := range ladder {
		if s.run == nil {
			continue
		}
		for _, name := range protocol.Names() {
			if name != "rr" && i+1 != 3 && i+1 != 5 {
				continue
			}
			c := climber(t, name, ourNode(t))
			all.Go(func() {
				if err := c.runStep(t.Context(), i+1, s); err != nil {
					t.Errorf("step %d, %s: %+v", i+1, name, err)
				}
			})
		}
	}
}

// TestFirstStepFails checks what is reported of programs that do not come far.
func TestFirstStepFails(t *testing.T) {
	needs.Unix(t, "sh")
	for command, want := range map[string]string{
		"echo '\x1b[2Jno luck {port}'; exit 3":                                        "exit status 3",
		"read answer || exit 4 # {port}":                                              "exit status 4",
		strings.Replace(ourNode(t), "--advertise {host}", "--advertise localhost", 1): "it calls itself localhost:",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			spec, _ := catalog.ByName("rr")
			var ended []Step
			r, err := Run(t.Context(), Options{
				Command: command, Protocol: spec, Folder: t.TempDir(), Ended: func(s Step) { ended = append(ended, s) },
			})
			if err != nil {
				t.Fatal(err)
			}
			failed := r.Failed()
			if failed == nil || failed.Number != 1 || r.Reached() != 0 || len(r.Steps) != Steps() || len(ended) != 1 {
				t.Fatalf("%+v", r)
			}
			if e := failed.Explanation; !strings.Contains(e.Came, want) || strings.Contains(e.Output, "\x1b") {
				t.Errorf("%+v, want %s", e, want)
			}
			if last := r.Steps[Steps()-1]; last.Status != NotReached {
				t.Errorf("the last step: %+v", last)
			}
		})
	}
}

// TestStraysEnd checks a command that leaves a program behind in a session of its own, in the first step and in the
// last.
func TestStraysEnd(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("other systems do not show the environment of processes")
	}
	leaveStray(t, func(o Options) error {
		_, err := Run(t.Context(), o)
		return err
	})
	leaveStray(t, func(o Options) error {
		c := climber(t, o.Protocol.Name, o.Command)
		if err := c.cluster(t.Context(), "1", "single"); err == nil {
			t.Error("the test case has passed")
		}
		return nil
	})
}

// leaveStray calls check with a command that leaves a program behind. The program holds a pipe open.
func leaveStray(t *testing.T, check func(Options) error) {
	t.Helper()
	needs.Processes(t)
	dir := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "mkfifo", dir+"/started", dir+"/held").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	read := make(chan error, 1)
	go func() {
		_, err := os.ReadFile(dir + "/held")
		read <- err
	}()
	spec, _ := catalog.ByName("rr")
	err := check(Options{
		Command:  fmt.Sprintf("cd '%s'; setsid sh -c 'echo >started; exec sleep 100' 1<>held & read x <'%[1]s/started'; exit 3 # {port}", dir),
		Protocol: spec, Folder: t.TempDir(),
	})
	if err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-read:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(20 * time.Second):
		t.Error("the program lives on")
	}
}

// TestMarksDiffer checks that two stages of the same step and seed mark their programs differently. A stage kills all
// programs that have its mark.
func TestMarksDiffer(t *testing.T) {
	needs.Unix(t, "sh")
	var marks [2]string
	for i := range marks {
		s, err := climber(t, "rr", ourNode(t)).newStepEnvironment(t.Context(), 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		marks[i] = s.mark
		if err := s.close(); err != nil {
			t.Error(err)
		}
	}
	if marks[0] == marks[1] {
		t.Errorf("both programs get the mark %q", marks[0])
	}
}

// TestUnmarked checks that programs without a mark are never ended.
func TestUnmarked(t *testing.T) {
	if pids, err := having(""); len(pids) > 0 || err != nil {
		t.Errorf("processes %v would end, %v", pids, err)
	}
}

func TestWrongCommands(t *testing.T) {
	spec, _ := catalog.ByName("rr")
	for _, command := range []string{"", "node", "node {prot}"} {
		o := Options{Command: command, Protocol: spec, Folder: t.TempDir()}
		if _, err := Run(t.Context(), o); !errors.Is(err, ErrCommand) {
			t.Errorf("%q: %v, want %v", command, err, ErrCommand)
		}
	}
}

// TestTakenPort checks that a program that ends while another one listens on its port is not blamed.
func TestTakenPort(t *testing.T) {
	var config net.ListenConfig
	l, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	s := &stepEnvironment{ctx: t.Context(), address: gossip.Address(l.Addr().String())}
	if err := s.ended(); !errors.Is(err, errPortTaken) {
		t.Errorf("%v, want %v", err, errPortTaken)
	}
}

// TestHangingUpIsNoMisuse checks that a program is not blamed for a correct call whose answer it has not waited for.
func TestHangingUpIsNoMisuse(t *testing.T) {
	needs.Unix(t, "sh")
	s, err := climber(t, "rr", ourNode(t)).newStepEnvironment(t.Context(), 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	provider, err := net.ResolveTCPAddr("tcp", string(s.names()[judge.Provider]))
	if err != nil {
		t.Error(err)
	}
	gone, hangUp := context.WithCancel(context.WithValue(t.Context(), http.LocalAddrContextKey, provider))
	hangUp()
	const calls = 40 // a method notices only by chance that its caller has gone
	for range calls {
		r := httptest.NewRequestWithContext(gone, http.MethodPost, "/RPC2", bytes.NewReader(xmlrpc.AppendCall(nil, "getMapping")))
		r.Header.Set("Content-Type", "text/xml")
		s.http.Handler.ServeHTTP(httptest.NewRecorder(), r)
	}
	if tr := s.transcript(); len(tr.Messages) != calls || judge.Misuse(tr) != nil {
		t.Errorf("%d calls are recorded, want %d; the complaint is %+v", len(tr.Messages), calls, judge.Misuse(tr))
	}
	if err := s.close(); err != nil {
		t.Error(err)
	}
}

// TestBusyMachineGetsMoreTime checks that a wait goes on after a pause between heartbeats.
func TestBusyMachineGetsMoreTime(t *testing.T) {
	spec, _ := catalog.ByName("rr")
	s := &stepEnvironment{params: catalog.DefaultParameters(spec), began: time.Now().Add(-20 * time.Second)}
	s.params.Timing = s.params.Timing.Scaled(speed)
	for _, c := range []struct {
		pause time.Duration // until the last second
		late  bool
	}{{0, true}, {2 * time.Second, false}} {
		tr := judge.Transcript{Parameters: s.params, Now: 20 * time.Second}
		for at := time.Duration(0); at < tr.Now; at += s.params.Timing.Heartbeat {
			if at < tr.Now-time.Second-c.pause || at >= tr.Now-time.Second {
				tr.Messages = append(tr.Messages, judge.Message{
					At: at, From: judge.Node, To: judge.Monitor, Request: machine.Heartbeat{Node: "node:1"},
				})
			}
		}
		if late := s.late(tr, s.began.Add(10*time.Second), 0); late != c.late {
			t.Errorf("after a pause of %v: late is %v, want %v", c.pause, late, c.late)
		}
	}
}

package outputs

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// patience is how long a condition may take on a slow machine. It is shorter than a lease and than the limit of a
// hook, so neither can end a stall in time.
const patience = 30 * time.Second

const node, monitor, provider = "gossipnode", "monitor", "provider"

var build = sync.OnceValues(func() (string, error) { return local.Build(context.Background()) })

// process is one of the three programs. A test may change its fields before it calls start.
type process struct {
	*testing.T
	program          string
	path             string
	args             []string // a later flag replaces an earlier one
	shell            string   // runs before the program, in the same process
	dir              string   // the working folder
	address, metrics string
	stdout, stderr   *os.File // nil: a pipe that is read into out or log
	out, log         needs.Buffer

	cmd   *exec.Cmd
	stdin io.Writer
	ended chan struct{}
}

// prepare returns a process that writes to standard output and to its log as soon as it starts. Its first warning is
// about its config file, so it comes before the program has read all settings.
func prepare(t *testing.T, program string, args ...string) *process {
	t.Helper()
	needs.Seconds(t)
	needs.Processes(t)
	folder, err := build()
	check(t, err)
	p := &process{
		T: t, program: program, path: filepath.Join(folder, program), dir: t.TempDir(),
		address: needs.Address(t), metrics: needs.Address(t),
	}
	config := filepath.Join(t.TempDir(), "config.json")
	check(t, os.WriteFile(config, []byte(`{"comment": "gets a warning"}`), 0o600))
	_, port, _ := net.SplitHostPort(p.address)
	p.args = slices.Concat(strings.Fields(map[string]string{
		node:     "--connect --protocol swim --profile lan --seeds " + p.address,
		monitor:  "--protocol rr --heartbeat 100ms --gossip 300ms --fail 1s",
		provider: "--version unknown",
	}[program]), []string{
		"--bind", "127.0.0.1", "--advertise", "127.0.0.1", "--port", port, "--metrics", p.metrics, "--config", config,
	}, args)
	return p
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// start starts the process, and waits until it answers.
func (p *process) start() *process {
	p.Helper()
	p.launch()
	p.answers()
	return p
}

// launch starts the process. It is killed at the end of the test.
func (p *process) launch() {
	p.Helper()
	cmd := exec.Command("sh", append([]string{"-c", p.shell + "\n" + `exec "$0" "$@"`, p.path}, p.args...)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.dir, &p.out, &p.log
	if p.stdout != nil {
		cmd.Stdout = p.stdout
	}
	if p.stderr != nil {
		cmd.Stderr = p.stderr
	}
	stdin, err := cmd.StdinPipe()
	check(p.T, err)
	check(p.T, startUnprivileged(cmd))
	ended := make(chan struct{})
	p.cmd, p.stdin, p.ended = cmd, stdin, ended
	go func() {
		defer close(ended)
		_ = cmd.Wait() // the tests read cmd.ProcessState
	}()
	p.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have ended
		<-ended
	})
}

// startUnprivileged starts a command for which the modes of files count, also if the test runs as root.
func startUnprivileged(cmd *exec.Cmd) error {
	if os.Geteuid() != 0 {
		return cmd.Start()
	}
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // the capability is dropped for this thread, which ends with the goroutine
		err := unix.Prctl(unix.PR_CAPBSET_DROP, unix.CAP_DAC_OVERRIDE, 0, 0, 0)
		if err == nil {
			err = cmd.Start()
		}
		started <- err
	}()
	return <-started
}

// await waits until a condition holds. The process must run until then.
func (p *process) await(what string, holds func() bool) {
	p.Helper()
	for limit, tick := time.After(patience), time.Tick(50*time.Millisecond); !holds(); {
		select {
		case <-tick:
		case <-p.ended:
			p.Fatalf("%s: the %s has ended with %v\n%.2000s", what, p.program, p.cmd.ProcessState, &p.log)
		case <-limit:
			p.Fatalf("%s: not within %v\n%.2000s\n%.2000s", what, patience, &p.out, &p.log)
		}
	}
}

// says waits until an output of the process contains want.
func (p *process) says(output *needs.Buffer, want string) {
	p.Helper()
	p.await("the output has "+want, func() bool { return strings.Contains(output.String(), want) })
}

// answers waits until the state machine of the process makes a step.
func (p *process) answers() {
	p.Helper()
	p.await("/healthz answers", p.healthy)
}

func (p *process) healthy() bool {
	client := http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	answer, err := client.Get("http://" + p.metrics + "/healthz")
	return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
}

func (p *process) types(line string) {
	p.Helper()
	_, err := io.WriteString(p.stdin, line+"\n")
	check(p.T, err)
}

// exits waits for the end of the process, and checks its exit code. A signal gives -1.
func (p *process) exits(code int) {
	p.Helper()
	select {
	case <-p.ended:
	case <-time.After(patience):
		p.Fatalf("the %s has not ended within %v", p.program, patience)
	}
	if state := p.cmd.ProcessState; state.ExitCode() != code {
		p.Fatalf("the %s has ended with %v, want exit code %d\n%.2000s", p.program, state, code, &p.log)
	}
}

// terminate checks that the process still works, and that SIGTERM ends it.
func (p *process) terminate() {
	p.Helper()
	p.terminateWith(0)
}

// terminateWith is like terminate, with another exit code.
func (p *process) terminateWith(code int) {
	p.Helper()
	p.answers()
	p.signal(syscall.SIGTERM)
	p.exits(code)
}

func (p *process) signal(s syscall.Signal) {
	p.Helper()
	check(p.T, p.cmd.Process.Signal(s))
}

func (p *process) kill() {
	p.Helper()
	check(p.T, p.cmd.Process.Kill())
	p.exits(-1)
}

func (p *process) file(name string) string { return filepath.Join(p.dir, name) }

// read returns a file of the working folder, or "" if it does not exist.
func (p *process) read(name string) string {
	p.Helper()
	text, err := os.ReadFile(p.file(name))
	if !errors.Is(err, os.ErrNotExist) {
		check(p.T, err)
	}
	return string(text)
}

// seesDeath makes a node or a monitor declare another node failed.
func (p *process) seesDeath() {
	p.Helper()
	if p.program == monitor {
		p.runsCase(wire.Monitor{Client: p.client(), HostPort: p.address})
		return
	}
	peer := prepare(p.T, node, "--seeds", p.address).start()
	p.await("the peer joins", p.regards(peer, "alive"))
	peer.kill()
	p.await("the peer is declared failed", p.regards(peer, "failed"))
}

func (p *process) client() *xmlrpc.Client {
	p.Helper()
	return xmlrpctest.NewClient(p.T, xmlrpc.DefaultClientOptions())
}

// regards returns the condition that a node gives a peer this status.
func (p *process) regards(peer *process, status string) func() bool {
	n := wire.Node{Client: p.client(), HostPort: p.address}
	return func() bool {
		v, err := n.Verdicts(p.Context())
		return err == nil && slices.ContainsFunc(v.Members, func(m wire.Verdict) bool {
			return string(m.Node) == peer.address && m.Status == status
		})
	}
}

// runsCase makes the calls of three nodes during test case 1, until the case has ended with the third as its victim.
// The verdict alone is not enough, because a busy monitor may read the menu entry only afterwards.
func (p *process) runsCase(m wire.Monitor) {
	p.Helper()
	nodes := []gossip.Address{"n1:1", "n2:1", "n3:1"}
	view := gossip.FaultVector{{Address: nodes[0]}, {Address: nodes[1]}, {Address: nodes[2], Suspected: true}}
	for _, n := range nodes {
		check(p.T, errors.Join(m.Register(p.Context(), n), m.Heartbeat(p.Context(), n)))
	}
	p.types("1")
	p.await("the test case ends", func() bool {
		for _, n := range nodes[:2] {
			if m.Heartbeat(p.Context(), n) != nil || m.UpdateSuspects(p.Context(), n, view, 1) != nil {
				return false
			}
		}
		status, err := m.Status(p.Context())
		return err == nil && slices.ContainsFunc(status.Events, func(event string) bool {
			return strings.Contains(event, "test case 1 ended") && strings.Contains(event, string(nodes[2]))
		})
	})
}

// atOnce runs subtests at the same time. They mostly wait, and t.Parallel would run only one on each core.
func atOnce(t *testing.T, tests map[string]func(*testing.T)) {
	t.Helper()
	needs.Seconds(t)
	needs.Processes(t)
	t.Parallel()
	var running sync.WaitGroup
	for name, test := range tests {
		running.Go(func() { t.Run(name, test) })
	}
	running.Wait()
}

// forEach runs a test for each of the programs.
func forEach(t *testing.T, test func(t *testing.T, program string), programs ...string) {
	t.Helper()
	tests := map[string]func(*testing.T){}
	for _, program := range programs {
		tests[program] = func(t *testing.T) { test(t, program) }
	}
	atOnce(t, tests)
}

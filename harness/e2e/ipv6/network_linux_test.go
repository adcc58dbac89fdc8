package ipv6

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// patience is a time limit that allows for a very busy machine.
const patience = time.Minute

// network is a bridge in a namespace of its own. Its machine N is called hostN, and has the address 2001:db8::N.
type network struct {
	t *testing.T
	// dual gives each machine the address 192.0.2.N too.
	dual             bool
	folder, programs string
	bridge           *process
}

func newNetwork(t *testing.T, dual bool) *network {
	t.Helper()
	needs.Seconds(t)
	needs.Processes(t)
	unshare := []string{"--net"}
	if os.Geteuid() != 0 {
		unshare = append(unshare, "--map-root-user")
	}
	needs.Program(t, "unshare", append(unshare, "ip", "address", "add", "2001:db8::1", "dev", "lo")...)
	t.Parallel()
	programs, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	n := &network{t: t, dual: dual, folder: t.TempDir(), programs: programs}
	var hosts strings.Builder
	for i := 1; i <= 9; i++ {
		fmt.Fprintf(&hosts, "2001:db8::%d host%[1]d\n", i)
	}
	n.write("hosts", hosts.String())
	n.bridge = n.launch(exec.CommandContext(t.Context(), "unshare", append(unshare, "sh", "-ec",
		"ip link add name br0 up type bridge mcast_snooping 0; echo bridged; exec cat")...))
	n.bridge.await("bridged")
	return n
}

func (n *network) write(name, text string) {
	n.t.Helper()
	testfile.Write(n.t, filepath.Join(n.folder, name), text)
}

// start makes a machine, and runs a shell command on it until the test ends.
func (n *network) start(machine int, command string) *process {
	n.t.Helper()
	script := fmt.Sprintf(`hostname host%d
		mount --bind hosts /etc/hosts
		mount --bind /dev/null /etc/resolv.conf
		ip link set lo up
		ip link add name eth0 up type veth peer name port%[1]d netns %[2]d
		nsenter --target %[2]d --net ip link set port%[1]d master br0 up
		ip address add 2001:db8::%[1]d/64 dev eth0 nodad
		if %[3]t; then ip address add 192.0.2.%[1]d/24 dev eth0; fi
		exec %[4]s`, machine, n.bridge.cmd.Process.Pid, n.dual, command)
	return n.launch(n.bridge.beside("unshare", "--net", "--uts", "--mount", "sh", "-ec", script))
}

func (n *network) launch(cmd *exec.Cmd) *process {
	n.t.Helper()
	p := &process{t: n.t, cmd: cmd}
	cmd.Dir, cmd.Stdout, cmd.Stderr = n.folder, &p.out, &p.out
	cmd.Env = append(os.Environ(), "PATH="+n.programs+":"+os.Getenv("PATH"))
	var err error
	if p.in, err = cmd.StdinPipe(); err != nil {
		n.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test's context has killed it
		if n.t.Failed() {
			n.t.Log(&p.out)
		}
	})
	return p
}

type process struct {
	t   *testing.T
	cmd *exec.Cmd
	in  io.Writer
	out needs.Buffer
}

// beside returns a command that runs in the process's network namespace.
func (p *process) beside(command ...string) *exec.Cmd {
	args := []string{"--target", strconv.Itoa(p.cmd.Process.Pid), "--net"}
	if os.Geteuid() != 0 {
		args = append(args, "--user", "--preserve-credentials")
	}
	return exec.CommandContext(p.t.Context(), "nsenter", append(args, command...)...)
}

// await waits until the process has printed a text.
func (p *process) await(text string) {
	p.t.Helper()
	await(p.t, text, p.out.String)
}

// awaitPage waits until a page at the loopback address of the process's machine has a text.
func (p *process) awaitPage(port int, path, text string) {
	p.t.Helper()
	script := fmt.Sprintf(`exec 3<>/dev/tcp/::1/%d
		printf 'GET %s HTTP/1.0\r\nHost: [::1]:%[1]d\r\n\r\n' >&3; cat <&3`, port, path)
	await(p.t, text, func() string {
		page, err := p.beside("bash", "-ec", script).CombinedOutput()
		return fmt.Sprint(string(page), err)
	})
}

func await(t *testing.T, want string, read func() string) {
	t.Helper()
	poll, end := time.Tick(100*time.Millisecond), time.After(patience)
	for got := read(); !strings.Contains(got, want); got = read() {
		select {
		case <-poll:
		case <-end:
			t.Fatalf("no %q in:\n%s", want, got)
		}
	}
}

func (p *process) enter(line string) {
	p.t.Helper()
	if _, err := fmt.Fprintln(p.in, line); err != nil {
		p.t.Fatal(err)
	}
}

// kill ends the process, and its machine with it.
func (p *process) kill() {
	p.t.Helper()
	if err := p.cmd.Process.Kill(); err != nil {
		p.t.Fatal(err)
	}
}

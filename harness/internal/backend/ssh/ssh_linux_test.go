package ssh

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/recording"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sshServer is an SSH server on loopback, which plays several computers.
type sshServer struct{ folder string }

// These files have the server's folder in place of DIR.
var roomFiles = map[string]string{
	"sshd_config": `ListenAddress 127.0.0.1:PORT
ListenAddress 127.0.0.2:PORT
ListenAddress 127.0.0.3:PORT
HostKey DIR/key
AuthorizedKeysFile DIR/key.pub
PidFile none
StrictModes no
DisableForwarding yes
MaxSessions 1
Banner DIR/banner
SetEnv TMPDIR=DIR/tmp HOME=DIR GOSSIP_CLUSTER=other
Match LocalAddress 127.0.0.2
	ForceCommand BASH_ENV=DIR/slow bash
Match LocalAddress 127.0.0.3
	ForceCommand PATH=DIR/mainframe:$PATH bash
`,
	"config": `Host lab2
	HostName 127.0.0.2
Host mainframe
	HostName 127.0.0.3
Host off
	HostName 127.0.0.4
Host stranger
	HostKeyAlias stranger
Host *
	HostName 127.0.0.1
	Port PORT
	HostKeyAlias room
	UserKnownHostsFile DIR/known
	IdentityFile DIR/key
	IdentitiesOnly yes
	IdentityAgent none
	ControlMaster auto
	ControlPath DIR/master-%n
`,
	"banner":          "For members only",
	"slow":            `unset EPOCHREALTIME; date() { command date -d "20 seconds ago" "$1"; }`,
	"bin/ssh":         "#!/bin/sh\nexec /usr/bin/ssh -F DIR/config \"$@\"\n",
	"mainframe/uname": "#!/bin/sh\necho Linux s390x\n",
	"deaf":            "#!/bin/sh\n[ $1 = node ] || { echo listening on nothing; exec sleep 100; }\n",
	"broken":          "#!/bin/sh\necho version GLIBC not found; exit 1\n",
}

func newSSHServer(t *testing.T) sshServer {
	t.Helper()
	const server = "/usr/sbin/sshd"
	needs.Minutes(t)
	needs.Processes(t)
	_, err := os.Stat(server)
	needs.Present(t, "openssh-server", err)
	r := sshServer{t.TempDir()}
	ports, err := local.FreePorts(t.Context(), 1)
	must(t, err)
	for name, text := range roomFiles {
		text = strings.NewReplacer("DIR/", r.folder+"/", "=DIR ", "="+r.folder+" ", "PORT", fmt.Sprint(ports[0])).
			Replace(text)
		must(t, os.MkdirAll(filepath.Dir(r.file(name)), 0o700))
		must(t, os.WriteFile(r.file(name), []byte(text), 0o700))
	}
	_, err = tools.Output(t.Context(), "sh", "-ec", `cd "$0"; mkdir tmp; ssh-keygen -qt ed25519 -N "" -f key
		echo room $(cat key.pub) >known; [ $(id -u) != 0 ] || mkdir -p /run/sshd`, r.folder)
	must(t, err)
	sshd, err := child.Start(exec.Command(server, "-D", "-f", r.file("sshd_config"), "-E", r.file("log")))
	must(t, err)
	t.Cleanup(func() { _, _ = sshd.Process.Kill(), sshd.End() })
	must(t, live.Poll(t.Context(), "sshd to listen", func() (bool, error) { return r.logged("listening") == 3, nil }))
	t.Setenv("PATH", r.file("bin")+":"+os.Getenv("PATH"))
	return r
}

func (r sshServer) file(name string) string { return filepath.Join(r.folder, name) }

func (r sshServer) logged(text string) int {
	log, _ := os.ReadFile(r.file("log")) // missing at first
	return bytes.Count(log, []byte(text))
}

// left lists the folders and the processes of runs.
func (r sshServer) left() []string {
	left, _ := filepath.Glob(r.file("tmp/*"))
	commands, _ := filepath.Glob("/proc/*/cmdline")
	for _, file := range commands {
		if command, _ := os.ReadFile(file); bytes.HasPrefix(command, []byte(r.file("tmp"))) {
			left = append(left, string(command))
		}
	}
	return left
}

func (r sshServer) awaitEmpty(t *testing.T) {
	t.Helper()
	if live.Poll(t.Context(), "the end", func() (bool, error) { return len(r.left()) == 0, nil }) != nil {
		t.Errorf("left behind: %q", r.left())
	}
}

const script = `machines 2
cluster 5 brr
await joined
kill node5
menu 1
await results
expect victims node5
rekey
restart node5
await alive node5
await joined
kill machine 2
await dead node2 node4
expect alive machine 1
restart machine 2
await alive machine 2
`

// TestCommand uses the finished program as DEPLOY.md does.
func TestCommand(t *testing.T) {
	needs.Processes(t)
	r := newSSHServer(t)
	_, err := tools.Output(t.Context(), "go", "build", "-o", r.file("gossiprpc"), "../../../gossiprpc")
	must(t, err)
	must(t, os.WriteFile(r.file("script.txt"), []byte(script), 0o600))
	command := func(args string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), r.file("gossiprpc"), strings.Fields(args+" --hosts lab1")...)
		cmd.Args = append(cmd.Args, "--hosts", "# the second row\r\nlab2 # by the window")
		cmd.Dir, cmd.Env = r.folder, append(os.Environ(), "BACKEND=ssh")
		return cmd
	}
	out, err := command("scenario script.txt --speed 5 --key new").CombinedOutput()
	if err != nil || !regexp.MustCompile(`machine 2 \(lab2\) has node2\s+node4`).Match(out) {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, file := range []string{"node2.log", "results.txt", "records/node4-2.rec", "story.jsonl.gz"} {
		if found, _ := filepath.Glob(r.file("runs/*/" + file)); len(found) != 1 {
			t.Errorf("the run's folder lacks %s", file)
		}
	}
	records, _ := filepath.Glob(r.file("runs/*/records/node[12]-1.rec"))
	for i, want := range []time.Duration{0, -20 * time.Second} {
		if ahead, err := recording.ReadAhead(records[i]); err != nil || ahead.Round(10*time.Second) != want {
			t.Errorf("the clock of lab%d is %v ahead, want %v: %v", i+1, ahead, want, err)
		}
	}
	if n := r.logged("Accepted publickey"); n != 2 {
		t.Errorf("%d connections to two hosts", n)
	}
	r.awaitEmpty(t)

	killed := command("demo --monitor off")
	must(t, killed.Start())
	must(t, live.Poll(t.Context(), "nodes to run", func() (bool, error) { return len(r.left()) > 6, nil }))
	if masters, _ := filepath.Glob(r.file("master-*")); len(masters) > 0 {
		t.Errorf("the user's logins would go through %q, and end with the run", masters)
	}
	must(t, killed.Process.Kill())
	_ = killed.Wait()
	r.awaitEmpty(t)
}

func TestErrorsNameHostAndCause(t *testing.T) {
	r := newSSHServer(t)
	t.Chdir(r.folder) // no checkout
	for _, c := range []struct{ hosts, program, want string }{
		{"", "deaf", "no computers, want HOSTS="},
		{"lab1 lab1", "deaf", "lab1 twice"},
		{"-v", "deaf", `HOSTS has "-v"`},
		{"lab1 off", "deaf", "no connection to off: .*Connection refused"},
		{"stranger", "deaf", "no connection to stranger: .*Host key verification failed"},
		{"no-such-user@lab1", "deaf", "no connection to no-such-user@lab1: .*Permission denied"},
		{"mainframe", "deaf", "mainframe has Linux on s390x: this program is for linux on " + runtime.GOARCH},
		{"lab1", "broken", "does not run on lab1: version GLIBC not found"},
		{"lab1 lab2", "deaf", `port \d+ of lab2 is closed to lab1 .*FIRST_PORT`},
	} {
		ports, err := local.FreePorts(t.Context(), 2)
		must(t, err)
		b := &Backend{Hosts: strings.Fields(c.hosts), Program: r.file(c.program), FirstPort: ports[0]}
		_, err = b.Start(t.Context(), harness.ClusterSpec{Nodes: 4, Dir: t.TempDir()})
		if err == nil || !regexp.MustCompile(c.want).MatchString(err.Error()) {
			t.Errorf("%s: %v, want %s", c.hosts, err, c.want)
		}
	}
	r.awaitEmpty(t)
}

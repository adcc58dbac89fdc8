package grade

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/internal/needs"
)

// needFolders skips a test on a system that gives submissions no folders of their own. It asks the system
// itself, so that a fault in this package cannot skip the test.
func needFolders(t *testing.T) {
	t.Helper()
	needs.Processes(t)
	out, err := exec.Command("unshare", "--net", "--pid", "--fork", "--mount-proc", "true").CombinedOutput()
	if err != nil {
		t.Skipf("needs root outside of a container: %v: %s", err, out)
	}
}

// gradeOne grades a command for the shell.
func gradeOne(t *testing.T, limits Limits, command string) Result {
	t.Helper()
	results, _ := grade(t, limits, submit(t, t.TempDir(), "one", command))
	return results["one"]
}

// TestRefusedIsolation plays systems that make namespaces, but refuse what is done in them.
func TestRefusedIsolation(t *testing.T) {
	needFolders(t)
	for capability, want := range map[string]string{
		"net_admin": "refuses to isolate submissions, so they can use your network",
		"sys_admin": "can see your processes and temporary files",
	} {
		o := options(t, usualLimits, submit(t, t.TempDir(), "one", "echo I run"))
		o.Self = put(t, filepath.Join(t.TempDir(), "weak"),
			fmt.Sprintf("#!/bin/sh\nexec setpriv --inh-caps -all --bounding-set -%s %s \"$@\"",
				capability, usernode.Quote(o.Self)))
		var warned string
		o.Warn = func(dangers string) { warned += dangers }
		printed := output(t, new(testPool).grade(t, o)[0])
		if printed != "I run" || !strings.Contains(warned, want) {
			t.Errorf("without %s: printed %q, warned %q, want %q", capability, printed, warned, want)
		}
	}
}

func TestASubmissionIsAlone(t *testing.T) {
	needs.Seconds(t)
	needFolders(t)
	name := fmt.Sprint("gossiprpc-test-", os.Getpid())
	for _, folder := range []string{"/tmp/", "/run/"} {
		l, err := net.Listen("unix", folder+name+".socket")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
	}
	left := fmt.Sprintf("/tmp/%s /var/tmp/%[1]s /dev/shm/%[1]s", name)
	for _, c := range [][2]string{
		{"touch " + left + " && echo written", "written"},
		{"ls " + left + " 2>/dev/null | wc -l", "0"},
		{fmt.Sprintf("ls /tmp/%s.socket /run/%[1]s.socket 2>/dev/null | wc -l", name), "0"},
		{`tr '\0' '\n' </proc/1/cmdline | tail -1`, "examine"},
		{"echo ${GOMAXPROCS-unset}", "unset"},
		{"echo $(whoami) $(id -gn) $USER", "student student student"},
		{"for i in $(seq 400); do (true &) || exit; done; echo no orphans", "no orphans"},
	} {
		if got := output(t, gradeOne(t, usualLimits, c[0])); got != c[1] {
			t.Errorf("%s: %q, want %q", c[0], got, c[1])
		}
	}
}

func TestSharedMemoryAndTemporaryFilesCount(t *testing.T) {
	needs.Seconds(t)
	needFolders(t)
	limits := usualLimits
	limits.Memory, limits.Files = 200<<20, 5<<20
	const fill, memory = "head -c 60000000 /dev/zero >", "of memory, the limit is 200 MB"
	for command, want := range map[string]string{
		fill + "/var/tmp/a; sleep 60":                                     "of files, the limit is 5 MB",
		"for i in 1 2 3 4 5; do " + fill + "/dev/shm/$i; done":            memory,
		`perl -e 'shmwrite(shmget(0, 1e7, 0600), "x", 0, 1e7) for 1..30'`: memory,
		fmt.Sprintf(`perl -e 'for (1..30) { open $f[$_], ">&=", syscall(%d, $n = "m", 0); syswrite $f[$_], "x" x 1e7 }
			sleep 60'`, unix.SYS_MEMFD_CREATE): memory,
	} {
		if got := gradeOne(t, limits, command).Why(); !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
}

func TestLimitsAreNamed(t *testing.T) {
	for command, want := range map[string]string{
		"yes":       "prints too much: its output has reached the limit of 64 MB",
		"yes >file": "may grow beyond 64 MB",
		"for i in $(seq 1000); do sleep 60 & done": "100 processes and threads (--processes)",
		"read answer": "must not wait for input",
	} {
		if got := gradeOne(t, usualLimits, command).Why(); !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
}

func TestTheTeachersPackages(t *testing.T) {
	needFolders(t)
	closed := filepath.Dir(put(t, filepath.Join(t.TempDir(), "venv/bin/teachers-python"), "#!/bin/sh\n"))
	t.Setenv("PATH", closed+":"+os.Getenv("PATH"))
	t.Setenv("PYTHONPATH", "/opt/course")
	r := gradeOne(t, usualLimits, "echo $PYTHONPATH; teachers-python")
	if !strings.Contains(r.Why(), "cannot read your "+closed) || !strings.HasPrefix(output(t, r), "/opt/course\n") {
		t.Errorf("%q, with the output %q", r.Why(), output(t, r))
	}
}

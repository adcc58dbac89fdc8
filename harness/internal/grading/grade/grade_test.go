package grade

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// The test program plays gossiprpc when this variable is set.
const asProgram = "GOSSIPRPC_TEST"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) == "" || len(os.Args) < 2 {
		os.Exit(m.Run())
	}
	var err error
	switch os.Args[1] {
	case "examine":
		err = Examine(context.Background(), os.Stdin, os.Stdout, os.Args[0])
	case "confine":
		err = Confine(os.Args[2:])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// submit makes a submission with a command for the shell, and returns its folder.
func submit(t *testing.T, class, name, command string) string {
	t.Helper()
	folder := filepath.Join(class, name)
	if err := os.MkdirAll(folder, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(folder, "command"), []byte(command+" # {port}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	return folder
}

// options returns options that grade submissions up to step 1.
func options(t *testing.T, limits Limits, paths ...string) Options {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("no sh there")
	}
	t.Setenv(asProgram, "1")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return Options{
		Paths: paths, Protocol: "rr", Seed: 1, Until: 1, Limits: limits, Folder: t.TempDir(), Self: self,
		Warn: func(dangers string) { t.Log(dangers) },
	}
}

// grade grades submissions up to step 1, and returns the results by name.
func grade(t *testing.T, limits Limits, paths ...string) (results map[string]Result, folder string) {
	t.Helper()
	o := options(t, limits, paths...)
	results = map[string]Result{}
	for _, r := range new(testPool).grade(t, o) {
		results[r.Name] = r
	}
	return results, o.Folder
}

var usualLimits = Limits{Time: time.Minute, Memory: 1 << 30, Files: 1 << 30, Processes: 100}

// output returns what a submission printed before it failed.
func output(t *testing.T, r Result) string {
	t.Helper()
	if r.Failed() == nil {
		t.Fatalf("%s: no step has failed: %s", r.Name, r.Problem)
	}
	return r.Failed().Explanation.Output
}

// TestHangingSubmission checks that the next submission is graded after one that hangs.
func TestHangingSubmission(t *testing.T) {
	class := t.TempDir()
	results, _ := grade(t, Limits{Time: time.Second, Memory: 1 << 30, Files: 1 << 30, Processes: 100},
		submit(t, class, "hangs", "sleep 1000"), submit(t, class, "ends", "echo I have ended"))
	if got := results["hangs"]; got.Problem != "stopped after 1s, the limit of time for a submission" {
		t.Errorf("hangs: %+v", got)
	}
	if _, graded := results["ends"]; !graded { // a busy machine may stop it too
		t.Error("the next submission was not graded")
	}
}

// outsidePort listens at a port of 127.0.0.1 below those that a new network hands out. Any other port could be that of
// one of the check's own servers in the submission's network, and a connection to it would prove nothing.
func outsidePort(t *testing.T) int {
	t.Helper()
	const firstHandedOut = 32768 // the default of ip_local_port_range
	for port := firstHandedOut - 1; ; port-- {
		l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port})
		if err == nil {
			t.Cleanup(func() { _ = l.Close() })
			return port
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			t.Fatal(err)
		}
	}
}

// TestConfinement runs submissions that try what they must not. They print the result.
func TestConfinement(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux can confine programs")
	}
	port := outsidePort(t)
	secret := testfile.Temp(t, "secret", "secret\n")
	t.Setenv("TOKEN", "secret")
	class := t.TempDir()
	results, _ := grade(
		t, usualLimits,
		submit(t, class, "network", fmt.Sprintf("bash -c 'exec 3<>/dev/tcp/127.0.0.1/%d' && echo secret", port)),
		submit(t, class, "environment", "echo token: $TOKEN"),
		submit(t, class, "files", "cat "+secret),
		submit(t, class, "processes", "for i in $(seq 1000); do sleep 1000 & done; echo secret"),
		submit(t, class, "user", "id -u; touch here && ls here"),
		submit(t, class, "temporary files", "echo $TMPDIR"),
	)
	root, alone := os.Geteuid() == 0, options(t, usualLimits).bestIsolation(t.Context()) != notIsolated
	for name, want := range map[string]string{
		"network": "refused", "environment": "token:", "files": "cat: ", "processes": "fork",
		"user": "60606\nhere", "temporary files": "gossiprpc-grade-",
	} {
		if !root && slices.Contains([]string{"files", "user"}, name) {
			continue // it runs as this user
		}
		if !alone && name == "network" {
			continue // this system gives it no network of its own
		}
		got := output(t, results[name])
		if !strings.Contains(got, want) || slices.Contains(strings.Fields(got), "secret") {
			t.Errorf("%s: %q, want %q and no secret", name, got, want)
		}
	}
}

func TestMemoryLimit(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux limits the memory")
	}
	results, _ := grade(t, Limits{Time: time.Minute, Memory: 100 << 20, Files: 1 << 30, Processes: 100},
		submit(t, t.TempDir(), "eater", "{ head -c 400000000 /dev/zero; sleep 60; } | tail"))
	if got := results["eater"].Problem; !strings.Contains(got, "MB of memory, the limit is 100 MB") {
		t.Errorf("%+v", results["eater"])
	}
}

// TestFilesLimit checks a submission with two files. Each is small enough, but both together are too large.
func TestFilesLimit(t *testing.T) {
	results, _ := grade(t, Limits{Time: time.Minute, Memory: 1 << 30, Files: 5 << 20, Processes: 100},
		submit(t, t.TempDir(), "writer", "mkdir a; head -c 4000000 /dev/zero | tee one >a/two; sleep 60"))
	if got := results["writer"].Problem; !strings.Contains(got, "MB of files, the limit is 5 MB") {
		t.Errorf("%+v", results["writer"])
	}
}

// TestTextsStayText checks that names and output of submissions are text in all tables.
func TestTextsStayText(t *testing.T) {
	needs.Unix(t, "sh")
	results, folder := grade(t, usualLimits, submit(t, t.TempDir(), "=1+1<b>", `printf '<script>\033[31m\n'; exit 1`))
	web := testfile.Read(t, filepath.Join(folder, HTMLFile))
	for _, tag := range []string{"<b>", "<script>", "\x1b"} {
		if bytes.Contains(web, []byte(tag)) {
			t.Errorf("%s contains %q from a submission", HTMLFile, tag)
		}
	}
	if !bytes.Contains(web, []byte("&lt;script&gt;")) {
		t.Errorf("%s lacks the output:\n%s", HTMLFile, web)
	}
	sheet, err := os.Open(filepath.Join(folder, CSVFile))
	if err != nil {
		t.Fatal(err)
	}
	defer sheet.Close()
	rows, err := csv.NewReader(sheet).ReadAll()
	if err != nil || len(rows) != 2 || rows[1][0] != "'=1+1<b>" || rows[1][1] != "0" {
		t.Errorf("%q, %v: want a row that begins with '=1+1<b> and 0", rows, err)
	} else if rows[0][0] != "\ufeffsubmission" {
		t.Errorf("%q: want the mark of UTF-8 at the beginning", rows[0][0])
	}
	for text, want := range map[string]string{"-1": "'-1", " @x": "' @x", "＝1": "'＝1", "a=1": "a=1", "": ""} {
		if got := noFormula(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
	if got := plain("a\x1b[31m\nb\u202e\tc"); got != "a[31m b c" {
		t.Errorf("%q", got)
	}
	if r := results["=1+1<b>"]; r.StoppedAt() == "" || !strings.Contains(r.Why(), "exit status 1") {
		t.Errorf("%q, %q: want the step and the exit status", r.StoppedAt(), r.Why())
	}
}

// TestSubmissions checks what counts as a submission, and how it is named and started.
func TestSubmissions(t *testing.T) {
	class := t.TempDir()
	file := filepath.Join(class, "team1_node.py")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	group1, group2 := submit(t, class, "1/node", "one"), submit(t, class, "2/node", "two")
	all, err := find([]string{file, submit(t, class, "__MACOSX", "") + "/", group1, group2, class})
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, s := range all {
		names = append(names, s.name)
	}
	if want := []string{"team1_node.py", group1, group2, filepath.Base(class)}; !slices.Equal(names, want) {
		t.Errorf("%q, want %q", names, want)
	}
	place := filepath.Join(t.TempDir(), "place")
	if err := all[0].copyTo(place); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(place, "node.py")); err != nil {
		t.Error(err)
	}
	if _, err := find([]string{filepath.Join(class, "nobody")}); err == nil {
		t.Error("a submission that does not exist is found")
	}
}

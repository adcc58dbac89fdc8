package place

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	must(t, live.Poll(t.Context(), what, func() (bool, error) { return done(), nil }))
}

// open returns a bash of this machine, whose profile writes unfinished lines to both outputs.
func open(t *testing.T) *Shell {
	t.Helper()
	needs.Processes(t)
	temp := filepath.Join(t.TempDir(), "it's here")
	must(t, os.Mkdir(temp, 0o700))
	s := &Shell{Name: "lab1", Run: t.TempDir(), Temp: quote(temp)}
	must(t, s.Open(t.Context(), exec.Command("sh", "-c", "printf welcome; printf 'no job 1 here' >&2; exec bash")))
	t.Cleanup(s.Close)
	return s
}

func inBoth(t *testing.T, test func(*testing.T, Place)) {
	t.Helper()
	t.Run("here", func(t *testing.T) { test(t, &Here{Folder: t.TempDir(), Env: os.Environ()}) })
	t.Run("shell", func(t *testing.T) { test(t, open(t)) })
}

func start(t *testing.T, at Place, script string) *Process {
	t.Helper()
	needs.Processes(t)
	p, err := at.Start(t.Context(), Command{
		Args: []string{"sh", "-c", script}, Env: []string{"WORD=a b"}, Dir: "home", Out: "out", Log: "log", Tree: true,
	})
	must(t, err)
	return p
}

func read(t *testing.T, at Place, file string) string {
	t.Helper()
	text, err := at.Read(t.Context(), file)
	must(t, err)
	return string(text)
}

// state returns the letter of a process's state, and Z if the process is gone.
func state(pid any) string {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%v/stat", pid))
	if err != nil {
		return "Z"
	}
	return strings.Fields(string(stat))[2]
}

func TestStreamsAndStatus(t *testing.T) {
	inBoth(t, func(t *testing.T, at Place) {
		const typed = `it's $HOME \n 100% ü`
		p := start(t, at, `read -r line; printf %s "$line"; printf "$WORD ${PWD##*/}" >&2; exit 3`)
		_, err := fmt.Fprintln(p.In, typed)
		must(t, err)
		await(t, "the end", p.HasEnded)
		got := []string{read(t, at, "out"), read(t, at, "log"), p.Status(), read(t, at, "missing")}
		if want := []string{typed, "a b home", "exit status 3", ""}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestSignalsReachAllPrograms(t *testing.T) {
	inBoth(t, func(t *testing.T, at Place) {
		p := start(t, at, "sleep 100 & printf $!; wait")
		await(t, "the second program", func() bool { return read(t, at, "out") != "" })
		second := read(t, at, "out")
		for i, signal := range []Signal{Stop, Continue, Kill} {
			must(t, at.Signal(signal, p))
			await(t, "the effect of "+string(signal), func() bool { return state(second) == "TSZ"[i:i+1] })
		}
		await(t, "the end", p.HasEnded)
		must(t, at.Signal(Kill, p))
	})
}

func TestInterrupt(t *testing.T) {
	s := open(t)
	p := start(t, s, "echo up; exec sleep 100")
	await(t, "the start", func() bool { return read(t, s, "out") != "" })
	must(t, s.Signal(Interrupt, p))
	await(t, "the end", p.HasEnded)
}

// The shell itself ignores SIGTERM. Its programs must not inherit that.
func TestTerminate(t *testing.T) {
	inBoth(t, func(t *testing.T, at Place) {
		p := start(t, at, "echo up; exec sleep 100")
		await(t, "the start", func() bool { return read(t, at, "out") != "" })
		must(t, at.Signal(Terminate, p))
		await(t, "the end", p.HasEnded)
	})
}

func noise(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b) // never fails
	return b
}

func TestFiles(t *testing.T) {
	s, content := open(t), noise(2*part+5)
	for _, size := range []int{1, part, len(content), len(content)} {
		must(t, s.Write(t.Context(), "records/a b", content[:size], 0o600))
		must(t, s.Fetch(t.Context(), "records/a b"))
		if got, err := os.ReadFile(filepath.Join(s.Run, "records", "a b")); !bytes.Equal(got, content[:size]) {
			t.Fatalf("the copy has %d bytes, %v, want %d", len(got), err, size)
		}
	}
	err := s.Write(t.Context(), "records/a b/no folder", bytes.Repeat([]byte("exit\n"), 100_000), 0o600)
	if err == nil || !strings.Contains(err.Error(), "write records/a b/no folder: lab1: ") {
		t.Errorf("a file that cannot be written: %v", err)
	}
	if read(t, s, "records/a b") != string(content) {
		t.Error("the shell is confused after a file that cannot be written")
	}
}

func TestFollowFetchesOnlyAfterAMatch(t *testing.T) {
	s := open(t)
	say := func(text string) {
		_, err := s.Ask(t.Context(), "{ printf "+quote(text)+" >>"+quote(s.Path("log"))+"; }")
		must(t, err)
	}
	copied := func() string {
		must(t, s.Follow(t.Context(), "log", "^down"))
		return testfile.Text(t, filepath.Join(s.Run, "log"))
	}
	say(`first\n`)
	if got := copied(); got != "first\n" {
		t.Errorf("the first copy is %q", got)
	}
	say(`not down\n`)
	if got := copied(); got != "first\n" {
		t.Errorf("after a line that does not match, the copy is %q", got)
	}
	say(`Down 1\n`)
	await(t, "the line that matches", func() bool { return copied() == "first\nnot down\nDown 1\n" })
}

func TestLateAnswerGoesToNobody(t *testing.T) {
	s := open(t)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if _, err := s.Ask(ctx, "sleep 0.5; echo first"); !errors.Is(err, context.DeadlineExceeded) {
		t.Error(err)
	}
	if got, err := s.Ask(t.Context(), "printf second"); string(got) != "second" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestDial(t *testing.T) {
	s, sent := open(t), noise(20_000)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = w.Write(bytes.Repeat(body, 10))
	}))
	defer server.Close()
	server.Client().Transport.(*http.Transport).DialContext = func(ctx context.Context, _, to string) (net.Conn, error) {
		return s.Dial(ctx, to)
	}
	answer, err := server.Client().Post(server.URL, "", bytes.NewReader(sent))
	must(t, err)
	defer answer.Body.Close()
	if got, err := io.ReadAll(answer.Body); !bytes.Equal(got, bytes.Repeat(sent, 10)) {
		t.Errorf("%d bytes, %v", len(got), err)
	}
	server.Close()
	if _, err := s.Dial(t.Context(), server.Listener.Addr().String()); err == nil {
		t.Error("connected to a closed port")
	}
}

// TestNothingStays ends a shell with many processes, of which one is paused.
func TestNothingStays(t *testing.T) {
	s := open(t)
	var all []*Process
	for range 40 {
		all = append(all, start(t, s, "exec sleep 100"))
	}
	must(t, s.Signal(Stop, all[0]))
	must(t, s.Signal(Kill, all[10:]...))
	for _, p := range all[10:] {
		await(t, "the report of an end", p.HasEnded)
	}
	s.Close()
	for _, p := range all {
		await(t, "a process to end with its shell", func() bool { return p.HasEnded() && state(p.PID) == "Z" })
	}
	if _, err := os.Stat(s.Path(".")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the folder stays: %v", err)
	}
	if _, err := s.Read(t.Context(), "out"); err == nil || !strings.Contains(err.Error(), "no connection to lab1") {
		t.Errorf("after the end: %v", err)
	}
}

func TestTheClockIsRead(t *testing.T) {
	needs.Processes(t)
	if ahead := open(t).Ahead(); ahead != 0 {
		t.Errorf("this machine is %v ahead of itself", ahead)
	}
	for _, want := range []time.Duration{-20 * time.Second, 20 * time.Second, -100_000 * time.Hour} {
		s := &Shell{Name: "lab1", Temp: quote(t.TempDir())}
		profile := fmt.Sprintf(`unset EPOCHREALTIME; date() { command date -d '%.0f seconds' "$1" | tr . ,; }`,
			want.Seconds())
		file := filepath.Join(t.TempDir(), "profile")
		must(t, os.WriteFile(file, []byte(profile), 0o600))
		began := time.Now()
		must(t, s.Open(t.Context(), exec.Command("env", "BASH_ENV="+file, "bash")))
		s.Close()
		if got := s.Ahead(); got > want || got < want-time.Since(began) {
			t.Errorf("%v ahead, want %v or a little less", got, want)
		}
	}
}

// On a busy machine callers give up before their tunnel is open. Such tunnels must not pile up.
func TestAnAbandonedDialLeavesNoJob(t *testing.T) {
	s, server := open(t), httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if conn, err := s.Dial(ctx, server.Listener.Addr().String()); err == nil {
		must(t, conn.Close())
	}
	await(t, "the tunnel to end", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.jobs) == 0
	})
}

// Bash warns each time that it returns to a locale that is not installed.
func TestReadingUnderAMissingLocale(t *testing.T) {
	t.Setenv("LC_ALL", "xx_XX.UTF-8")
	s := open(t)
	must(t, s.Write(t.Context(), "file", []byte("text"), 0o600))
	if got := read(t, s, "file"); got != "text" {
		t.Errorf("got %q, want text", got)
	}
}

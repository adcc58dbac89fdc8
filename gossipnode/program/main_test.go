package program

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const patience = 30 * time.Second

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for ticker := time.NewTicker(5 * time.Millisecond); !condition(); <-ticker.C {
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s", patience, what)
		}
	}
}

// session is a running command with its terminal.
type session struct {
	keys   io.WriteCloser
	out    *needs.Buffer
	errors *needs.Buffer
	cancel context.CancelFunc
	end    context.CancelCauseFunc
	code   chan int
}

func begin(t *testing.T, args ...string) *session {
	t.Helper()
	ctx, end := context.WithCancelCause(context.Background())
	cancel := func() { end(nil) }
	in, keys := io.Pipe()
	s := &session{
		keys: keys, out: &needs.Buffer{}, errors: &needs.Buffer{}, cancel: cancel, end: end, code: make(chan int, 1),
	}
	go func() { s.code <- run(ctx, args, in, s.out, s.errors) }()
	t.Cleanup(func() {
		cancel()
		keys.Close()
	})
	eventually(t, "the node listens or ends", func() bool { return len(s.code) > 0 || s.listens() })
	if !s.listens() {
		t.Fatalf("the node has ended: %s", s.errors)
	}
	return s
}

func (s *session) listens() bool { return strings.Contains(s.errors.String(), "listening on ") }

func (s *session) types(line string) { fmt.Fprintln(s.keys, line) }

func (s *session) exit(t *testing.T) int {
	t.Helper()
	select {
	case code := <-s.code:
		return code
	case <-time.After(patience):
		t.Fatal("the node has not ended")
		return -1
	}
}

// alone returns the flags of a node whose monitor and provider do not run.
func alone(t *testing.T, port int, more ...string) []string {
	t.Helper()
	return append([]string{
		"--port", fmt.Sprint(port), "--bind", "127.0.0.1", "--advertise", "127.0.0.1", "--log-level", "error",
		"--monitor", needs.Address(t), "--provider", needs.Address(t),
	}, more...)
}

func configFile(t *testing.T, text string) string {
	t.Helper()
	return testfile.Temp(t, "config.json", text)
}

func TestConsole(t *testing.T) {
	t.Chdir(t.TempDir())
	s := begin(t, alone(t, needs.Port(t), "--config", configFile(t, `{"seed_host": "node2"}`), "--quiet")...)
	eventually(t, "the prompt", func() bool { return s.out.String() == "\n1.connect\n2.stop\n3.collect" })
	s.types("conect")
	eventually(t, "a clear line", func() bool {
		return strings.Contains(s.out.String(), `unknown word "conect", want connect, stop or collect`)
	})
	for _, word := range []string{"connect", "1"} {
		s.types(word)
	}
	s.types("stop")
	if code := s.exit(t); code != 0 {
		t.Errorf("stop: exit %d, want 0", code)
	}
}

func TestConsoleClosedIsNoError(t *testing.T) {
	port := needs.Port(t)
	s := begin(t, alone(t, port, "--config", configFile(t, `{}`))...)
	s.keys.Close()
	client := xmlrpctest.NewClient(t, xmlrpc.DefaultClientOptions())
	_, err := wire.Do(t.Context(), client, gossip.Address(fmt.Sprintf("127.0.0.1:%d", port)),
		machine.Message{From: "a:1", Message: gossip.Gossip{}})
	var fault *xmlrpc.Fault
	if !errors.As(err, &fault) || !strings.Contains(fault.Text, "waiting for the provider") {
		t.Errorf("a node without console, and without provider, answers %v, want the fault that it waits", err)
	}
	s.cancel()
	if code := s.exit(t); code != 0 {
		t.Errorf("exit %d, want 0", code)
	}
}

// The console's collect writes the same file as the original.
func TestCollect(t *testing.T) {
	t.Chdir(t.TempDir())
	providerPort, port := needs.Port(t), needs.Port(t)
	self := gossip.Address(fmt.Sprintf("127.0.0.1:%d", port))
	server := xmlrpctest.NewServer(t, wire.ProviderMethods(oneNode(self)), xmlrpc.DefaultServerOptions())
	l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", providerPort))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- server.Serve(ctx, l) }()
	s := begin(t, append(alone(t, port, "--config", configFile(t, `{}`)), "--provider", fmt.Sprintf("127.0.0.1:%d", providerPort))...)
	var list map[string][3]int
	eventually(t, "digestList.json", func() bool {
		s.types("collect")
		text, err := os.ReadFile("digestList.json")
		return err == nil && json.Unmarshal(text, &list) == nil && len(list) == 1
	})
	if entry := list[string(self)]; entry[0] != 1 || entry[1] < 1_600_000_000 {
		t.Errorf("digestList.json says %v of the node, want app version 1 and the start's Unix time", entry)
	}
	s.cancel()
	s.exit(t)
	cancel()
	if err := <-served; err != nil {
		t.Error(err)
	}
}

type oneNode gossip.Address

func (o oneNode) Call(context.Context, machine.Request) (machine.Answer, error) {
	return machine.Answer{Protocol: 1, Addresses: []gossip.Address{gossip.Address(o)}}, nil
}

func TestWithoutConfigItWritesOne(t *testing.T) {
	t.Chdir(t.TempDir())
	port := needs.Port(t)
	s := begin(t, alone(t, port, "--quiet")...)
	name := fmt.Sprintf("config_%d", port)
	want := fmt.Sprintf(`{"host":"127.0.0.1","port":%d,"seed_host":"node1","seed_port":5000}`, port)
	eventually(t, name, func() bool {
		got, err := os.ReadFile(name)
		return err == nil && string(got) == want
	})
	if s.out.String() != "" {
		t.Errorf("a quiet node without a config file has no console, printed %q", s.out)
	}
	s.cancel()
	s.exit(t)
	provider := needs.Address(t)
	loud := begin(t, alone(t, needs.Port(t), "--provider", provider)...)
	eventually(t, "a word", func() bool { return loud.out.String() == "waits for the provider at "+provider+"\n" })
	loud.cancel()
	loud.exit(t)
}

func TestBadInput(t *testing.T) {
	taken := xmlrpctest.Listen(t)
	for _, c := range []struct {
		name string
		args []string
		code int
		want []string
	}{
		{"port out of range", []string{"--port", "70000"}, 2, []string{"70000", "65535"}},
		{"port of the file out of range", []string{"--config", configFile(t, `{"port": 0}`)}, 2, []string{"port", "0", "65535"}},
		{"unknown field", []string{"--config", configFile(t, `{"keyfile": "a"}`)}, 2, []string{"keyfile", "key_file"}},
		{"missing file", []string{"--config", "nowhere.json"}, 2, []string{"nowhere.json"}},
		{"bad name", []string{"--advertise", "a b"}, 2, []string{`"a b"`}},
		{"bad monitor", []string{"--monitor", "nowhere"}, 2, []string{"--monitor", "nowhere", "name:port"}},
		{
			"library with a monitor",
			[]string{"--protocol", "library", "--monitor", "127.0.0.1:8000"},
			2,
			[]string{`monitor "127.0.0.1:8000"`, "library", "without a monitor"},
		},
		{"fail below gossip", []string{"--fail", "2s"}, 2, []string{"fail", "2s", "3s"}},
		{"taken port", alone(t, taken.Addr().(*net.TCPAddr).Port), 1, []string{"bind: "}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var errors bytes.Buffer
			if code := run(t.Context(), c.args, strings.NewReader(""), io.Discard, &errors); code != c.code {
				t.Errorf("exit %d, want %d", code, c.code)
			}
			text := strings.TrimSpace(errors.String())
			if strings.Count(text, "\n") != 0 {
				t.Errorf("want one line, got %q", text)
			}
			for _, want := range c.want {
				if !strings.Contains(text, want) {
					t.Errorf("%q does not name %q", text, want)
				}
			}
		})
	}
}

// A node whose own name cannot be looked up logs its address and the failed lookup.
func TestANameThatCannotBeLookedUp(t *testing.T) {
	zone := func(_ context.Context, name string) ([]string, error) {
		if name == "node1" {
			return []string{"127.0.0.1"}, nil
		}
		return nil, &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
	}
	for self, want := range map[gossip.Address]string{
		"node1:5000": "", "nonsuch:5000": "lookup nonsuch: no such host",
	} {
		var log bytes.Buffer
		checkOwnName(t.Context(), self, zone, slog.New(slog.NewTextHandler(&log, nil)))
		if got := log.String(); (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: logged %q, want %q", self, got, want)
		}
		if want != "" && !strings.Contains(log.String(), "node="+string(self)) {
			t.Errorf("%q does not name %s", log.String(), self)
		}
	}
}

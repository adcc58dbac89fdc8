package attacks

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/testhttp"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// patience is how long a condition may take on a slow machine.
const patience = time.Minute

var build = sync.OnceValues(func() (string, error) { return local.Build(context.Background()) })

// process is one of our processes under attack.
type process struct {
	address string
	pid     int
	exited  chan error
	stdin   io.Writer
	stdout  string // file with its standard output
}

// confined returns a command whose program listens on loopback. Unless its flags name others, its monitor, provider
// and seed are a server of the test that answers 404.
func confined(t *testing.T, name string, args ...string) *exec.Cmd {
	stub := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(stub.Close)
	at := stub.Listener.Addr().(*net.TCPAddr)
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = t.TempDir()
	cmd.Env = append(cmd.Environ(), "GOSSIP_BIND=127.0.0.1", "GOSSIP_ADVERTISE=127.0.0.1",
		"GOSSIP_MONITOR="+at.String(), "GOSSIP_PROVIDER="+at.String(),
		"GOSSIP_SEED_HOST="+at.IP.String(), "GOSSIP_SEED_PORT="+strconv.Itoa(at.Port))
	return cmd
}

// start runs a program until the test ends. shell is a shell command that runs before it, such as
// one that sets a limit.
func start(t *testing.T, shell, program string, args ...string) process {
	t.Helper()
	needs.Seconds(t)
	needs.Processes(t)
	dir, err := build()
	if err != nil {
		t.Fatal(err)
	}
	ports, err := local.FreePorts(t.Context(), 1) // outside of the range for outgoing connections
	if err != nil {
		t.Fatal(err)
	}
	port := ports[0]
	args = append([]string{"--port", strconv.Itoa(port)}, args...)
	script := append([]string{"-c", shell + ` exec "$0" "$@"`, filepath.Join(dir, program)}, args...)
	cmd := confined(t, "/bin/sh", script...)
	stdin, err := cmd.StdinPipe() // stays open, because the menu would react to its end
	if err != nil {
		t.Fatal(err)
	}
	stderr, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := os.Create(filepath.Join(t.TempDir(), "stdout"))
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout = stdout
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	p := process{
		address: net.JoinHostPort("127.0.0.1", strconv.Itoa(port)), pid: cmd.Process.Pid, exited: make(chan error, 1),
		stdin: stdin, stdout: stdout.Name(),
	}
	listening := make(chan struct{})
	go func() {
		for s := bufio.NewScanner(stderr); s.Scan(); {
			if strings.HasPrefix(s.Text(), "listening on ") {
				close(listening)
			}
		}
		p.exited <- cmd.Wait()
	}()
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		t.Logf("%s ended: %v", cmd.Path, <-p.exited)
		_ = stdin.Close()
		if err := stdout.Close(); err != nil {
			t.Error(err)
		}
	})
	select {
	case <-listening:
	case err := <-p.exited:
		p.exited <- err
		t.Fatalf("%s ended: %v", program, err)
	case <-time.After(patience):
		t.Fatalf("%s does not listen", program)
	}
	return p
}

// peak returns the peak memory of the process in bytes, as counted by the kernel.
func (p process) peak(t *testing.T) int64 {
	t.Helper()
	text := testfile.Text(t, fmt.Sprintf("/proc/%d/status", p.pid))
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); len(words) == 3 && words[0] == "VmHWM:" {
			kb, err := strconv.ParseInt(words[1], 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			return kb << 10
		}
	}
	t.Fatal("the kernel tells no peak")
	return 0
}

// holds fails the test if the process took more than the given number of MB, or does not answer.
func (p process) holds(t *testing.T, mb int64) {
	t.Helper()
	if took := p.peak(t) >> 20; took > mb {
		t.Errorf("it took %d MB, want at most %d", took, mb)
	} else {
		t.Logf("it took %d MB of %d", took, mb)
	}
	if _, err := p.ask(t, "no.such.method"); err == nil || !strings.Contains(err.Error(), "is not supported") {
		t.Errorf("afterwards it answers %v", err)
	}
}

func (p process) ask(t *testing.T, method string, args ...xmlrpc.Value) (xmlrpc.Value, error) {
	t.Helper()
	o := xmlrpc.DefaultClientOptions()
	o.Timeout = patience
	c := xmlrpctest.NewClient(t, o)
	return c.Call(t.Context(), p.address, method, args...)
}

// post sends a document and returns the answer's status and text.
func (p process) post(t *testing.T, document []byte, headers ...string) (int, string) {
	t.Helper()
	r := testhttp.Request(t, t.Context(), http.MethodPost, "http://"+p.address+"/RPC2", bytes.NewReader(document))
	r.Header.Set("Content-Type", "text/xml")
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	r.Close = true
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, err.Error()
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return 0, err.Error()
	}
	return answer.StatusCode, string(text)
}

// packed returns a document compressed with gzip.
func packed(t *testing.T, document []byte) []byte {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err := z.Write(document)
	if err == nil {
		err = z.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

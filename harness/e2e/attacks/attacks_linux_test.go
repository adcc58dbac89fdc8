package attacks

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// The budget for calls is 128 MiB. A process needs some more memory for itself and for uncollected
// garbage.
const bound = 320 // MB

var (
	text   = xmlrpc.StringValue
	number = xmlrpc.IntValue
)

// node starts a node that never learns its protocol. So it calls none of the names that a test sends to it.
func node(t *testing.T, shell string) process {
	t.Helper()
	return start(t, shell, "gossipnode")
}

// states returns a state map with one endpoint.
func states(name, status string) xmlrpc.Value {
	m := func(name string, v xmlrpc.Value) xmlrpc.Member { return xmlrpc.Member{Name: name, Value: v} }
	return xmlrpc.StructValue(m(name, xmlrpc.StructValue(
		m("heartBeat", xmlrpc.StructValue(m("heartBeatValue", number(1)), m("generation", number(1)))),
		m("appState", xmlrpc.StructValue(m("IP_Port", text(name)), m("App_version", number(1)), m("App_status", text(status)))),
		m("last_updated_time", text("2026-11-24 12:00:00.000000")),
	)))
}

// TestHugeStatuses sends calls with a status of 15 MB each. The process must refuse them, within its memory bound.
func TestHugeStatuses(t *testing.T) {
	huge := strings.Repeat("s", 15<<20)
	for name, c := range map[string]struct {
		p    process
		call []byte
	}{
		"node":    {node(t, ""), xmlrpc.AppendCall(nil, "acceptAck", xmlrpc.ArrayValue(), states("a:1", huge), text("a:1"))},
		"monitor": {start(t, "", "monitor"), xmlrpc.AppendCall(nil, "sendEpStateMap", text("a:1"), states("a:1", huge), number(1))},
	} {
		call := packed(t, c.call)
		for range 6 {
			if status, answer := c.p.post(t, call, "Content-Encoding", "gzip"); status != 200 || !strings.Contains(answer, "at most 64 characters") {
				t.Fatalf("%s: %d %.300s", name, status, answer)
			}
		}
		c.p.holds(t, bound)
	}
}

// TestManyValuesAtOnce sends 64 calls of 17 kB with many values each. The process must stay within
// its memory bound.
func TestManyValuesAtOnce(t *testing.T) {
	p := node(t, "")
	ints := make([]xmlrpc.Value, 261_000)
	for i := range ints {
		ints[i] = number(1)
	}
	call := packed(t, xmlrpc.AppendCall(nil, "acceptSyn", xmlrpc.ArrayValue(ints...), text("a:1")))
	var all sync.WaitGroup
	for range 64 {
		all.Go(func() {
			if status, answer := p.post(t, call, "Content-Encoding", "gzip"); status != 200 && status != 503 {
				t.Errorf("%d %.300s", status, answer)
			}
		})
	}
	all.Wait()
	p.holds(t, bound)
}

// TestCostlyXML sends calls of 15 MB with what encoding/xml needs most memory for.
func TestCostlyXML(t *testing.T) {
	p := node(t, "")
	for want, value := range map[string]string{
		"a tag of more than 4096 bytes": "<value" + strings.Repeat(" a=''", 3<<20) + "/>",
		"more than 262144 values":       "<value><array><data>" + strings.Repeat("<value/>", 15<<17),
		"invalid character entity":      "<value>&" + strings.Repeat("e", 15<<20) + ";</value>",
		"is refused":                    "<!DOCTYPE " + strings.Repeat("a", 15<<20) + ">",
	} {
		call := packed(t, []byte("<methodCall><methodName>acceptSyn</methodName><params><param>"+value))
		var calls sync.WaitGroup
		for range 2 {
			calls.Go(func() {
				status, answer := p.post(t, call, "Content-Encoding", "gzip")
				if status != 503 && (status != 200 || !strings.Contains(answer, want)) {
					t.Errorf("%d %.300s, want %q", status, answer, want)
				}
			})
		}
		calls.Wait()
	}
	p.holds(t, bound)
}

// TestManyLinesAtOnce sends the maximum number of entries, each as short as possible, and then more
// than the maximum.
func TestManyLinesAtOnce(t *testing.T) {
	of := map[string]process{
		"receiveGossipTerse": node(t, ""), "acceptAck2Terse": node(t, ""), "updateSuspectMatrixTerse": start(t, "", "monitor"),
	}
	shortest := map[string]string{
		"receiveGossipTerse": "a:1 1 1 1\n", "acceptAck2Terse": "a:1 1 1 1 1 \n", "updateSuspectMatrixTerse": "a:1 1\n",
	}
	for method, p := range of {
		args := func(lines int) []xmlrpc.Value {
			all := text(strings.Repeat(shortest[method], lines))
			if method == "updateSuspectMatrixTerse" {
				return []xmlrpc.Value{text("a:1"), all, number(1)}
			}
			return []xmlrpc.Value{all, text("a:1")}
		}
		allowed := packed(t, xmlrpc.AppendCall(nil, method, args(16384)...))
		more := packed(t, xmlrpc.AppendCall(nil, method, args(1_000_000)...))
		var calls sync.WaitGroup
		for i := range 64 {
			calls.Go(func() {
				call, want := allowed, ""
				if i%2 == 0 {
					call, want = more, "more than 16384 lines"
				}
				status, answer := p.post(t, call, "Content-Encoding", "gzip")
				if status != 503 && (status != 200 || !strings.Contains(answer, want)) {
					t.Errorf("%s: %d %.300s", method, status, answer)
				}
			})
		}
		calls.Wait()
		p.holds(t, bound)
	}
}

// TestHugeMatrix asks for a matrix that is too large. The monitor must refuse it, stay within its
// memory bound, and still answer heartbeats.
func TestHugeMatrix(t *testing.T) {
	p := start(t, "", "monitor")
	client := xmlrpctest.NewClient(t, xmlrpc.DefaultClientOptions())
	for i := range 4093 {
		if _, err := client.Call(t.Context(), p.address, "setMapping", text(fmt.Sprintf("ghost%d:1", i))); err != nil {
			t.Fatal(err)
		}
	}
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			_, err := p.ask(t, "getSuspectMatrix")
			if err == nil || !strings.Contains(err.Error(), "the suspect matrix of 4093 nodes is too large to send, want at most 700") {
				t.Errorf("%v", err)
			}
			status, err := p.ask(t, "getStatus")
			if matrix, ok := status.Member("matrix"); err != nil || !ok || len(matrix.Bytes) != 4093*512 {
				t.Errorf("getStatus has a matrix of %d bytes, want a bit for each pair: %v", len(matrix.Bytes), err)
			}
		})
	}
	var longest time.Duration
	for range 20 {
		began := time.Now()
		if _, err := client.Call(t.Context(), p.address, "setheartbeatTime", text("ghost1:1")); err != nil {
			t.Error(err)
		}
		longest = max(longest, time.Since(began))
	}
	all.Wait()
	t.Logf("a heartbeat waited for %v at most", longest)
	p.holds(t, bound)
}

// TestSharedMatrix makes many simultaneous requests for the largest matrix that is sent.
func TestSharedMatrix(t *testing.T) {
	p := start(t, "", "monitor")
	client := xmlrpctest.NewClient(t, xmlrpc.DefaultClientOptions())
	for i := range 700 {
		if _, err := client.Call(t.Context(), p.address, "setMapping", text(fmt.Sprintf("ghost%d:1", i))); err != nil {
			t.Fatal(err)
		}
	}
	call := xmlrpc.AppendCall(nil, "getSuspectMatrix")
	var all sync.WaitGroup
	for range 12 {
		all.Go(func() {
			status, answer := p.post(t, call)
			if cells := strings.Count(answer, "<int>0</int>"); status != 503 && (status != 200 || cells != 700*700) {
				t.Errorf("%d, %d cells", status, cells)
			}
		})
	}
	all.Wait()
	p.holds(t, bound)
}

// TestHugeMethod sends a method name of 16 MB that consists of ">". The refusal may have at most 4 KiB.
func TestHugeMethod(t *testing.T) {
	p := start(t, "", "provider", "--version", "rr")
	call := []byte("<methodCall><methodName>" + strings.Repeat(">", 16<<20-200) + "</methodName></methodCall>")
	for range 10 {
		if status, answer := p.post(t, call); status == 200 || len(answer) > 4<<10 {
			t.Errorf("%d and %d bytes of answer", status, len(answer))
		}
	}
	p.holds(t, bound)
}

// TestSlowBodies sends 40 bodies of 15 MB without their last byte. The process must stay within its
// memory bound, and answer another call within 5 s.
func TestSlowBodies(t *testing.T) {
	p := node(t, "")
	body := xmlrpc.AppendCall(nil, "acceptSyn", text(strings.Repeat("x", 15<<20)), text("a:1"))
	head := fmt.Sprintf("POST /RPC2 HTTP/1.1\r\nHost: a\r\nContent-Type: text/xml\r\nContent-Length: %d\r\n\r\n", len(body))
	var all sync.WaitGroup
	var open sync.Map
	for i := range 40 {
		all.Go(func() {
			c, err := net.Dial("tcp", p.address)
			if err != nil {
				t.Error(err)
				return
			}
			open.Store(i, c)
			_ = c.SetWriteDeadline(time.Now().Add(3 * time.Second))
			_, _ = io.Copy(c, io.MultiReader(strings.NewReader(head), bytes.NewReader(body[:len(body)-1]))) // most are refused by the server
		})
	}
	all.Wait()
	began := time.Now()
	p.holds(t, bound)
	if took := time.Since(began); took > 5*time.Second {
		t.Errorf("a call among slow ones took %v", took)
	}
	open.Range(func(_, c any) bool { return c.(net.Conn).Close() == nil })
}

// TestSlowHeaders opens more connections than the process has descriptors, and sends incomplete
// headers. The process must answer another call within 8 s.
func TestSlowHeaders(t *testing.T) {
	p := node(t, "ulimit -n 256;")
	for range 400 {
		c, err := net.Dial("tcp", p.address)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if _, err := io.WriteString(c, "POST /RPC2 HTTP/1.1\r\nHost: a\r\nX: "); err != nil {
			t.Logf("closed already: %v", err)
		}
	}
	began := time.Now()
	p.holds(t, bound)
	if took := time.Since(began); took > 8*time.Second { // a server waits 10 s for a header
		t.Errorf("a call took %v", took)
	}
}

// TestOutOfDescriptors calls a process that may open only 64 files, from 200 callers that keep
// their connections open. The process must still answer new callers and open its own files.
func TestOutOfDescriptors(t *testing.T) {
	call := xmlrpc.AppendCall(nil, "no.such.method")
	request := "POST /RPC2 HTTP/1.1\r\nHost: a\r\nContent-Type: text/xml\r\n" +
		fmt.Sprintf("Content-Length: %d\r\n\r\n%s", len(call), call)
	for name, p := range map[string]process{
		"monitor":  start(t, "ulimit -n 64;", "monitor", "--results", filepath.Join(t.TempDir(), "results.txt")),
		"provider": start(t, "ulimit -n 64;", "provider", "--version", "rr"),
		"node":     node(t, "ulimit -n 64;"),
	} {
		for range 200 {
			c, err := net.Dial("tcp", p.address)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			if _, err := io.WriteString(c, request); err != nil {
				t.Logf("%s: closed already: %v", name, err)
			}
		}
		began := time.Now()
		p.holds(t, bound)
		took := time.Since(began)
		t.Logf("%s: a call took %v", name, took)
		if took > 8*time.Second {
			t.Errorf("%s: that is too long", name)
		}
		open, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.pid))
		if err != nil {
			t.Fatal(err)
		}
		if len(open) > 56 {
			t.Errorf("%s: %d of 64 files are open: too few are left for its own", name, len(open))
		}
	}
}

// TestWebPages checks that pages in a browser cannot call the processes.
func TestWebPages(t *testing.T) {
	p := start(t, "", "monitor")
	call := xmlrpc.AppendCall(nil, "setMapping", text("ghost:1"))
	for _, headers := range [][]string{
		{"Content-Type", "text/plain", "Origin", "http://elsewhere.example"},
		{"Content-Type", "text/plain"},
		{"Content-Type", "application/x-www-form-urlencoded"},
		{"Origin", "http://elsewhere.example"},
	} {
		if status, answer := p.post(t, call, headers...); status != 403 && status != 415 {
			t.Errorf("%v: %d %s", headers, status, answer)
		}
	}
	if v, err := p.ask(t, "getMapping"); err != nil || len(v.Members) != 0 {
		t.Errorf("%v, and it knows %d nodes", err, len(v.Members))
	}
}

// TestBombsAsAnswers starts a seed whose answers are small but decompress to a huge size. The node
// must stay within its memory bound.
func TestBombsAsAnswers(t *testing.T) {
	bomb := packed(t, xmlrpc.AppendAnswer(nil, text(strings.Repeat("a", 60<<20))))
	calls := make(chan struct{}, 1000)
	l := xmlrpctest.Listen(t)
	server := &http.Server{ReadHeaderTimeout: patience, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/xml")
		w.Header().Set("Content-Encoding", "gzip")
		_, _ = w.Write(bomb)
		calls <- struct{}{}
	})}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(l) }()
	defer func() { _, _ = server.Close(), <-ended }()
	at := l.Addr().String()
	_, port, _ := net.SplitHostPort(at)
	p := start(t, "", "gossipnode", "--monitor", at, "--provider", at, "--seed-host", "127.0.0.1", "--seed-port", port,
		"--heartbeat", "100ms", "--gossip", "300ms", "--fail", "1s")
	for range 6 {
		select {
		case <-calls:
		case <-time.After(patience):
			t.Fatal("the node does not call")
		}
	}
	p.holds(t, bound)
}

// TestOddFiles uses a pipe as results file or config file. The process must refuse it with exit
// code 2, and not hang.
func TestOddFiles(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	dir, err := build()
	if err != nil {
		t.Fatal(err)
	}
	pipe := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"monitor", "--results", pipe},
		{"monitor", "--results", "/dev/zero"},
		{"monitor", "--config", pipe},
		{"gossipnode", "--config", pipe},
		{"provider", "--config", "/dev/zero"},
	} {
		out, err := confined(t, filepath.Join(dir, args[0]), args[1:]...).CombinedOutput()
		if exit := new(exec.ExitError); !errors.As(err, &exit) || exit.ExitCode() != 2 || !strings.Contains(string(out), "want a regular file") {
			t.Errorf("%v: %v, %s", args, err, out)
		}
	}
}

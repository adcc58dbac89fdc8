package guards

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	node "gossiprpc/gossipnode/program"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
	monitor "gossiprpc/monitor/program"
	provider "gossiprpc/provider/program"
)

// patience is how long a condition may take on a slow machine.
const patience = time.Minute

// Callers use these addresses. All servers listen on the first.
const local, second, third = "127.0.0.1", "127.0.0.2", "127.0.0.3"

// Lists of programs, for [each].
const (
	withRPC = "node monitor provider"
	withWeb = "monitor dashboard"
	all     = "node monitor provider dashboard"
)

func TestMain(m *testing.M) {
	switch args := os.Args[1:]; os.Getenv("TEST_PROGRAM") {
	case "node":
		os.Exit(node.Main(args))
	case "monitor", "dashboard":
		os.Exit(monitor.Main(args))
	case "provider":
		os.Exit(provider.Main(args))
	}
	m.Run()
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func contains(t *testing.T, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Fatalf("%s: %.600q, want %q", what, got, want)
	}
}

// process is one of the programs. The address of a port that it lacks is empty.
type process struct {
	*exec.Cmd
	program           string
	rpc, metrics, web string
	stub              string // a server that stands in for all other processes, and answers 404
	output            needs.Buffer
}

// each runs a subtest for each of the programs, with a process that has not started.
func each(t *testing.T, programs string, test func(*testing.T, *process)) {
	t.Helper()
	needs.Seconds(t)
	needs.Processes(t)
	for program := range strings.FieldsSeq(programs) {
		t.Run(program, func(t *testing.T) { test(t, newProcess(t, program)) })
	}
}

func serve(t *testing.T, h http.HandlerFunc) (address string) {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func newProcess(t *testing.T, program string) *process {
	t.Helper()
	p := &process{program: program, stub: serve(t, http.NotFound)}
	port := func(address string) string { return strings.TrimPrefix(address, local+":") }
	var flags string
	if program != "dashboard" {
		p.rpc, p.metrics = needs.Address(t), needs.Address(t)
		flags = fmt.Sprintf("--bind %s --advertise %[1]s --port %s --metrics %s", local, port(p.rpc), p.metrics)
	}
	switch program {
	case "node":
		flags += fmt.Sprintf(" --profile lan --monitor %s --provider %[1]s --seed-host %s --seed-port %s",
			p.stub, local, port(p.stub))
	case "monitor":
		p.web = needs.Address(t)
		flags += " --web " + p.web + " --provider " + p.stub
	case "dashboard":
		p.web = needs.Address(t)
		flags = "dashboard --listen " + p.web + " --monitor " + p.stub
	}
	self, err := os.Executable()
	check(t, err)
	p.Cmd = exec.CommandContext(t.Context(), self, strings.Fields(flags)...)
	p.Dir, p.Env, p.Stdout, p.Stderr = t.TempDir(), []string{"TEST_PROGRAM=" + program}, &p.output, &p.output
	return p
}

// start runs the process until the test ends, and waits until its ports are open.
func (p *process) start(t *testing.T, flags ...string) {
	t.Helper()
	p.Args = append(p.Args, flags...)
	check(t, p.Start())
	t.Cleanup(func() { _ = p.Wait() }) // the end of the test has killed it
	if p.rpc == "" {
		await(t, &p.output, "web UI on ")
	} else {
		await(t, &p.output, "listening on ")
	}
}

func await(t *testing.T, output *needs.Buffer, want string) {
	t.Helper()
	for tick, late := time.Tick(5*time.Millisecond), time.After(patience); !strings.Contains(output.String(), want); {
		select {
		case <-tick:
		case <-late:
			t.Fatalf("no %q after %v in:\n%.3000s", want, patience, output)
		}
	}
}

func dial(t *testing.T, from, to string) net.Conn {
	t.Helper()
	if from != local {
		needs.Loopbacks(t)
	}
	c, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}).Dial("tcp", to)
	check(t, err)
	t.Cleanup(func() { _ = c.Close() })
	check(t, c.SetDeadline(time.Now().Add(patience)))
	return c
}

const noAnswer = "no answer: "

// exchange sends a request. It returns the status, header and body of the answer, or noAnswer and the error.
func exchange(c net.Conn, request string) string {
	go func() { _, _ = io.WriteString(c, request) }() // a server may answer before it has read everything
	answer, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		return noAnswer + err.Error()
	}
	body, err := io.ReadAll(answer.Body)
	return fmt.Sprintln(answer.Status, answer.Header, string(body), err)
}

func request(line, host string, headers ...string) string {
	return strings.Join(append([]string{line + " HTTP/1.1", "Host: " + host}, headers...), "\r\n") + "\r\n\r\n"
}

func get(path string, headers ...string) string { return request("GET "+path, local, headers...) }

// callHeader returns the HTTP header of a call whose body has that length.
func callHeader(length int, headers ...string) string {
	return request("POST /RPC2", local,
		append(headers, "Content-Type: text/xml", fmt.Sprint("Content-Length: ", length))...)
}

func call(method string, args ...xmlrpc.Value) string {
	body := xmlrpc.AppendCall(nil, method, args...)
	return callHeader(len(body)) + string(body)
}

// callOfANode returns a call in the stub's name, and a text that the answer has if the call reaches the state machine.
func (p *process) callOfANode() (request, accepted string) {
	if p.program == "node" {
		return call("receiveGossip", xmlrpc.StructValue(), xmlrpc.StringValue(p.stub)), "waiting for the provider"
	}
	return call("setMapping", xmlrpc.StringValue(p.stub)), "<params>"
}

// probe returns a call of an unknown method. Its answer contains admitted if it has passed all guards.
func probe(headers ...string) string {
	body := xmlrpc.AppendCall(nil, "probe")
	return callHeader(len(body), headers...) + string(body)
}

const admitted = "is not supported"

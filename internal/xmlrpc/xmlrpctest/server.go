package xmlrpctest

import (
	"bufio"
	_ "embed" // the Python script
	"encoding/json"
	"net"
	"strings"
	"testing"
)

// StartServer starts a Python SimpleXMLRPCServer for the test tb and returns its host:port. The
// kinds are listed in server.py.
func StartServer(tb testing.TB, kind string) string {
	tb.Helper()
	_, out := python(tb, serverScript, kind)
	return listening(tb, out)
}

// listening returns the host:port of a server that prints its port.
func listening(tb testing.TB, out *bufio.Reader) string {
	tb.Helper()
	port, err := out.ReadString('\n')
	if err != nil {
		tb.Fatal("read the server's port: ", err)
	}
	return net.JoinHostPort("127.0.0.1", strings.TrimSpace(port))
}

//go:embed suite.py
var suiteScript string

// ServerSuite runs the cases of SimpleServerTestCase, from Python's Lib/test/test_xmlrpc.py,
// against the server at hostport. It returns the error text of each case, or "" if the case passed.
// If Python's tests are not installed (Debian package libpython3.11-testsuite), the test tb is
// skipped, or fails if CI is set.
func ServerSuite(tb testing.TB, hostport string) map[string]string {
	tb.Helper()
	host, port, err := net.SplitHostPort(hostport)
	if err != nil {
		tb.Fatal(err)
	}
	_, out := python(tb, suiteScript, host, port)
	var answer struct {
		Missing string            `json:"missing"`
		Cases   map[string]string `json:"cases"`
	}
	if err := json.NewDecoder(out).Decode(&answer); err != nil {
		tb.Fatal("python3's test suite: ", err)
	}
	if answer.Missing != "" {
		tb.Skip("needs Python's test suite: ", answer.Missing)
	}
	return answer.Cases
}

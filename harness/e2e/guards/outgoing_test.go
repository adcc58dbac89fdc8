package guards

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/conns"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
)

// client is one of the clients in a program. Its flags make it call the address that follows them.
type client struct{ program, flags string }

var clients = []client{
	{"node", "--provider"},
	{"node", "--protocol swim --seeds"},
	{"monitor", "--provider"},
	{"dashboard", "--monitor"},
}

func (c client) start(t *testing.T, p *process, server string, flags ...string) {
	t.Helper()
	if c.program == "monitor" { // it calls only when a test case begins
		p.Stdin = strings.NewReader("1\n")
	}
	p.start(t, append(flags, strings.Fields(c.flags+" "+server)...)...)
	if c.program == "dashboard" { // it calls only for a viewer
		exchange(dial(t, local, p.web), get("/status"))
	}
}

func TestCallsHaveSourceAndCluster(t *testing.T) {
	needs.Loopbacks(t)
	for _, c := range clients {
		each(t, c.program, func(t *testing.T, p *process) {
			var seen needs.Buffer
			c.start(t, p, serve(t, func(_ http.ResponseWriter, r *http.Request) {
				fmt.Fprintln(&seen, conns.Address(r.RemoteAddr), r.Header.Get("X-Gossip-Cluster"))
			}), "--call-from", second, "--cluster", "red")
			await(t, &seen, "\n")
			contains(t, c.flags, seen.String(), second+" red\n")
		})
	}
}

func TestCallsOfferOnlyTLS13(t *testing.T) {
	for _, c := range clients[:3] { // a dashboard would need a viewer with the pass
		each(t, c.program, func(t *testing.T, p *process) {
			var seen needs.Buffer
			s := httptest.NewUnstartedServer(http.NotFoundHandler())
			s.Config.ErrorLog = log.New(io.Discard, "", 0)
			s.TLS = &tls.Config{GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
				fmt.Fprintln(&seen, hello.SupportedVersions)
				return nil, errors.New("the test needs only the hello")
			}}
			s.StartTLS()
			t.Cleanup(s.Close)
			p.Env = append(p.Env, "GOSSIP_KEY="+admission.NewKey())
			c.start(t, p, s.Listener.Addr().String())
			await(t, &seen, "\n")
			contains(t, c.flags, seen.String(), fmt.Sprint([]uint16{tls.VersionTLS13}))
		})
	}
}

func TestMaxBodyOfAnswers(t *testing.T) {
	for _, c := range clients[:3] { // the dashboard lacks the flag
		each(t, c.program, func(t *testing.T, p *process) {
			c.start(t, p, serve(t, func(w http.ResponseWriter, _ *http.Request) {
				_, _ = w.Write(xmlrpc.AppendFault(nil, &xmlrpc.Fault{Code: 1, Text: strings.Repeat("answer over ", 100)}))
			}), "--max-body", "1000", "--log-level", "debug")
			await(t, &p.output, "answer over ") // the refusal, or else the text of the fault
			contains(t, c.flags, p.output.String(), "answer over 1000 bytes")
		})
	}
}

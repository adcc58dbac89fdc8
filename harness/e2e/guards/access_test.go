package guards

import (
	"crypto/tls"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/authority"
	"gossiprpc/internal/xmlrpc"
)

func newGate(t *testing.T, s admission.Settings) *admission.Gate {
	t.Helper()
	gate, err := admission.New(s, slog.New(slog.DiscardHandler))
	check(t, err)
	return gate
}

func TestBind(t *testing.T) {
	each(t, withRPC, func(t *testing.T, p *process) {
		p.start(t)
		contains(t, "output", p.output.String(), "listening on "+p.rpc)
	})
}

func TestAllow(t *testing.T) {
	for _, key := range []string{"", admission.NewKey()} {
		each(t, all, func(t *testing.T, p *process) {
			p.Env = append(p.Env, "GOSSIP_KEY="+key)
			p.start(t, "--allow", second)
			for name, port := range map[string]string{"RPC": p.rpc, "metrics": p.metrics, "web UI": p.web} {
				if port == "" {
					continue
				}
				contains(t, name, exchange(dial(t, local, port), get("/")), noAnswer)
				if got := exchange(dial(t, second, port), get("/")); strings.HasPrefix(got, noAnswer) {
					t.Errorf("%s, from an allowed address: %s", name, got)
				}
			}
		})
	}
}

func TestCluster(t *testing.T) {
	each(t, withRPC, func(t *testing.T, p *process) {
		p.start(t, "--cluster", "red")
		for request, want := range map[string]string{
			probe("X-Gossip-Cluster: red"): admitted, probe("X-Gossip-Cluster: blue"): "refused", probe(): "refused",
		} {
			contains(t, request, exchange(dial(t, local, p.rpc), request), want)
		}
	})
}

func TestVerifySender(t *testing.T) {
	each(t, withRPC, func(t *testing.T, p *process) {
		p.start(t, "--verify-sender")
		claim, accepted := p.callOfANode()
		contains(t, "from another address", exchange(dial(t, second, p.rpc), claim), "refused: speaks for "+p.stub)
		contains(t, "from its own address", exchange(dial(t, local, p.rpc), claim), accepted)
	})
}

// handshake reports how a TLS server treats a caller that has no certificate.
func handshake(t *testing.T, port string, version uint16, request string) string {
	return exchange(tls.Client(dial(t, local, port), &tls.Config{InsecureSkipVerify: true, MaxVersion: version}), request)
}

func TestMutualTLS(t *testing.T) {
	dir, key := t.TempDir(), admission.NewKey()
	file, pem := filepath.Join(dir, "key"), authority.Flags(dir, "host")
	check(t, os.WriteFile(file, []byte(key), 0o600))
	ca, err := authority.Open(dir)
	check(t, err)
	check(t, ca.Issue("host", local))
	for _, c := range []struct {
		variable string
		flags    []string
		holder   admission.Settings
	}{
		{key, nil, admission.Settings{Secret: key}},
		{admission.NewKey(), []string{"--key-file", file}, admission.Settings{Secret: key}},
		{"", pem, admission.Settings{Cert: pem[1], Key: pem[3], CA: pem[5]}},
	} {
		gate := newGate(t, c.holder)
		each(t, withRPC, func(t *testing.T, p *process) {
			p.Env = append(p.Env, "GOSSIP_KEY="+c.variable)
			p.start(t, c.flags...)
			holder, err := gate.Client(xmlrpc.ClientOptions{}).Secure(t.Context(), dial(t, local, p.rpc), local)
			check(t, err)
			contains(t, "a member", exchange(holder, probe()), admitted)
			contains(t, "plain HTTP", exchange(dial(t, local, p.rpc), probe()), "uses plain HTTP")
			contains(t, "TLS 1.2", handshake(t, p.rpc, tls.VersionTLS12, ""), "protocol version not supported")
			contains(t, "no certificate", handshake(t, p.rpc, tls.VersionTLS13, ""), "certificate required")
			contains(t, "metrics", exchange(dial(t, local, p.metrics), get("/metrics")), "\ngossip_locked 1\n")
			await(t, &p.output, gate.Lock().String())
		})
	}
}

func TestTLSPlain(t *testing.T) {
	each(t, withRPC, func(t *testing.T, p *process) {
		p.Env = append(p.Env, "GOSSIP_KEY="+admission.NewKey())
		p.start(t, "--tls-plain", second)
		contains(t, "a listed host", exchange(dial(t, second, p.rpc), probe()), admitted)
		contains(t, "another host", exchange(dial(t, local, p.rpc), probe()), "no host in --tls-plain")
	})
}

func TestKeyOnTheCommandLine(t *testing.T) {
	each(t, all, func(t *testing.T, p *process) {
		key := admission.NewKey()
		p.Args = append(p.Args, key)
		if err := p.Run(); err == nil || strings.Contains(p.output.String(), key) {
			t.Errorf("%v, %q: want an error without the key", err, &p.output)
		}
		contains(t, "output", p.output.String(), "can read a key on the command line")
	})
}

func TestWebUIWithAKey(t *testing.T) {
	each(t, withWeb, func(t *testing.T, p *process) {
		file := filepath.Join(p.Dir, "key")
		newKey := func() (line string) {
			key := admission.NewKey()
			check(t, os.WriteFile(file, []byte(key), 0o600))
			return newGate(t, admission.Settings{Secret: key}).Lock().String()
		}
		newKey()
		p.start(t, "--key-file", file)
		contains(t, "TLS 1.2", handshake(t, p.web, tls.VersionTLS12, get("/")), "protocol version not supported")
		open := tls.Client(dial(t, local, p.web), &tls.Config{InsecureSkipVerify: true})
		contains(t, "without the pass", exchange(open, get("/")), "401 Unauthorized")
		await(t, &p.output, newKey())
		contains(t, "a connection of the old key", exchange(open, get("/")), noAnswer)
	})
}

func TestOtherWebSites(t *testing.T) {
	const origin = "Origin: http://other.example"
	each(t, withRPC, func(t *testing.T, p *process) {
		p.start(t)
		contains(t, "a call", exchange(dial(t, local, p.rpc), probe(origin)), "403 Forbidden")
	})
	each(t, withWeb, func(t *testing.T, p *process) {
		p.start(t)
		contains(t, "a query", exchange(dial(t, local, p.web), get("/", origin)), "403 Forbidden")
		for _, want := range []string{"200 OK", "frame-ancestors 'none'", "X-Frame-Options:[DENY]"} {
			contains(t, "the web UI", exchange(dial(t, local, p.web), get("/")), want)
		}
	})
}

func TestWebHost(t *testing.T) {
	machine, err := os.Hostname()
	check(t, err)
	each(t, withWeb, func(t *testing.T, p *process) {
		hosts := map[string]string{"listed.example": "200 OK", machine: "200 OK", "other.example": "421 Misdirected"}
		if p.program == "monitor" {
			p.Args, hosts["own.example"] = append(p.Args, "--advertise", "own.example"), "200 OK"
		}
		p.start(t, "--web-host", "listed.example")
		for host, want := range hosts {
			contains(t, host, exchange(dial(t, local, p.web), request("GET /", host)), want)
		}
	})
}

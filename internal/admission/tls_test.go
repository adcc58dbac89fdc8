package admission

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"
	"time"

	"gossiprpc/internal/authority"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// lab is a folder with a CA and certificates that it issued.
type lab struct {
	*authority.Authority
	dir string
}

func newLab(t *testing.T, certificates ...[]string) lab {
	t.Helper()
	l := lab{dir: t.TempDir()}
	var err error
	if l.Authority, err = authority.Open(l.dir); err != nil {
		t.Fatal(err)
	}
	for _, names := range certificates {
		if err := l.Issue(names[0], names[1:]...); err != nil {
			t.Fatal(err)
		}
	}
	return l
}

func (l lab) settings(file, host string) Settings {
	at := func(name string) string { return filepath.Join(l.dir, name) }
	return Settings{Host: host, Cert: at(file + ".pem"), Key: at(file + "-key.pem"), CA: at(authority.CAFile)}
}

func gateOf(t *testing.T, s Settings) *Gate {
	t.Helper()
	g, err := New(s, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return g
}

// client returns a client with the settings of g that calls from the loopback address from.
func client(t *testing.T, g *Gate, from string) *xmlrpc.Client {
	t.Helper()
	options := xmlrpc.DefaultClientOptions()
	d := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	// Every host name leads to this machine.
	options.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
		_, port, err := net.SplitHostPort(addr)
		if err != nil {
			return nil, err
		}
		return d.DialContext(ctx, network, net.JoinHostPort("127.0.0.1", port))
	}
	return xmlrpctest.NewClient(t, g.Client(options))
}

// named returns the address of s with host in place of its IP address.
func named(s served, host string) gossip.Address {
	_, port, _ := strings.Cut(string(s.server[0]), ":")
	return gossip.Address(host + ":" + port)
}

func TestCertificatesSayWhoSpeaks(t *testing.T) {
	l := newLab(t, []string{"monitor", "monitor-node"}, []string{"node1", "node1", "10.0.0.1"}, []string{"node2", "node2"})
	s := serve(t, gateOf(t, l.settings("monitor", "monitor-node")))
	to := named(s, "monitor-node")
	node1 := client(t, gateOf(t, l.settings("node1", "node1")), "127.0.0.1")
	node2 := client(t, gateOf(t, l.settings("node2", "node2")), "127.0.0.1")
	for _, node := range []gossip.Address{"node1:5000", "10.0.0.1:5000"} {
		for name, r := range claims(node) {
			if name == "join" {
				continue // only the provider's server takes joins
			}
			if _, err := wire.Do(t.Context(), node2, to, r); err == nil || !strings.Contains(err.Error(), "speaks for "+string(node)+", but x509: ") {
				t.Errorf("%s for %s by node2: %v", name, node, err)
			}
			if _, err := wire.Do(t.Context(), node1, to, r); err != nil {
				t.Errorf("%s by %s itself: %v", name, node, err)
			}
		}
	}
	if _, err := wire.Do(t.Context(), node1, named(s, "node2"), machine.Heartbeat{Node: "node1:5000"}); err == nil ||
		!strings.Contains(err.Error(), "valid for monitor-node, not node2") {
		t.Errorf("a server that is not the one called: %v", err)
	}
}

func TestWhoHasNoGoodCertificateIsRefused(t *testing.T) {
	l := newLab(t, []string{"monitor", "monitor-node"}, []string{"node1", "node1"})
	s := serve(t, gateOf(t, l.settings("monitor", "monitor-node")))
	to := named(s, "monitor-node")
	stranger := newLab(t, []string{"node1", "node1"})
	trusting := stranger.settings("node1", "node1")
	foreign := gateOf(t, trusting)
	// foreign trusts the right CA, but has a certificate from another one.
	right, err := certificateFiles{
		l.settings("node1", "node1").Cert, l.settings("node1", "node1").Key,
		l.settings("node1", "node1").CA,
	}.
		load("node1", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	foreign.keys.current.roots = right.roots
	for name, c := range map[string]struct {
		gate *Gate
		want string
	}{
		// The client's handshake ends before the server refuses the certificate. The client's first
		// write may fail before it has read the reason.
		"another authority's certificate": {foreign, "remote error: tls:|broken pipe|connection reset"},
		"another authority":               {gateOf(t, trusting), "certificate signed by unknown authority"},
		"plain HTTP":                      {nil, "400 Bad Request"},
	} {
		_, err := wire.Do(t.Context(), client(t, c.gate, "127.0.0.1"), to, machine.Heartbeat{Node: "node1:5000"})
		if err == nil || !regexp.MustCompile(c.want).MatchString(err.Error()) {
			t.Errorf("%s: error %v, want %q", name, err, c.want)
		}
	}
	if s.calls.Load() != 0 {
		t.Error("a call has reached the machine")
	}
	if lines := s.lines(); len(lines) != 1 || !strings.HasPrefix(lines[0], "caller=127.0.0.1 ") {
		t.Errorf("logged %q, want one line about the caller", lines)
	}
}

// Hosts in --tls-plain are called over plain HTTP and may call over it, each from its own address
// and in its own name. All other callers need TLS.
func TestOriginalsSpeakPlain(t *testing.T) {
	needs.Loopbacks(t)
	l := newLab(t, []string{"node1", "node1"})
	settings := l.settings("node1", "node1")
	settings.Plain = "OLD1,old2" // host names ignore letter case
	gate := gateOf(t, settings)
	z := &zone{hosts: map[string]string{"old1": "127.0.0.2", "old2": "127.0.0.3", "node1": "127.0.0.1"}}
	gate.names = z.gate().names
	s := serve(t, gate)
	for _, c := range []struct {
		from string
		node gossip.Address
		want string
	}{
		{"127.0.0.2", "old1:5000", ""},
		{"127.0.0.2", "old2:5000", "old2 does not resolve to 127.0.0.2"},
		{"127.0.0.2", "node1:5000", "node1 is not in --tls-plain"},
		{"127.0.0.4", "old1:5000", "its address belongs to no host in --tls-plain"},
	} {
		_, err := wire.Do(t.Context(), client(t, nil, c.from), s.server[0], machine.Heartbeat{Node: c.node})
		if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s from %s: error %v, want %q", c.node, c.from, err, c.want)
		}
	}
	old := serve(t, gateOf(t, Settings{}))
	if _, err := wire.Do(t.Context(), client(t, gate, "127.0.0.1"), named(old, "old1"), machine.Heartbeat{Node: "node1:5000"}); err != nil {
		t.Errorf("a call to an original: %v", err)
	}
	if _, err := wire.Do(t.Context(), client(t, gate, "127.0.0.1"), named(s, "node1"), machine.Heartbeat{Node: "node1:5000"}); err != nil {
		t.Errorf("TLS on the same port: %v", err)
	}
}

// The next connection uses a renewed certificate, and ignores a broken one.
func TestCertificatesAreReadAnew(t *testing.T) {
	l := newLab(t, []string{"monitor", "monitor-node"}, []string{"node1", "node1"})
	settings := l.settings("monitor", "monitor-node")
	log, lines := logged()
	now := time.Now()
	k, err := newReloadingIdentity(certificateFiles{settings.Cert, settings.Key, settings.CA}, "monitor-node", log,
		func() time.Time { return now })
	if err != nil {
		t.Fatal(err)
	}
	first := k.get()
	change := func(what string, change func() error) {
		t.Helper()
		if err := change(); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		now = now.Add(lookEvery)
	}
	change("renew", func() error { return l.Issue("monitor", "monitor-node") })
	second := k.get()
	if second == first || second.certificate.Leaf.Equal(first.certificate.Leaf) {
		t.Fatal("the old certificate is still in use")
	}
	for want, c := range map[string]func() error{
		"certificate is valid for node1, not monitor-node": func() error { return l.Issue("monitor", "node1") },
		"certificate has expired": func() error {
			return l.IssueFor("monitor", now.Add(-2*time.Hour), now.Add(-time.Hour), "monitor-node")
		},
		"failed to find any PEM data": func() error { return os.WriteFile(settings.Cert, []byte("broken"), 0o600) },
		syscall.ENOENT.Error():        func() error { return os.Remove(settings.Cert) },
	} {
		change(want, func() error { return l.Issue("monitor", "monitor-node") })
		good := k.get()
		before := len(lines())
		change(want, c)
		for range 3 {
			if k.get() != good {
				t.Errorf("%s: the old certificate is not in use", want)
			}
			now = now.Add(lookEvery)
		}
		if said := lines()[before:]; len(said) != 1 || !strings.Contains(said[0], want) {
			t.Errorf("said %q, want one line with %q", said, want)
		}
	}
}

// A connection may outlive its certificate. Its calls are then refused, and the caller opens a new
// connection.
func TestAnOldConnectionEndsWithItsCertificate(t *testing.T) {
	l := newLab(t, []string{"monitor", "monitor-node"})
	if err := l.IssueFor("node1", time.Now().Add(-time.Hour), time.Now().Add(time.Hour), "node1"); err != nil {
		t.Fatal(err)
	}
	gate := gateOf(t, l.settings("monitor", "monitor-node"))
	later := make(chan time.Duration, 1)
	later <- 0
	gate.keys.now = func() time.Time {
		d := <-later
		later <- d
		return time.Now().Add(d)
	}
	s := serve(t, gate)
	caller := gateOf(t, l.settings("node1", "node1"))
	c := client(t, caller, "127.0.0.1")
	beat := func() error {
		_, err := wire.Do(t.Context(), c, named(s, "monitor-node"), machine.Heartbeat{Node: "node1:5000"})
		return err
	}
	if err := beat(); err != nil {
		t.Fatal(err)
	}
	if err := l.Issue("node1", "node1"); err != nil {
		t.Fatal(err)
	}
	caller.keys.now = func() time.Time { return time.Now().Add(lookEvery) }
	<-later
	later <- 2 * time.Hour
	if err := beat(); err == nil || !strings.Contains(err.Error(), "its certificate has expired at ") {
		t.Errorf("with a certificate that has expired: %v", err)
	}
	if err := beat(); err != nil {
		t.Errorf("with the renewed certificate: %v", err)
	}
}

func TestBadCertificates(t *testing.T) {
	l := newLab(t, []string{"node1", "node1"}, []string{"node2", "node2"})
	stranger := newLab(t, []string{"node1", "node1"})
	now := time.Now()
	for name, span := range map[string][2]time.Duration{"old": {-2 * time.Hour, -time.Hour}, "early": {time.Hour, 2 * time.Hour}} {
		if err := l.IssueFor(name, now.Add(span[0]), now.Add(span[1]), "node1"); err != nil {
			t.Fatal(err)
		}
	}
	good := l.settings("node1", "node1")
	with := func(change func(*Settings)) Settings {
		s := good
		change(&s)
		return s
	}
	for want, s := range map[string]Settings{
		"--tls-cert, --tls-key and --tls-ca belong together": with(func(s *Settings) { s.Key = "" }),
		"--tls-plain without --tls-cert":                     {Plain: "old1"},
		`--tls-plain: bad address: name "two words"`:         with(func(s *Settings) { s.Plain = "old1,two words" }),
		"certificate is valid for node2, not node1":          l.settings("node2", "node1"),
		"is after ":                             l.settings("old", "node1"),
		"is before ":                            l.settings("early", "node1"),
		"private key does not match public key": with(func(s *Settings) { s.Key = l.settings("node2", "").Key }),
		"signed by unknown authority":           with(func(s *Settings) { s.CA = stranger.settings("", "").CA }),
		"holds no certificate in PEM":           with(func(s *Settings) { s.CA = s.Key }),
		"--tls-ca: open":                        with(func(s *Settings) { s.CA += ".not-there" }),
		"want a regular file":                   with(func(s *Settings) { s.Cert = l.dir }),
	} {
		if _, err := New(s, slog.New(slog.DiscardHandler)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}

// Editors on Windows save certificates with a byte-order mark.
func TestCertificatesWithAByteOrderMark(t *testing.T) {
	l := newLab(t, []string{"node1", "node1"})
	s := l.settings("node1", "node1")
	for _, file := range []string{s.Cert, s.Key, s.CA} {
		text := testfile.Read(t, file)
		testfile.Write(t, file, append([]byte("\ufeff"), text...))
	}
	if _, err := New(s, slog.New(slog.DiscardHandler)); err != nil {
		t.Error(err)
	}
}

// Callers that connect and send nothing, or only part of a handshake, do not delay others.
func TestSilentCallersHoldUpNobody(t *testing.T) {
	l := newLab(t, []string{"monitor", "monitor-node"}, []string{"node1", "node1"})
	s := serve(t, gateOf(t, l.settings("monitor", "monitor-node")))
	for _, begin := range [][]byte{nil, {handshakeRecord}, {handshakeRecord, 3, 1, 0x40, 0}} {
		c, err := net.Dial("tcp", string(s.server[0]))
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if _, err := c.Write(begin); err != nil {
			t.Fatal(err)
		}
	}
	node1 := client(t, gateOf(t, l.settings("node1", "node1")), "127.0.0.1")
	if _, err := wire.Do(t.Context(), node1, named(s, "monitor-node"), machine.Heartbeat{Node: "node1:5000"}); err != nil {
		t.Error(err)
	}
	garbage, err := net.Dial("tcp", string(s.server[0]))
	if err != nil {
		t.Fatal(err)
	}
	defer garbage.Close()
	if _, err := garbage.Write(append([]byte{handshakeRecord}, bytes.Repeat([]byte("x"), 100)...)); err != nil {
		t.Fatal(err)
	}
	if err := garbage.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.Copy(io.Discard, garbage); err != nil && !strings.Contains(err.Error(), "reset") {
		t.Errorf("garbage is not hung up on: %v", err)
	}
}

// A caller gives up a new connection if its call has ended, or has found another one. Nobody has refused it.
func TestCallerThatHangsUpIsNotLogged(t *testing.T) {
	log, lines := logged()
	g, err := New(Settings{Host: "node1", Secret: NewKey()}, log)
	if err != nil {
		t.Fatal(err)
	}
	for name, call := range map[string]func(net.Conn){
		"before its hello":  func(net.Conn) {},
		"within its hello":  func(c net.Conn) { _, _ = c.Write([]byte{handshakeRecord, 3, 1, 0x40, 0}) },
		"before the answer": func(c net.Conn) { _ = tls.Client(deaf{c}, &tls.Config{ServerName: "node1"}).Handshake() },
	} {
		near, far := net.Pipe()
		go func() {
			defer near.Close()
			call(near)
		}()
		if _, err := g.openCall(far, true); err == nil || lines()[0] != "" {
			t.Errorf("%s: error %v, and logged %q; want an error and no line", name, err, lines())
		}
	}
}

// A socket has more ways to end than a pipe: it is reset if the caller closes it with data unread, and this process
// closes it when it stops.
func TestBrokenConnectionIsNotLogged(t *testing.T) {
	for _, c := range []struct {
		err     error
		refusal bool
	}{
		{&net.OpError{Op: "read", Err: syscall.ECONNRESET}, false},
		{&net.OpError{Op: "write", Err: syscall.EPIPE}, false},
		{&net.OpError{Op: "read", Err: net.ErrClosed}, false},
		{net.ErrClosed, false},
		{&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}, true},
		{&net.OpError{Op: "remote error", Err: tls.AlertError(42)}, true},
	} {
		log, lines := logged()
		g, err := New(Settings{Host: "node1", Secret: NewKey()}, log)
		if err != nil {
			t.Fatal(err)
		}
		_, far := net.Pipe()
		_, err = g.openCall(peekedConn{far, iotest.ErrReader(c.err)}, true)
		if err == nil || (lines()[0] != "") != c.refusal {
			t.Errorf("%v: error %v, and logged %q; want an error, and a line: %v", c.err, err, lines(), c.refusal)
		}
	}
}

// deaf is a connection from which nothing can be read.
type deaf struct{ net.Conn }

func (deaf) Read([]byte) (int, error) { return 0, io.EOF }

func TestClustersDoNotMix(t *testing.T) {
	red, blue, open := gateOf(t, Settings{Cluster: "red"}), gateOf(t, Settings{Cluster: "blue"}), gateOf(t, Settings{})
	for _, c := range []struct {
		of, at *Gate
		want   string
	}{
		{red, red, ""},
		{open, open, ""},
		{nil, open, ""},
		{red, blue, `the call is from cluster "red", but this process belongs to cluster "blue"`},
		{red, open, `the call is from cluster "red", but this process belongs to the cluster without a name`},
		{nil, red, `the call is from the cluster without a name, but this process belongs to cluster "red"`},
	} {
		s := serve(t, c.at)
		all := claims("node1:5000")
		all["question"] = machine.Mapping{}
		for name, r := range all {
			to := s.server[0]
			switch m := r.(type) {
			case machine.Join:
				to = s.server[1]
			case machine.Mapping:
				if c.want == "" {
					continue // the test's monitor cannot answer it
				}
			case machine.Message:
				if syn, ok := m.Message.(gossip.Syn); ok {
					syn.ClusterID = c.of.ClusterID()
					m.Message, r = syn, machine.Message{From: m.From, Message: syn}
				}
			}
			_, err := wire.Do(t.Context(), client(t, c.of, "127.0.0.1"), to, r)
			if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("%s: error %v, want %q", name, err, c.want)
			}
		}
	}
	forged := machine.Message{From: "node1:5000", Message: gossip.Syn{ClusterID: blue.ClusterID()}}
	if err := red.Admit(t.Context(), forged); err == nil || !strings.Contains(err.Error(), "the SYN is from cluster number") {
		t.Errorf("a SYN of another number: %v", err)
	}
	if open.ClusterID() != 1 || red.ClusterID() < 2 || red.ClusterID() == blue.ClusterID() {
		t.Errorf("numbers %d, %d, %d", open.ClusterID(), red.ClusterID(), blue.ClusterID())
	}
	for _, name := range []string{" ", "a b", strings.Repeat("x", 65), "ré"} {
		if _, err := New(Settings{Cluster: name}, nil); err == nil || !strings.Contains(err.Error(), "--cluster \"") {
			t.Errorf("cluster %q: error %v", name, err)
		}
	}
}

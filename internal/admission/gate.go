// Package admission decides who may call a process, and in which node's name.
//
// Its input is a call and its caller, as described by the connection ([xmlrpc.Caller]). Its output
// is nil, or an error that becomes the call's fault. Without settings a cluster is open, like the
// original: every caller may speak for every node.
//
// The cluster's key is in key.go, key_derived_identity.go and keyring.go, and the page's login in login.go.
package admission

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"log/slog"
	"math"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"gossiprpc/internal/conns"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/names"
	"gossiprpc/internal/xmlrpc"
)

// Settings say who may call. The zero Settings admit every caller of the unnamed cluster.
type Settings struct {
	Host    string // name under which others call this process; empty: nobody calls it
	Verify  bool   // a claimed name must resolve to the caller's address
	Allow   string // networks that may connect, see [ParseNetworks]
	From    string // source IP address of outgoing calls; empty: the system's choice
	Cluster string // cluster whose processes may call; empty: the unnamed cluster, like the original's

	// Secret is the cluster's key (see [NewKey]), or two keys during a change: the first one signs, and
	// both are trusted. KeyFile names a file with such a text, which is read again when it changes. If
	// both are set, KeyFile is used.
	Secret, KeyFile string

	// PEM files with the process's certificate, its key and the CA certificate. Set all three, or
	// none. They are an alternative to the cluster's key.
	Cert, Key, CA string
	Plain         string // comma-separated hosts that use plain HTTP even if TLS is on
}

// Gate admits or refuses calls. It is safe for concurrent use. A nil Gate admits every call.
type Gate struct {
	settings Settings
	networks Networks
	from     netip.Addr // zero: the system's choice
	names    *names.Resolver
	refused  conns.RateWindow   // refusals by the other side's address; only the first of each minute is logged
	keys     *reloadingIdentity // nil: no TLS
	plain    []string
	log      *slog.Logger

	lastMismatch atomic.Pointer[failedCall] // see KeyMismatch
}

// New returns a gate for s. Its error names the flag that is wrong.
func New(s Settings, log *slog.Logger) (*Gate, error) {
	g := &Gate{settings: s, log: log, names: newNames(names.System, log), refused: conns.RateWindow{Span: time.Minute}}
	var err error
	if g.networks, err = ParseNetworks(s.Allow); err != nil {
		return nil, fmt.Errorf("--allow: %w", err)
	}
	if s.From != "" {
		if g.from, err = netip.ParseAddr(gossip.Unbracket(s.From)); err != nil {
			return nil, fmt.Errorf("--call-from %q: want an IP address of this machine", s.From)
		}
	}
	if err := checkCluster(s.Cluster); err != nil {
		return nil, err
	}
	if g.plain, err = s.plainHosts(); err != nil {
		return nil, err
	}
	from, err := s.source(log)
	if err != nil || from == nil {
		return g, err
	}
	g.keys, err = newReloadingIdentity(from, s.Host, log, time.Now)
	return g, err
}

// source returns where the process's certificate comes from, or nil if TLS is off.
func (s Settings) source(log *slog.Logger) (identitySource, error) {
	keys, pem := keyDerivedIdentity{s.Secret, s.KeyFile, log}, certificateFiles{s.Cert, s.Key, s.CA}
	switch {
	case ContainsKey(s.KeyFile):
		return nil, errors.New("--key-file: want the name of a file; the key itself belongs in " + KeyVariable)
	case slices.ContainsFunc([]string{s.Cert, s.Key, s.CA}, ContainsKey):
		return nil, errors.New("--tls-cert, --tls-key and --tls-ca name files; a key belongs in " + KeyVariable)
	case s.keyed() && pem != certificateFiles{}:
		return nil, fmt.Errorf("%s together with --tls-cert, --tls-key or --tls-ca: want a key or certificates",
			keys.name())
	case s.keyed():
		return keys, nil
	case s.Cert != "" && s.Key != "" && s.CA != "":
		return pem, nil
	case pem != certificateFiles{}:
		return nil, errors.New("--tls-cert, --tls-key and --tls-ca belong together: want all of them, or none")
	case s.Plain != "":
		return nil, errors.New("--tls-plain without --tls-cert or a key: all calls use plain HTTP then")
	}
	return nil, nil
}

func (s Settings) keyed() bool { return s.Secret != "" || s.KeyFile != "" }

// keyed reports whether the cluster is locked by a key.
func (g *Gate) keyed() bool { return g != nil && g.settings.keyed() }

const maxPlain = 64 // hosts

func (s Settings) plainHosts() ([]string, error) {
	if s.Plain == "" {
		return nil, nil
	}
	hosts := strings.Split(s.Plain, ",")
	if len(hosts) > maxPlain {
		return nil, fmt.Errorf("--tls-plain: %d hosts, want at most %d", len(hosts), maxPlain)
	}
	for i, h := range hosts {
		if err := gossip.CheckHost(h); err != nil {
			return nil, fmt.Errorf("--tls-plain: %w", err)
		}
		if hosts[i] = strings.ToLower(h); strings.Contains(h, ":") { // a name keeps its trailing dot for the resolver
			hosts[i] = gossip.CanonicalHost(h)
		}
	}
	return hosts, nil
}

// ClusterID returns the number of the gate's cluster in SYNs.
func (g *Gate) ClusterID() int32 {
	if g == nil {
		return gossip.ClusterID
	}
	return clusterID(g.settings.Cluster)
}

// Client returns o with the cluster name, source address and TLS settings of this process's calls.
func (g *Gate) Client(o xmlrpc.ClientOptions) xmlrpc.ClientOptions {
	if g == nil {
		return o
	}
	o.Cluster = g.settings.Cluster
	o.From = g.from
	o.Secure, o.Failed = g.secure, g.callFailed
	return o
}

// secure makes the TLS handshake on a new connection to host, unless that host is called in plain.
func (g *Gate) secure(ctx context.Context, c net.Conn, host string) (net.Conn, error) {
	if g.keys == nil || slices.Contains(g.plain, strings.ToLower(host)) {
		return c, nil
	}
	secure := g.keys.client(c, host)
	if err := secure.HandshakeContext(ctx); err != nil {
		return nil, cmp.Or(g.mismatch(err), err)
	}
	return secure, nil
}

// Server returns o with a check of the caller, before each incoming call is read.
func (g *Gate) Server(o xmlrpc.ServerOptions) xmlrpc.ServerOptions {
	if g != nil {
		o.Admit = g.enter
	}
	return o
}

// enter checks the caller of a call that has not been read yet.
func (g *Gate) enter(ctx context.Context, c xmlrpc.Caller) error { return g.say(c, g.known(ctx, c)) }

func (g *Gate) known(ctx context.Context, c xmlrpc.Caller) error {
	if c.Cluster != g.settings.Cluster {
		return fmt.Errorf("the call is from %s, but this process belongs to %s", nameOf(c.Cluster), nameOf(g.settings.Cluster))
	}
	switch {
	case g.keys == nil:
		return nil
	case c.Certificate != nil:
		// The connection may outlive the certificate.
		if g.keys.now().After(c.Certificate.NotAfter) {
			return fmt.Errorf("its certificate has expired at %s", c.Certificate.NotAfter.UTC().Format(time.RFC3339))
		}
		return nil
	}
	if g.resolves(ctx, c.Addr, g.plain...) == nil {
		return nil
	}
	return errors.New(usesPlain + ", but its address belongs to no host in --tls-plain")
}

func nameOf(cluster string) string {
	if cluster == "" {
		return "the cluster without a name"
	}
	return fmt.Sprintf("cluster %.80q", cluster)
}

// Admit returns nil if the incoming call r may reach the machine. It may wait for the resolver.
func (g *Gate) Admit(ctx context.Context, r machine.Request) error {
	if g == nil {
		return nil
	}
	caller, _ := xmlrpc.CallerOf(ctx)
	return g.say(caller, g.check(ctx, caller, r))
}

// say logs the refusal err and returns it as the call's fault.
func (g *Gate) say(c xmlrpc.Caller, err error) error {
	if err == nil {
		return nil
	}
	g.note(c.Addr, err)
	return fmt.Errorf("refused: %w", err)
}

// note logs a refusal, at most once a minute for each caller.
func (g *Gate) note(caller netip.Addr, why error) {
	if g.refused.Add(caller.String()) == 1 {
		g.log.Warn("refused", "caller", caller, "why", cmp.Or(g.mismatch(why), why))
	}
}

func (g *Gate) check(ctx context.Context, c xmlrpc.Caller, r machine.Request) error {
	if wrapped, ok := r.(machine.Misdirected); ok {
		r = wrapped.Message
	}
	if m, isMessage := r.(machine.Message); isMessage {
		if syn, isSyn := m.Message.(gossip.Syn); isSyn && syn.ClusterID != g.ClusterID() {
			return fmt.Errorf("the SYN is from cluster number %d, want %d", syn.ClusterID, g.ClusterID())
		}
	}
	// Only the sender is checked. Entries about other nodes in a digest or a state map are relayed news.
	node := r.Sender()
	if node == "" {
		return nil
	}
	if err := g.owns(ctx, c, node.Name()); err != nil {
		return fmt.Errorf("speaks for %s, but %w", node, err)
	}
	return nil
}

// owns returns nil if the caller may speak for host.
func (g *Gate) owns(ctx context.Context, c xmlrpc.Caller, host string) error {
	switch {
	case g.keyed() && c.Certificate != nil: // a holder of the key could sign any name
	case g.keys != nil && c.Certificate != nil:
		if err := c.Certificate.VerifyHostname(host); err != nil {
			return err
		}
	case g.keys != nil:
		if !slices.Contains(g.plain, strings.ToLower(host)) {
			return fmt.Errorf("%s is not in --tls-plain", host)
		}
		return g.resolves(ctx, c.Addr, host)
	}
	if g.settings.Verify {
		return g.resolves(ctx, c.Addr, host)
	}
	return nil
}

const maxCluster = 64 // characters

func checkCluster(name string) error {
	if name == "" {
		return nil
	}
	if len(name) > maxCluster || gossip.CheckName(name) != nil {
		return fmt.Errorf("--cluster %.80q: want 1 to %d letters, digits, dots, underscores and hyphens", name, maxCluster)
	}
	return nil
}

// clusterID returns the number of the cluster called name, as sent in SYNs. The unnamed cluster has
// the original's number, which no named cluster can have.
func clusterID(name string) int32 {
	if name == "" {
		return gossip.ClusterID
	}
	h := fnv.New32a()
	_, _ = h.Write([]byte(name)) // never fails
	const first = gossip.ClusterID + 1
	return int32(h.Sum32()%(math.MaxInt32-uint32(first)+1)) + first
}

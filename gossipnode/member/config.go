package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/spool"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// Config holds the settings of a member. Only Name is required.
type Config struct {
	// Name is the address at which the other members reach this one, such as "a:5000" or "[fd00::1]:5000": see
	// [net.JoinHostPort]. They list the member only once one of them has reached it. No other member may have the same
	// name. With port 0 the system chooses a free port. If Name is empty, it is the address of Listener.
	Name string
	// Seeds are the addresses of members to join through. One that answers is enough, and this member itself does not
	// count. Without Seeds the member waits for others to join through it. A trailing dot, as in
	// "peers.example.com.:5000", is passed on to the resolver or to Dial, so the DNS search list does not apply.
	Seeds []string
	// MayBeginAlone lets Join return without an error if no seed has answered within Fail. The member keeps calling
	// its seeds. Set it if the first member may find no seed running, as in a Kubernetes StatefulSet. If a seed runs
	// but does not take the member in, the member logs a warning with the reason, and [Health.Ready] is false.
	MayBeginAlone bool

	// Meta is what this member tells the others about itself, such as the port of a service. They get
	// it in [Member]. It has at most [MaxMeta] bytes. [Cluster.SetMeta] changes it.
	Meta string

	// Heartbeat is the time between two calls to a member that does not answer. Zero means 200 ms. With a larger
	// value a few lost calls are enough for a suspicion. All members need the same Heartbeat, Gossip and Fail.
	Heartbeat time.Duration
	// Gossip is the time between two rounds while a change spreads. Zero means 200 ms. A larger value sends less,
	// and delays each event by about log2(members) times the difference.
	Gossip time.Duration
	// Fail is how long a member may refuse connections, as after a crash, before it is declared failed. Zero means 2
	// s. A crash is reported after one to three times Fail, typically after 3 to 4 s with the default. A larger value
	// also reduces the steady-state traffic.
	//
	// If you set only Fail, Outage and Stall keep their default ratios to it: a Fail of 4 s gives 5 s and 12 s.
	Fail time.Duration
	// Outage is how long connection attempts to a member may time out before it is declared failed, as after a power
	// loss, in a partition, or while a virtual machine is frozen. Zero means Stall if that is set, and
	// otherwise 1.25 times Fail, which is 2.5 s by default. With a Quorum it means 3 times Fail.
	//
	// A stalled process also looks like an outage once calls have filled its listen backlog, which holds only 128
	// connections on macOS. Raise Outage if that happens.
	Outage time.Duration
	// Stall is how long a member may fail to answer in any other way before it is declared failed, as when its process
	// hangs or a proxy accepts its connections. Zero means three times Fail, which is 6 s by default, or Outage if
	// that is longer.
	Stall time.Duration

	// Quorum is the number of members, this one included, that it must reach to act. With fewer it is cut off: it
	// declares nobody failed and is not ready, however long that lasts. Set it to more than half of your replicas if two
	// active sides of a partition would do harm. Zero means none: a group without a majority then waits for 30 times
	// Fail, and goes on by itself. Join does not wait for the quorum, and [Cluster.Forget] does not override it.
	//
	// With a Quorum of over half, the small side of a partition stops being ready before the large side declares it failed.
	// That needs an Outage of at least 3 times Fail, 30 times Heartbeat and 30 times Gossip. A shorter one gets a
	// warning. docs/LIBRARY.md has all conditions.
	Quorum int

	// Access restricts who may join. By default anyone who can reach the port may.
	Access Access

	// Listener accepts calls of other members. Join takes it over and closes it in the end, also if
	// Join returns an error. If it is nil, the member listens on the port in Name: at its host if that
	// is an IP address or localhost, or else at all addresses of the machine.
	Listener net.Listener
	// Dial opens connections to other members. If it is nil, they use TCP. Dial resolves names by itself, and must
	// choose at random among the addresses of a seed that stands for several members.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Logger gets a line for each change and each problem. If it is nil, [slog.Default] gets the
	// problems. Lines wait in a queue, so a slow logger never blocks failure detection. A full queue
	// drops lines, and later logs how many.
	Logger *slog.Logger
}

// MaxMeta is the maximum length of [Config.Meta] in bytes.
const MaxMeta = wire.MaxMeta

// Validate returns an error for the first invalid setting. The error names the setting, its value
// and what is allowed.
func (c Config) Validate() error {
	if err := c.checkName(); err != nil {
		return fmt.Errorf("setting Name: %w", err)
	}
	for i, seed := range c.Seeds {
		if err := checkSeed(seed); err != nil {
			return fmt.Errorf("setting Seeds[%d]: %w", i, err)
		}
	}
	if len(c.Meta) > MaxMeta {
		return fmt.Errorf("setting Meta has %d bytes: want at most %d", len(c.Meta), MaxMeta)
	}
	if err := c.timing().Validate(); err != nil {
		return err
	}
	fail := c.timing().Fail
	if c.Outage != 0 && (c.Outage < fail || c.Outage > 24*time.Hour) {
		return fmt.Errorf("setting Outage is %v: want the fail interval %v to 24h", c.Outage, fail)
	}
	if c.Stall != 0 && (c.Stall < fail || c.Stall > 24*time.Hour) {
		return fmt.Errorf("setting Stall is %v: want the fail interval %v to 24h", c.Stall, fail)
	}
	if c.Stall != 0 && c.Stall < c.Outage {
		return fmt.Errorf("setting Stall is %v: want at least Outage, which is %v", c.Stall, c.Outage)
	}
	if c.Quorum < 0 || c.Quorum > agreement.MaxMembers {
		return fmt.Errorf("setting Quorum is %d: want 0 for none, or up to %d members", c.Quorum, agreement.MaxMembers)
	}
	_, err := c.Access.gate(gossip.CanonicalHost(hostOf(c.Name)), c.logger())
	return err
}

func (c Config) checkName() error {
	if c.Name == "" {
		if c.Listener == nil {
			return errors.New("it is empty: want the address at which other members reach this one, such as a:5000")
		}
		_, err := nameOf(c.Listener)
		return err
	}
	if namesNoHost(c.Name) {
		return fmt.Errorf("%q names no host: want the address at which other members reach this one", c.Name)
	}
	if _, port, err := net.SplitHostPort(c.Name); err == nil && port == "0" {
		return gossip.CheckHost(strings.TrimSuffix(c.Name, ":0"))
	}
	_, err := gossip.ParseAddress(c.Name)
	return err
}

func checkSeed(seed string) error {
	if namesNoHost(seed) {
		return fmt.Errorf("%q names no host: want the address at which this member reaches another one", seed)
	}
	_, err := gossip.ParseAddress(seed)
	return err
}

func namesNoHost(name string) bool {
	ip, err := netip.ParseAddr(hostOf(name))
	return err == nil && ip.Unmap().IsUnspecified()
}

// nameOf returns the name of a member that is called by the address of its listener.
func nameOf(l net.Listener) (string, error) {
	at := l.Addr().String()
	if a, err := netip.ParseAddrPort(at); err == nil && a.Addr().IsUnspecified() {
		return "", fmt.Errorf("it is empty, and Listener is at %s: want the address at which other members reach it", at)
	}
	_, err := gossip.ParseAddress(at)
	return at, err
}

func hostOf(name string) string { return gossip.Address(name).Name() }

func (c Config) timing() protocol.Timing {
	lan := protocol.LANTiming()
	return protocol.Timing{
		Heartbeat: cmp.Or(c.Heartbeat, lan.Heartbeat), Gossip: cmp.Or(c.Gossip, lan.Gossip), Fail: cmp.Or(c.Fail, lan.Fail),
	}
}

// node returns the rules and the waits of the member's node.
func (c Config) node() process.Config {
	return process.Config{
		Protocol: "library", Timing: c.timing(), Stall: c.Stall, Outage: c.Outage, Quorum: c.Quorum,
		Aligned: true, Connect: true,
	}.Resolved()
}

// listen opens the port in Name, unless there is a listener.
func (c Config) listen(ctx context.Context) (net.Listener, error) {
	if c.Listener != nil {
		return c.Listener, nil
	}
	host, port, _ := net.SplitHostPort(c.Name) // Validate has checked it
	if _, err := netip.ParseAddr(host); err != nil && !strings.EqualFold(host, "localhost") {
		host = "" // the name may resolve to loopback on this machine, and to another address elsewhere
	}
	return new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, port))
}

// self returns the member's name, now that it listens.
func (c Config) self(l net.Listener) (gossip.Address, error) {
	name := c.Name
	if name == "" {
		var err error
		if name, err = nameOf(l); err != nil {
			return "", err
		}
	}
	host, port, _ := net.SplitHostPort(name) // Validate has checked it
	if port == "0" {
		var err error
		if _, port, err = net.SplitHostPort(l.Addr().String()); err != nil {
			return "", err
		}
	}
	number, err := strconv.Atoi(port)
	if err != nil {
		return "", err
	}
	return gossip.NewAddress(host, number)
}

// others returns the seeds without the member itself.
func (c Config) others(self string) []string {
	var all []string
	for _, seed := range c.Seeds {
		if seed = string(gossip.Address(seed).Canonical()); seed != self && !slices.Contains(all, seed) {
			all = append(all, seed)
		}
	}
	return all
}

// rooted returns the hosts of the seeds that have a trailing dot.
func (c Config) rooted() (hosts []string) {
	for _, seed := range c.Seeds {
		if strings.HasSuffix(hostOf(seed), ".") {
			hosts = append(hosts, gossip.Address(seed).Canonical().Name())
		}
	}
	return hosts
}

// cluster returns a member that has not started.
func (c Config) cluster(l net.Listener) (*Cluster, error) {
	self, err := c.self(l)
	if err != nil {
		return nil, err
	}
	log, flushLog := spool.Logger(c.logger())
	gate, err := c.Access.gate(self.Name(), log.With("member", string(self)))
	if err != nil {
		return nil, err
	}
	node := c.node()
	if want := catalog.OrderlyOutage(node.Timing); c.Quorum > 0 && node.Outage < want {
		log.Warn("Outage is too short for Quorum: in a partition, both sides may be ready at once",
			"member", self, "outage", node.Outage, "want", want)
	}
	node.Self, node.ClusterID, node.Random = self, gate.ClusterID(), rand.Uint64()
	for _, seed := range c.others(string(self)) {
		node.Seeds = append(node.Seeds, gossip.Address(seed))
	}
	if len(node.Seeds) > 0 {
		node.Seed = node.Seeds[0]
	}
	server := xmlrpc.DefaultServerOptions()
	server.Logger, server.Memory = log, xmlrpc.NewMemory(xmlrpc.DefaultMemory)
	members := newMemberTable(Member{Name: string(self), State: Joined, Since: time.Now(), Meta: c.Meta})
	cluster := &Cluster{
		config: c, name: string(self), events: make(chan Event), log: log, members: members, gate: gate,
		started: make(chan gossip.Address, agreement.MaxMembers), flushLog: flushLog, listens: l.Addr(),
	}
	cluster.agent, err = agent.New(agent.Config{
		Config: node, Server: server, Dial: c.Dial, Logger: log, Gate: gate, Rooted: c.rooted(),
		Meta: c.Meta, MetaValue: members.value, MetaChanged: cluster.metaChanged,
	})
	if err != nil {
		return nil, err
	}
	cluster.running, cluster.stop = context.WithCancel(context.Background())
	cluster.agent.OnVerdict(cluster.heard)
	return cluster, nil
}

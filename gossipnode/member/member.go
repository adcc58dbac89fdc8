// Package member lets a Go program join a cluster, and tells it which members have joined, are
// suspected, have failed, have returned or have left.
//
// The members gossip with each other, and decide together who has failed. No server is needed.
// docs/LIBRARY.md is the guide, and package membertest runs clusters in memory for tests.
//
//	cluster, err := member.Join(ctx, member.Config{Name: "a:5000", Seeds: []string{"b:5000"}})
//	if err != nil {
//		return err
//	}
//	defer cluster.Close() // call Leave first, or the others see a crash
//	for e := range cluster.Events() {
//		fmt.Println(e.Name, e.State)
//	}
//
// The folder example has a complete service, with a hash ring, a leader, a readiness probe and metrics.
//
// # The log
//
// [Config.Logger] gets a line for each [Event] at Info, such as "peer failed", and a warning for each lasting problem.
// Single failed calls and the steps of the protocol are at Debug. The key "member" names the member that logs, and
// "peer" the other one. The keys "why" and "err" give the cause.
//
// # Behind a proxy
//
//   - Put the proxy's host:port in [Config.Name]. Set [Config.Listener] to the result of [net.Listen] for the port to
//     which the proxy forwards.
//   - With a key or a certificate, forward TCP, as nginx's "stream" does.
//   - Otherwise pass on the request headers Host and X-Gossip-Cluster. In nginx: "proxy_set_header Host $http_host".
//   - Pass on the HTTP method TELL with any path, and the answer header By. If the proxy drops either of these two,
//     members fall back to ordinary XML-RPC calls by POST, which cost several times the bytes.
//   - Add the proxy's address to [Access.Networks] if you use that, and leave [Access.VerifyNames] off.
//   - A proxy accepts connections for a crashed member, so [Config.Stall] applies to a crash, not [Config.Fail].
package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gossiprpc/gossipnode/agent"
	"gossiprpc/gossipnode/agreement"
	"gossiprpc/internal/admission"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/spool"
)

// Cluster is a cluster as seen by this program, which is one of its members. Its methods may be
// called from any goroutine.
type Cluster struct {
	config  Config
	name    string
	agent   *agent.Agent
	gate    *admission.Gate
	members *memberTable
	events  chan Event
	started chan gossip.Address // members whose host is still to be looked up

	watchers healthWatchers

	listens     net.Addr
	otherFamily atomic.Bool // see checkSeedFamily

	log      *slog.Logger // queued
	flushLog spool.Flush

	running context.Context // ends with the membership
	stop    context.CancelFunc
	work    sync.WaitGroup
	err     error // set before the agent's goroutine ends
	left    bool  // set with err, if the node has ended by itself after Leave
}

// serve runs the node until the membership ends.
func (c *Cluster) serve(l net.Listener) {
	defer c.stop()
	c.log.Info("started", "member", c.name)
	c.members.log = c.log
	c.agent.OnStep(c.tellWatchers)
	defer c.watchers.end()
	c.err = c.agent.Run(c.running, l)
	c.left = c.running.Err() == nil
}

// heard takes a verdict of the node, which waits for it.
func (c *Cluster) heard(e agreement.Event) {
	switch e.Kind {
	case agreement.Full, agreement.CutOff:
		c.log.Warn(e.String(), "member", c.name)
	case agreement.Connected:
		level := slog.LevelInfo
		if e.GaveUp {
			level = slog.LevelWarn
		}
		c.log.Log(c.running, level, e.String(), "member", c.name)
	case agreement.Joined, agreement.Returned, agreement.Restarted:
		select {
		case c.started <- e.Node:
		default: // the first call to the member looks it up
		}
	}
	if state, ok := states[e.Kind]; ok {
		c.members.note(Member{Name: string(e.Node), State: state, Since: e.At}, e.Generation)
	}
}

// lookUp looks up the host of each new process, one in a gossip interval. A calm member calls few others, and would
// have no address for the rest if the name server failed.
func (c *Cluster) lookUp() {
	for {
		select {
		case peer := <-c.started:
			if err := c.agent.LookUp(c.running, peer); err != nil {
				c.log.Debug("host not looked up", "member", c.name, "peer", peer, "err", err)
			}
			c.wait(c.running, time.After(c.config.timing().Gossip))
		case <-c.running.Done():
			return
		}
	}
}

// Name returns this member's own name.
func (c *Cluster) Name() string { return c.name }

// Members returns all members that are known, sorted by name. This member is one of them. Members
// that failed or left are dropped after a day. [Cluster.Current] leaves them out at once.
func (c *Cluster) Members() []Member { return c.members.all() }

// Current returns the members that have neither failed nor left, sorted by name, as memberlist's Members does. This
// member is one of them. So are suspected members, so a short pause does not change the list. Use it to build a hash
// ring or to choose a leader.
func (c *Cluster) Current() []Member {
	return slices.DeleteFunc(c.Members(), func(m Member) bool { return m.State == Failed || m.State == Left })
}

// Events returns the channel on which changes of other members arrive. It starts with [Joined] for each member that is
// already running. All calls return the same channel, which is closed when the membership ends.
//
// A slow reader never blocks failure detection. It gets the latest state of each member, and [Event.Missed] counts the
// changes that were skipped. For changes of this member itself, see [Cluster.WatchHealth].
func (c *Cluster) Events() <-chan Event { return c.events }

// Leave shuts this member down gracefully: the others get [Left] instead of [Failed]. It returns nil once a remaining
// member has acknowledged that, or if no other member is running. It returns an error if ctx ends first, or if no
// member answers within [Config.Stall]. The membership ends in either case. After [Cluster.Close] it is too late to
// tell the others, and Leave returns an error too.
func (c *Cluster) Leave(ctx context.Context) error {
	c.flushMeta(ctx)
	c.agent.Leave(ctx)
	c.wait(ctx, nil)
	if err := errors.Join(ctx.Err(), c.Close()); err != nil || c.left {
		return err
	}
	return errors.New("leave: this member was closed before it had told the others, so they declare it failed")
}

// ErrUnknownMember is wrapped by the error of [Cluster.Forget] for a name that [Cluster.Members] does not list.
var ErrUnknownMember = errors.New("no such member")

// Forget removes another member that is gone for good. All members get [Left] for it, and it no longer counts towards
// a majority. Use Forget when most members have crashed, and the rest should not wait for them. It does not override
// [Config.Quorum]. A forgotten member that is still running comes back as [Returned].
//
// Members that still see the forgotten one running accept a Forget only if more than half of the members answer the
// caller within half of [Config.Fail]. So a minority that is cut off cannot evict healthy members. But a minority
// that forgets the majority acts as a second cluster until the network heals. If that would do harm, first ask a
// source that knows, such as the orchestrator.
//
// Forget does not wait for other members. For an unknown name its error wraps [ErrUnknownMember].
func (c *Cluster) Forget(name string) error {
	gone := gossip.Address(name).Canonical()
	if string(gone) == c.name {
		return fmt.Errorf("forget %q: it is this member: call Leave", name)
	}
	if !slices.ContainsFunc(c.Members(), func(m Member) bool { return m.Name == string(gone) }) {
		return fmt.Errorf("forget %q: %w: want a name from Members", name, ErrUnknownMember)
	}
	c.agent.Forget(c.running, gone)
	if _, err := c.agent.Vitals(c.running); err != nil { // it also waits until the node has done so
		return fmt.Errorf("forget %q: this member has ended: %w", name, err)
	}
	return nil
}

// wait waits for a signal, or until ctx or the membership ends.
func (c *Cluster) wait(ctx context.Context, signal <-chan time.Time) {
	select {
	case <-signal:
	case <-c.running.Done():
	case <-ctx.Done():
	}
}

// Close stops this member without telling the others, so they declare it failed. Use [Cluster.Leave] for a graceful
// shutdown. Close waits for all goroutines, except for DNS lookups, which may take some seconds more. It waits at
// most 2 s for [Config.Logger]. If an error had already ended the membership, Close returns it. Close may be called
// again, and after Leave.
func (c *Cluster) Close() error {
	c.stop()
	c.work.Wait()
	c.flushLog(time.Now().Add(spool.Patience))
	return c.err
}

// report sends the changes to the program.
func (c *Cluster) report() {
	defer close(c.events)
	for {
		var out chan<- Event
		e, step, unread := c.members.next()
		if unread {
			out = c.events
		}
		select {
		case out <- e:
			c.members.took(e.Name, step)
		case <-c.members.changed:
		case <-c.running.Done():
			return
		}
	}
}

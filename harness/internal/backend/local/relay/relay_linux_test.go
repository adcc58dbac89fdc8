package relay_test

import (
	"context"
	"errors"
	"io"
	"math"
	"net"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local/relay"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testhttp"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// cluster has relayed processes that echo each request, and clients for calling them.
type cluster struct {
	t       *testing.T
	network *relay.Network
	public  map[string]string

	mu     sync.Mutex
	served map[string]int // number of calls that each process has received
}

const hold = 300 * time.Millisecond

func newCluster(t *testing.T, processes ...relay.Process) *cluster {
	t.Helper()
	c := &cluster{t: t, public: map[string]string{}, served: map[string]int{}}
	c.network = relay.New(hold, 7)
	t.Cleanup(c.network.Close)
	for _, p := range processes {
		l, err := net.Listen("tcp", net.JoinHostPort(addressOf(p.Name), "0"))
		if err != nil {
			t.Fatal(err)
		}
		server := &http.Server{ReadHeaderTimeout: long, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			c.mu.Lock()
			c.served[p.Name]++
			c.mu.Unlock()
			_, _ = io.Copy(w, r.Body)
		})}
		var serving sync.WaitGroup
		serving.Go(func() { _ = server.Serve(l) })
		t.Cleanup(func() { _ = server.Close(); serving.Wait() })
		p.Own, p.Public = l.Addr().String(), needs.Address(t)
		if err := c.network.Relay(p); err != nil {
			t.Fatal(err)
		}
		c.public[p.Name] = p.Public
	}
	return c
}

// addressOf returns the IP address from which a process calls and on which it listens.
func addressOf(name string) string {
	return map[string]string{"node1": "127.0.1.1", "node2": "127.0.1.2", "monitor": "127.0.2.1"}[name]
}

// client returns an HTTP client that calls from a process's address and keeps connections open. If
// name is empty, the client has another address.
func (c *cluster) client(name string) *http.Client {
	from := &net.Dialer{}
	if name != "" {
		from.LocalAddr = &net.TCPAddr{IP: net.ParseIP(addressOf(name))}
	}
	transport := &http.Transport{DialContext: from.DialContext}
	c.t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

// call calls a process, with patience as the timeout.
func (c *cluster) call(from *http.Client, to string, patience time.Duration) error {
	ctx, cancel := context.WithTimeout(c.t.Context(), patience)
	defer cancel()
	const said = "hello, who is there?"
	r := testhttp.Request(c.t, ctx, http.MethodPost, "http://"+c.public[to], strings.NewReader(said))
	answer, err := from.Do(r)
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	if text, err := io.ReadAll(answer.Body); err != nil || string(text) != said {
		c.t.Errorf("answered %q, %v", text, err)
	}
	return nil
}

const (
	soon = 200 * time.Millisecond // timeout for calls that must not be answered
	long = time.Minute
)

// TestPartition checks that a partition delays everything between its sides, on old and on new
// connections, and nothing else. When it ends, callers that are still waiting must get their
// answers.
func TestPartition(t *testing.T) {
	c := newCluster(t, relay.Process{Name: "node1", Node: true}, relay.Process{Name: "node2", Node: true})
	one, two, outside := c.client("node1"), c.client("node2"), c.client("")
	for _, from := range []*http.Client{one, two, outside} {
		if err := errors.Join(c.call(from, "node1", long), c.call(from, "node2", long)); err != nil {
			t.Fatal(err)
		}
	}
	c.network.Partition(map[string]int{"node2": 1})
	for _, from := range []*http.Client{one, c.client("node1")} {
		if err := c.call(from, "node2", soon); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("into the other side: %v", err)
		}
	}
	if err := c.call(two, "node1", soon); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("out of the other side: %v", err)
	}
	if err := errors.Join(c.call(one, "node1", long), c.call(two, "node2", long), c.call(outside, "node2", long)); err != nil {
		t.Errorf("on one side, and from outside: %v", err)
	}
	c.mu.Lock()
	served := c.served["node2"]
	c.mu.Unlock()
	waits := make(chan error)
	go func() { waits <- c.call(one, "node2", long) }()
	select {
	case err := <-waits:
		t.Errorf("answered during the partition: %v", err)
	case <-time.After(soon):
	}
	c.network.Partition(nil)
	if err := <-waits; err != nil {
		t.Errorf("after the partition: %v", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if got := c.served["node2"] - served; got != 1 {
		t.Errorf("%d calls arrived after the partition, want the one that was waited for", got)
	}
}

// TestCut checks that a cut in one direction stops the calls in that direction and the answers to
// calls in the other direction, and nothing else.
func TestCut(t *testing.T) {
	c := newCluster(t, relay.Process{Name: "node1", Node: true}, relay.Process{Name: "node2", Node: true},
		relay.Process{Name: "monitor"})
	one, two := c.client("node1"), c.client("node2")
	served := func(name string) int {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.served[name]
	}
	c.network.Drop(map[harness.Link]float64{{From: "node1", To: "node2"}: 1})
	before := [2]int{served("node1"), served("node2")}
	if err := c.call(one, "node2", soon); !errors.Is(err, context.DeadlineExceeded) || served("node2") != before[1] {
		t.Errorf("a call over the cut: %v, %d arrived", err, served("node2")-before[1])
	}
	if err := c.call(two, "node1", soon); !errors.Is(err, context.DeadlineExceeded) || served("node1") != before[0]+1 {
		t.Errorf("a call whose answer is cut: %v, %d arrived, want it, and no answer", err, served("node1")-before[0])
	}
	if err := errors.Join(c.call(one, "monitor", long), c.call(two, "monitor", long), c.call(c.client(""), "node2", long)); err != nil {
		t.Errorf("other links: %v", err)
	}
	c.network.Drop(nil)
	if err := errors.Join(c.call(one, "node2", long), c.call(two, "node1", long)); err != nil {
		t.Errorf("after the cut: %v", err)
	}
}

func TestUnpluggedRelayAnswersNothing(t *testing.T) {
	c := newCluster(t, relay.Process{Name: "node1", Node: true}, relay.Process{Name: "node2", Node: true})
	one := c.client("node1")
	if err := errors.Join(c.call(one, "node2", long), c.network.Unplug(map[string]bool{"node2": true})); err != nil {
		t.Fatal(err)
	}
	var timeout net.Error
	if _, err := net.DialTimeout("tcp", c.public["node2"], soon); !errors.As(err, &timeout) || !timeout.Timeout() {
		t.Errorf("a new connection: %v, want a timeout", err)
	}
	if err := c.call(one, "node2", soon); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a call on the open connection: %v, want a timeout", err)
	}
	if err := errors.Join(c.network.Unplug(nil), c.call(one, "node2", long)); err != nil {
		t.Errorf("plugged in again: %v", err)
	}
}

func TestAPortReactsAsItsMachineAfterAnyChanges(t *testing.T) {
	c := newCluster(t, relay.Process{Name: "node1", Node: true})
	var ended, unplugged bool
	for i, change := range "eeuueueuueueue" { // each state from each of its neighbours
		var err error
		if change == 'e' {
			ended = !ended
			err = c.network.SetEnded("node1", ended)
		} else {
			unplugged = !unplugged
			err = c.network.Unplug(map[string]bool{"node1": unplugged})
		}
		if err != nil {
			t.Fatal(err)
		}
		if !ended && !unplugged {
			if err := c.call(c.client(""), "node1", long); err != nil {
				t.Errorf("change %d: %v, want an answer", i, err)
			}
			continue
		}
		_, err = net.DialTimeout("tcp", c.public["node1"], soon)
		late, _ := errors.AsType[net.Error](err)
		if err == nil || late.Timeout() != unplugged || errors.Is(err, syscall.ECONNREFUSED) == unplugged {
			t.Errorf("change %d: ended %v, unplugged %v: a new connection gets %v", i, ended, unplugged, err)
		}
	}
}

// TestLoss checks that the given share of messages between nodes is lost. Each message must be lost
// independently of the others, even on the same connection. Messages to the monitor must not be
// lost.
func TestLoss(t *testing.T) {
	c := newCluster(t, relay.Process{Name: "node1", Node: true}, relay.Process{Name: "monitor"})
	from := c.client("node1")
	c.network.Lose(1)
	if err := c.call(from, "node1", long); err == nil {
		t.Error("a lost message was answered")
	}
	if err := errors.Join(c.call(from, "monitor", long), c.call(c.client("monitor"), "node1", long), c.call(c.client(""), "node1", long)); err != nil {
		t.Errorf("not between nodes: %v", err)
	}
	const share, calls = 0.3, 200
	c.network.Lose(share)
	var mu sync.Mutex
	lost := 0
	var all sync.WaitGroup
	for range 10 {
		client := c.client("node1")
		all.Go(func() {
			for range calls / 10 {
				if err := c.call(client, "node1", long); err != nil {
					mu.Lock()
					lost++
					mu.Unlock()
				}
			}
		})
	}
	all.Wait()
	// The tolerance is five standard deviations.
	if off := math.Abs(float64(lost) - share*calls); off > 5*math.Sqrt(share*(1-share)*calls) {
		t.Errorf("%d of %d messages were lost, want about %g", lost, calls, share*calls)
	}
	c.network.Lose(0)
	if err := c.call(from, "node1", long); err != nil {
		t.Errorf("after the loss: %v", err)
	}
}

// TestConnectionsEndWithTheirCallers checks that the relay closes its connection to the process
// when the caller closes the other one.
func TestConnectionsEndWithTheirCallers(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.1.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	network := relay.New(hold, 7)
	defer network.Close()
	p := relay.Process{Name: "node1", Public: needs.Address(t), Own: l.Addr().String()}
	if err := network.Relay(p); err != nil {
		t.Fatal(err)
	}
	front, err := net.Dial("tcp", p.Public)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := front.Write([]byte("hello")); err != nil {
		t.Fatal(err)
	}
	back, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = back.Close() }()
	if err := errors.Join(front.Close(), back.SetReadDeadline(time.Now().Add(long))); err != nil {
		t.Fatal(err)
	}
	if said, err := io.ReadAll(back); err != nil || string(said) != "hello" {
		t.Errorf("the process hears %q, then %v, want the end", said, err)
	}
}

// TestRefusal checks that calls to a dead process are refused at once.
func TestRefusal(t *testing.T) {
	network := relay.New(hold, 7)
	defer network.Close()
	p := relay.Process{Name: "node1", Public: needs.Address(t), Own: needs.Address(t)}
	if err := network.Relay(p); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), long)
	defer cancel()
	r := testhttp.Request(t, ctx, http.MethodGet, "http://"+p.Public, http.NoBody)
	if answer, err := http.DefaultClient.Do(r); err == nil {
		_ = answer.Body.Close()
		t.Error("answered")
	} else if ctx.Err() != nil {
		t.Errorf("no refusal: %v", err)
	}
	if err := network.Relay(p); err == nil {
		t.Error("two relays at one address")
	}
}

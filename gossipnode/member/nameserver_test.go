package member_test

import (
	"fmt"
	"log/slog"
	"net"
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/names/namestest"
	"gossiprpc/internal/needs"
)

var dns = namestest.Install()

// TestNameServerFails runs members on loopback, because only TCP needs a name server. Each must find a crash without
// the name server, also if it has never called the dead member. TestKeepNames in package xmlrpc lets the time pass.
func TestNameServerFails(t *testing.T) {
	needs.Minutes(t) // so that mutants do not meet it: their tests have a low priority, and no second try
	needs.Processes(t)
	const count = 12
	var all []*member.Cluster
	var seeds []string
	for i := range count {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		host := fmt.Sprintf("m%02d.test", i)
		dns.Set(host, "127.0.0.1")
		name := fmt.Sprintf("%s:%d", host, l.Addr().(*net.TCPAddr).Port)
		all = append(all, join(t, member.Config{Name: name, Seeds: seeds, Listener: l, Logger: slog.New(logs)}))
		seeds = []string{all[0].Name()}
	}
	pass(3 * fail) // in real time: nothing shows from outside that the cluster is calm
	dns.Down.Store(true)
	defer dns.Down.Store(false)
	dead := all[count-1]
	crash(t, dead)
	stall := time.Now().Add(3 * fail)
	for _, c := range all[:count-1] {
		for e := next(t, c); e.Name != dead.Name() || e.State != member.Failed; e = next(t, c) {
			if e.Name != dead.Name() && !e.Alive() {
				t.Errorf("%s has the running %s as %v", c.Name(), e.Name, e.State)
			}
		}
	}
	if time.Now().After(stall) {
		t.Error("some members have waited for Stall, so their calls were not refused")
	}
}

// TestServiceListsTheNewPod starts pods one by one. The seed's name has the addresses of the first pod, of one that
// does not listen yet, and of the new pod itself.
func TestServiceListsTheNewPod(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	needs.Loopbacks(t)
	port := fmt.Sprint(":", needs.Port(t))
	join(t, member.Config{Name: "127.0.1.1" + port, Logger: slog.New(logs)})
	for i := 2; i <= needs.BySize(12, 32); i++ {
		ip := fmt.Sprint("127.0.1.", i)
		dns.Set("peers.test", "127.0.1.1", "127.0.1.99", ip)
		pod := join(t, member.Config{
			Name: ip + port, Seeds: []string{"peers.test." + port}, MayBeginAlone: true, Logger: slog.New(logs),
		})
		if len(pod.Members()) == 1 {
			t.Errorf("%s has begun alone: %+v", ip, pod.Health())
		}
	}
}

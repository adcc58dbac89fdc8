// Command example is one instance of a sharded service on package member. It has a hash ring, a leader, a readiness
// probe and metrics. To try it, start three to five instances, each with ports of its own:
//
//	go run ./gossipnode/member/example -name localhost:5001 -http localhost:8001
//	go run ./gossipnode/member/example -name localhost:5002 -http localhost:8002
//	go run ./gossipnode/member/example -name localhost:5003 -http localhost:8003
//	curl localhost:8001/owner/some-key localhost:8001/ready localhost:8001/metrics
package main

import (
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"

	"gossiprpc/gossipnode/member"
)

func main() {
	config := member.Config{MayBeginAlone: true, Logger: slog.Default()}
	config.Access.Cluster = "cache" // keeps out another cluster that reuses the address of a dead instance
	flag.StringVar(&config.Name, "name", "localhost:5001", "address at which the other instances reach this one")
	flag.IntVar(&config.Quorum, "quorum", 3, "more than half of the most instances that can run at once")
	seeds := flag.String("seeds", "localhost:5001,localhost:5002", "addresses of instances to join through")
	address := flag.String("http", "localhost:8001", "address of the HTTP server")
	flag.Parse()
	config.Seeds = strings.Split(*seeds, ",")

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", *address)
	if err != nil {
		log.Fatal(err)
	}
	cluster, err := member.Join(ctx, config)
	if err != nil {
		log.Fatal(err)
	}
	s := newService(cluster)
	go func() { log.Fatal(http.Serve(listener, s.handler())) }()
	s.run(ctx, func(leads bool) { slog.Info("leadership changed", "leads", leads) })
	if err := cluster.Leave(context.Background()); err != nil {
		log.Fatal(err)
	}
}

type service struct {
	cluster *member.Cluster
	ring    atomic.Pointer[ring]
}

func newService(cluster *member.Cluster) *service {
	s := &service{cluster: cluster}
	s.ring.Store(newRing(cluster.Current()))
	return s
}

// run keeps the ring up to date until ctx or the membership ends. It calls lead when this instance must start or stop
// leading. The leader is the first member by name, and only while it is ready. In a partition it thus stops before
// another one starts. This is no lock: two can lead for a moment when a new first member joins, after a stall, or behind a
// firewall that blocks one direction. Nobody leads while the first member answers but is not ready, so alert on that.
func (s *service) run(ctx context.Context, lead func(bool)) {
	changes := s.cluster.WatchHealth(ctx)
	var health member.Health
	for leads, running := false, true; running; {
		select {
		case health, running = <-changes:
		case _, running = <-s.cluster.Events():
		}
		members := s.cluster.Current() // includes suspected members, so a pause moves no key
		if first := members[0].Name == s.cluster.Name(); leads != (running && health.Ready && first) {
			leads = !leads
			lead(leads)
		}
		s.ring.Store(newRing(members))
	}
}

func (s *service) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /owner/{key}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, s.ring.Load().owner(r.PathValue("key")))
	})
	mux.HandleFunc("GET /ready", func(w http.ResponseWriter, _ *http.Request) {
		if !s.cluster.Health().Ready {
			http.Error(w, "not in the cluster", http.StatusServiceUnavailable)
		}
	})
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, _ *http.Request) { // in Prometheus' text format
		h, number := s.cluster.Health(), map[bool]int{true: 1}
		fmt.Fprintf(w, "cluster_ready %d\ncluster_cut_off %d\n", number[h.Ready], number[h.CutOff])
		fmt.Fprintf(w, "cluster_hears %d\ncluster_current %d\n", h.Hears, len(s.cluster.Current()))
		count := map[member.State]int{}
		for _, m := range s.cluster.Members() {
			count[m.State]++
		}
		for _, state := range []member.State{member.Suspected, member.Failed} {
			fmt.Fprintf(w, "cluster_members{state=%q} %d\n", state, count[state])
		}
	})
	return mux
}

// ring is a consistent hash ring, sorted by hash. A key belongs to the member with the next point.
type ring []point

type point struct{ hash, member string }

func newRing(members []member.Member) *ring {
	var r ring
	for _, m := range members {
		for i := range 64 { // many points spread the keys evenly
			r = append(r, point{hash(fmt.Sprint(m.Name, "#", i)), m.Name})
		}
	}
	slices.SortFunc(r, func(a, b point) int { return strings.Compare(a.hash, b.hash) })
	return &r
}

func (r ring) owner(key string) string {
	i, _ := slices.BinarySearchFunc(r, hash(key), func(p point, h string) int { return strings.Compare(p.hash, h) })
	return r[i%len(r)].member
}

func hash(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

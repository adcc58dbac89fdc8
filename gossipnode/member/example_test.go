package member_test

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"sync"
	"time"

	"gossiprpc/gossipnode/member"
)

// Three members in one process. One of them fails, and another one is told.
func Example() {
	ctx := context.Background()
	a, err := member.Join(ctx, member.Config{Name: "127.0.0.1:0"})
	if err != nil {
		log.Fatal(err)
	}
	defer a.Close()
	b, err := member.Join(ctx, member.Config{Name: "127.0.0.1:0", Seeds: []string{a.Name()}})
	if err != nil {
		log.Fatal(err)
	}
	defer b.Close()
	c, err := member.Join(ctx, member.Config{Name: "127.0.0.1:0", Seeds: []string{a.Name()}})
	if err != nil {
		log.Fatal(err)
	}

	for e := range a.Events() {
		switch {
		case e.Name == c.Name() && e.State == member.Joined:
			fmt.Println("c has joined")
			c.Close() // as if it had crashed
		case e.Name == c.Name() && e.State == member.Failed:
			fmt.Println("c has failed")
			return
		}
	}
	// Output:
	// c has joined
	// c has failed
}

// workers are the members that get work.
type workers struct {
	mu    sync.Mutex
	names map[string]bool
}

// note adds a member that runs, and removes one that is suspected, has failed or has left.
func (w *workers) note(e member.Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if e.Alive() {
		w.names[e.Name] = true
	} else {
		delete(w.names, e.Name)
	}
}

// pick returns the worker for the next job. It returns false if there is none.
func (w *workers) pick() (name string, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for name := range w.names {
		return name, true
	}
	return "", false
}

// A service sends work to the other members, but to none that is suspected or has failed.
func ExampleCluster_Events() {
	ctx := context.Background()
	service, err := member.Join(ctx, member.Config{Name: "127.0.0.1:0"})
	if err != nil {
		log.Fatal(err)
	}
	defer service.Close()
	worker, err := member.Join(ctx, member.Config{Name: "127.0.0.1:0", Seeds: []string{service.Name()}})
	if err != nil {
		log.Fatal(err)
	}

	all := workers{names: map[string]bool{}}
	for e := range service.Events() { // in a goroutine of its own, if there is other work
		all.note(e)
		if _, ok := all.pick(); !ok {
			fmt.Println("no worker is left")
			return
		}
		fmt.Println("there is a worker")
		worker.Close() // as if it had crashed
	}
	// Output:
	// there is a worker
	// no worker is left
}

// A member that is cut off gives up on peers that have been unreachable for ten minutes. If only the network is
// broken, both sides then act as separate clusters until it heals. Where that would do harm, ask the orchestrator
// first.
func ExampleCluster_Forget() {
	cluster, err := member.Join(context.Background(), member.Config{Name: "127.0.0.1:0"})
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Close()
	for range time.Tick(time.Minute) {
		for _, m := range cluster.Members() {
			if m.State == member.Suspected && time.Since(m.Since) > 10*time.Minute && cluster.Health().CutOff {
				if err := cluster.Forget(m.Name); err != nil {
					log.Print(err)
				}
			}
		}
	}
}

// A service with three replicas avoids split brain: it accepts writes only on the side of a partition that has two.
func Example_splitBrain() {
	const replicas = 3
	ctx, config := context.Background(), member.Config{Name: "127.0.0.1:0", Quorum: replicas/2 + 1}
	a, err := member.Join(ctx, config)
	if err != nil {
		log.Fatal(err)
	}
	defer a.Close()
	fmt.Println("one replica may write:", a.Health().Ready)
	config.Seeds = []string{a.Name()}
	b, err := member.Join(ctx, config)
	if err != nil {
		log.Fatal(err)
	}
	defer b.Close()
	for health := range b.WatchHealth(ctx) {
		if health.Ready {
			fmt.Println("two replicas may write:", health.Ready)
			break
		}
	}
	// Output:
	// one replica may write: false
	// two replicas may write: true
}

// A readiness probe answers 503 unless the member is ready.
func ExampleCluster_Health() {
	cluster, err := member.Join(context.Background(), member.Config{Name: "127.0.0.1:0"})
	if err != nil {
		log.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /ready", func(w http.ResponseWriter, _ *http.Request) {
		if !cluster.Health().Ready {
			http.Error(w, "not in the cluster", http.StatusServiceUnavailable)
		}
	})
	probe := func() int {
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, httptest.NewRequestWithContext(context.Background(), http.MethodGet, "/ready", nil))
		return w.Code
	}
	fmt.Println("running:", probe())
	cluster.Close()
	fmt.Println("closed:", probe())
	// Output:
	// running: 200
	// closed: 503
}

package browser

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"gossiprpc/internal/viewer"
)

// slowLine passes a response on in small pieces, with a pause after each, as a slow network does.
type slowLine struct {
	http.ResponseWriter
	writes int
}

func (l *slowLine) Write(p []byte) (int, error) {
	if l.writes++; l.writes%40 == 0 {
		if err := http.NewResponseController(l.ResponseWriter).Flush(); err != nil {
			return 0, err
		}
		<-time.After(20 * time.Millisecond)
	}
	return l.ResponseWriter.Write(p)
}

func (l *slowLine) Unwrap() http.ResponseWriter { return l.ResponseWriter }

// afterTheWrite waits until a delayed write of the address has had its turn, and returns the address.
func afterTheWrite(ctx context.Context, t *testing.T) string {
	t.Helper()
	return evaluate[string](ctx, t, `new Promise((done) => setTimeout(() => done(location.hash), 400))`)
}

// streamOf returns a live stream with the first 45 s of the run, as a lab or a monitor sends it.
func streamOf(t *testing.T, run *simulated, source viewer.Source) *live {
	t.Helper()
	l := goLive(t)
	l.source = source
	l.feed(run, 0, 45*time.Second, "")
	l.hub.Delivered(t.Context())
	return l
}

func linkIntoASlowStream(ctx context.Context, t *testing.T, run *simulated) {
	for _, source := range []viewer.Source{viewer.Live, viewer.Monitored} {
		l := streamOf(t, run, source)
		l.slow.Store(true)
		visit(ctx, t, l.page+"#t=40")
		await(ctx, t, "all events have arrived", `gossip.views[0].history.finish > 44`)
		address, at := afterTheWrite(ctx, t), evaluate[float64](ctx, t, `gossip.player.t`)
		if want := "#protocol=rr&nodes=8&seed=7&t=40"; at != 40 || address != want {
			t.Errorf("%s: the page is at %v s, with the address %s; want 40 s and %s", source, at, address, want)
		}
	}
}

// linkIntoTheFuture uses a stream that is never quiet, so that it has no ping but the first.
func linkIntoTheFuture(ctx context.Context, t *testing.T, run *simulated) {
	for _, source := range []viewer.Source{viewer.Live, viewer.Monitored} {
		l := streamOf(t, run, source)
		l.slow.Store(true)
		busy, stop := context.WithTimeout(ctx, 2*patience)
		var beating sync.WaitGroup
		beating.Go(func() {
			for began, tick := time.Now(), time.Tick(100*time.Millisecond); busy.Err() == nil; <-tick {
				l.hub.Put(45*time.Second+time.Since(began), viewer.Beat{})
			}
		})
		t.Cleanup(beating.Wait)
		t.Cleanup(stop)
		visit(ctx, t, l.page+"#t=3000")
		at, end := evaluate[float64](ctx, t, `gossip.player.t`), evaluate[float64](ctx, t, `gossip.views[0].end`)
		if at < 44 || at > end {
			t.Errorf("%s: the page is at %v s, want the present, from 44 to %v s", source, at, end)
		}
		await(ctx, t, "later events arrive", fmt.Sprintf(`gossip.views[0].history.finish > %v`, end))
	}
}

// reloadOfAChangedLab sends the acts without a click. The page writes its address 300 ms after a click, when a simulated
// cluster has changed already, but one of real processes has not.
func reloadOfAChangedLab(ctx context.Context, t *testing.T, _ *simulated) {
	page := runLab(t)
	visit(ctx, t, page+"#protocol=rr&nodes=5&seed=3&panel=lab")
	for _, c := range []struct {
		act   string
		nodes int
	}{{`{do: 'add'}`, 6}, {`{do: 'new', protocol: 'brr', nodes: 7, speed: 5, seed: 21}`, 7}} {
		evaluate[bool](ctx, t, `import('./acts.js').then(({ send }) =>
			send({ ...gossip.views[0].panels.controls.lab, acted() {} }, `+c.act+`)).then(() => true)`)
		changed := fmt.Sprintf(`window.gossip?.views[0].state?.n === %d`, c.nodes)
		await(ctx, t, "the cluster has changed", changed)
		address := afterTheWrite(ctx, t)
		load(ctx, t, page+address, changed)
		if got := evaluate[[]string](ctx, t, `gossip.complain()`); len(got) > 0 {
			t.Errorf("after %s, the page at %s says %q", c.act, address, got)
		}
	}
	load(ctx, t, page+"#protocol=rr", `window.gossip?.views[0].state?.n > 0`)
	await(ctx, t, "a link to another cluster still gets a message", `/the link is for rr/.test(gossip.complain())`)
}

func addressOfARestartedMonitor(ctx context.Context, t *testing.T, run *simulated) {
	l := streamOf(t, run, viewer.Monitored)
	visit(ctx, t, l.page+"#panel=table")
	for _, nodes := range []int{1, 0} { // a node may register at once
		l.hub.Put(0, viewer.Run{Version: viewer.Version, Source: viewer.Monitored, Fail: 10})
		for range nodes {
			l.hub.Put(0, viewer.Node{Name: "node1"})
		}
		await(ctx, t, "the new monitor shows", fmt.Sprint(`gossip.views[0].history.head.n === `, nodes))
		if got := afterTheWrite(ctx, t); got != "#panel=table" {
			t.Errorf("with %d nodes, the address has become %s", nodes, got)
		}
	}
	hit(ctx, t, `[data-tab="log"]`)
	if got := afterTheWrite(ctx, t); got != "#panel=log" {
		t.Errorf("the address is %s, want #panel=log", got)
	}
}

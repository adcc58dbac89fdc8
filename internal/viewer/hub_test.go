package viewer_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/internal/testhttp"
	"gossiprpc/internal/viewer"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// message is one server-sent event.
type message struct{ id, data string }

// watcher is a viewer of a hub.
type watcher struct {
	t       *testing.T
	answer  *http.Response
	scanner *bufio.Scanner
}

// runHub serves a hub until the test ends, on a network in memory.
func runHub(t *testing.T, limit int) (*viewer.Hub, *httptest.Server) {
	hub := viewer.NewHub(limit)
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- hub.Run(ctx) }()
	server := httptest.NewTestServer(t, hub)
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return hub, server
}

func watch(t *testing.T, server *httptest.Server, query, had string) *watcher {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	t.Cleanup(cancel)
	r := testhttp.Request(t, ctx, http.MethodGet, "http://hub/"+query, nil)
	r.Header.Set("Last-Event-ID", had)
	answer, err := server.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = answer.Body.Close() })
	return &watcher{t, answer, bufio.NewScanner(answer.Body)}
}

// next returns the next event.
func (w *watcher) next() message {
	w.t.Helper()
	var m message
	for w.scanner.Scan() {
		line := w.scanner.Text()
		if id, ok := strings.CutPrefix(line, "id: "); ok {
			m.id = id
		}
		if data, ok := strings.CutPrefix(line, "data: "); ok {
			m.data = data
		}
		if line == "" && m.data != "" {
			return m
		}
	}
	w.t.Fatalf("the stream has ended: %v", w.scanner.Err())
	return m
}

// await waits until the hub has processed the event at the given time.
func await(t *testing.T, hub *viewer.Hub, at time.Duration) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(30 * time.Second); ; <-tick.C {
		var now time.Duration
		if hub.State(func(s *viewer.State) { now = s.At }); now == at {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("the hub is at %v, not at %v", now, at)
		}
	}
}

func beat(i int) string { return fmt.Sprintf(`{"t":%d,"k":"beat","node":0}`, i) }

func begin(hub *viewer.Hub) {
	hub.Put(0, viewer.Run{Version: viewer.Version})
	hub.Put(0, viewer.Node{Name: "node1", Address: "node1:5000"})
}

// TestProxiesPassTheStreamOn checks the headers that tell proxies not to cache or buffer the stream.
func TestProxiesPassTheStreamOn(t *testing.T) {
	_, server := runHub(t, viewer.DefaultHistory)
	header := watch(t, server, "", "").answer.Header
	for name, want := range map[string]string{
		"Content-Type": "text/event-stream", "Cache-Control": "no-store, no-transform", "X-Accel-Buffering": "no",
	} {
		if got := header.Get(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestViewersGoOnWhereTheyWere(t *testing.T) {
	hub, server := runHub(t, viewer.DefaultHistory)
	begin(hub)
	for i := range 5 {
		hub.Put(time.Duration(i)*time.Second, viewer.Beat{})
	}
	first := watch(t, server, "", "")
	if m := first.next(); !strings.Contains(m.data, `"k":"run"`) {
		t.Errorf("a stream begins with %s", m.data)
	}
	first.next()
	var third message
	for i := range 3 {
		if third = first.next(); third.data != beat(i) {
			t.Errorf("event %d is %s", i, third.data)
		}
	}
	// Events are kept while no viewer is connected.
	hub.Put(5*time.Second, viewer.Beat{})
	again := watch(t, server, "", third.id)
	for i := 3; i < 6; i++ {
		if m := again.next(); m.data != beat(i) {
			t.Errorf("after %s came %s, want %s", third.id, m.data, beat(i))
		}
	}
	for _, stranger := range []string{"other-3", "7", third.id + "0000", "-", third.id + "x"} {
		if m := watch(t, server, "", stranger).next(); !strings.Contains(m.data, `"k":"run"`) {
			t.Errorf("a viewer that says it has had %q is sent %s", stranger, m.data)
		}
	}
}

// TestPollingViewersMissNothing checks a viewer that asks again and again, as the page does behind a
// proxy that holds streams back.
func TestPollingViewersMissNothing(t *testing.T) {
	hub, server := runHub(t, 8<<10)
	begin(hub)
	var last message
	for round := range 3 {
		for i := range 500 {
			hub.Put(time.Duration(500*round+i)*time.Second, viewer.Beat{})
		}
		await(t, hub, time.Duration(500*round+499)*time.Second)
		v := watch(t, server, "?once&after="+last.id, "")
		for v.scanner.Scan() { // the answer ends after the events so far
			if id, ok := strings.CutPrefix(v.scanner.Text(), "id: "); ok {
				last.id = id
			}
			if data, ok := strings.CutPrefix(v.scanner.Text(), "data: "); ok {
				last.data = data
			}
		}
		if want := beat(500*round + 499); last.data != want {
			t.Errorf("round %d ends with %s, want %s", round, last.data, want)
		}
		if n := hub.Watchers(); n != 1 {
			t.Errorf("%d viewers, want the one that polls", n)
		}
	}
	hub.Put(2000*time.Second, viewer.Deaf{Text: "the last"})
	await(t, hub, 2000*time.Second)
	if m := watch(t, server, "?once&after="+last.id, "").next(); !strings.Contains(m.data, "the last") {
		t.Errorf("after %s came %s", last.id, m.data)
	}
}

// TestPagesHearPings checks that a page hears from the hub while nothing happens.
func TestPagesHearPings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, server := runHub(t, viewer.DefaultHistory)
		for lines := watch(t, server, "?ping", "").scanner; lines.Scan(); {
			if lines.Text() == "event: ping" {
				return
			}
		}
		t.Error("no ping")
	})
}

// TestFirstPingFollowsTheEventsSoFar uses ?once, so that the response has no later ping.
func TestFirstPingFollowsTheEventsSoFar(t *testing.T) {
	for source, ping := range map[viewer.Source]string{viewer.Live: `{}`, viewer.Monitored: `{"t":`} {
		for _, beats := range []int{0, 1022, 1023, 3000} { // a batch has 1,024 events
			hub, server := runHub(t, viewer.DefaultHistory)
			hub.Put(0, viewer.Run{Version: viewer.Version, Source: source})
			hub.Put(0, viewer.Node{Name: "node1"})
			for range beats {
				hub.Put(0, viewer.Beat{})
			}
			hub.Delivered(t.Context())
			for query, pings := range map[string]int{"?once&ping": 1, "?once": 0} {
				text, err := io.ReadAll(watch(t, server, query, "").answer.Body)
				before, after, found := strings.Cut(string(text), "event: ping\ndata: ")
				events := strings.Count(before, "\ndata: ")
				if err != nil || events != 2+beats || strings.Count(string(text), "event: ping") != pings ||
					found && !strings.HasPrefix(after, ping) {
					t.Errorf("%s%s: %d events, then %.40q, error %v; want %d events, then %d pings with %s",
						source, query, events, after, err, 2+beats, pings, ping)
				}
			}
		}
	}
}

// TestLateViewersLearnTheState checks that a new viewer gets the state of events that have been
// dropped.
func TestLateViewersLearnTheState(t *testing.T) {
	hub, server := runHub(t, 8<<10)
	want := viewer.NewState()
	put := func(at time.Duration, e viewer.Event) {
		hub.Put(at, e)
		want.Put(at, e)
	}
	put(0, viewer.Run{Version: viewer.Version})
	for i := range 4 {
		put(0, viewer.Node{Index: i, Name: fmt.Sprint("node", i+1), Ring: i})
	}
	put(0, viewer.Machines{Machines: []viewer.Machine{{Name: "machine1", Nodes: []int{0, 1, 2, 3}}}})
	put(time.Second, viewer.Voice{Node: 2, Eligible: true})
	put(time.Second, viewer.Cell{By: 2, Of: 3, Suspect: true})
	put(time.Second, viewer.Verdict{Node: 3, Failed: true, By: []int{2}})
	put(time.Second, viewer.Settings{Protocol: "rr", Fail: 2})
	put(time.Second, viewer.Trouble{Node: 1, Text: "reaches no peer"})
	for i := range 2000 {
		put(time.Duration(i)*time.Second, viewer.Beat{Node: i % 4})
	}
	put(2000*time.Second, viewer.Deaf{Text: "the last"})
	await(t, hub, want.At)
	late := watch(t, server, "", "")
	var kinds []string
	lines := 0
	for {
		m := late.next()
		lines++
		_, rest, _ := strings.Cut(m.data, `"k":"`)
		kind, _, _ := strings.Cut(rest, `"`)
		if kind != "beat" {
			kinds = append(kinds, kind)
		}
		if strings.Contains(m.data, "the last") {
			break
		}
	}
	if got := strings.Join(kinds, " "); got != "run node node node node machines row voice verdict trouble deaf" {
		t.Errorf("a late viewer is sent %s", got)
	}
	if lines > 500 {
		t.Errorf("it is sent %d lines: more than the hub may keep", lines)
	}
	hub.State(func(s *viewer.State) {
		if s.Run.Protocol != "rr" || s.Run.Fail != 2 {
			t.Errorf("the hub's state has %+v, want the nodes' settings", s.Run)
		}
		if len(s.Cells) != len(want.Cells) || s.Deaf != want.Deaf || s.At != want.At {
			t.Errorf("the hub's state is %+v, want %+v", s, want)
		}
	})
}

// TestAnotherRunBegins checks that a new run replaces the old one for all viewers.
func TestAnotherRunBegins(t *testing.T) {
	hub, server := runHub(t, viewer.DefaultHistory)
	begin(hub)
	early := watch(t, server, "", "")
	early.next()
	early.next()
	begin(hub)
	hub.Put(time.Second, viewer.Beat{})
	await(t, hub, time.Second) // or the late viewer may still get the first run
	for _, v := range []*watcher{early, watch(t, server, "", "")} {
		if m := v.next(); !strings.Contains(m.data, `"k":"run"`) {
			t.Errorf("sent %s, want run", m.data)
		}
		v.next()
		if m := v.next(); m.data != beat(1) {
			t.Errorf("sent %s", m.data)
		}
	}
}

// TestSlowViewerIsDropped checks that a viewer that does not read neither blocks the hub nor makes
// it keep more events. The hub disconnects it.
func TestSlowViewerIsDropped(t *testing.T) {
	hub, server := runHub(t, 64<<10)
	begin(hub)
	slow := watch(t, server, "", "")
	text := strings.Repeat("x", 1000)
	for i := range 20_000 {
		hub.Put(time.Duration(i)*time.Second, viewer.Log{Text: text}) // 20 MB, more than a socket buffers
	}
	await(t, hub, 19_999*time.Second)
	quick := watch(t, server, "", "")
	if m := quick.next(); !strings.Contains(m.data, `"k":"run"`) {
		t.Errorf("sent %s", m.data)
	}
	n, err := io.Copy(io.Discard, slow.answer.Body)
	if n > 19_000_000 {
		t.Errorf("the slow viewer has read %d bytes in the end, error %v: it was to be cut off", n, err)
	}
}

func TestASnapshotHasTheRulesOfTheSettings(t *testing.T) {
	s, rules := viewer.NewState(), viewer.Rules{Title: "SWIM", Own: true}
	s.Put(0, viewer.Settings{Protocol: "swim", Rules: rules})
	late := viewer.NewState()
	s.Restate(late.Put)
	if late.Run.Rules != rules {
		t.Errorf("rules %+v, want %+v", late.Run.Rules, rules)
	}
}

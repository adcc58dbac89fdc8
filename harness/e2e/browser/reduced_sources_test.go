package browser

import (
	"compress/gzip"
	"context"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/viewer"
	"gossiprpc/internal/wire"
	"gossiprpc/monitor/core"
	"gossiprpc/monitor/dashboard"
	"gossiprpc/monitor/feed"
)

// firstPoll is the time of a run's first status. No timer of a cluster is due at this fraction of a second.
const firstPoll = 370_123 * time.Microsecond

// tapped is a simulated run, with what its monitor has told the web UI.
type tapped struct {
	folder string
	world  *sim.World
	// began is the world's time at which the story's clock shows zero.
	began   time.Duration
	monitor *core.Core
	// feeds has a stream for each life of the monitor, on the world's clock.
	feeds [][]timed
	// polls has the monitor's status for each second from firstPoll on, or nil if the monitor does not answer.
	polls []*wire.Status
}

type timed struct {
	at    time.Duration
	event viewer.Event
}

func tapScript(t *testing.T, seed int, script string) *tapped {
	t.Helper()
	run := &tapped{began: -1}
	o := scenario.DefaultOptions()
	o.Backend, o.Seed, o.Runs = sim.Backend{World: run.watch}, uint64(seed)+1, t.TempDir()
	o.Diary = func([]byte) {
		if run.began < 0 {
			run.began = run.world.Elapsed()
			run.world.At(run.began+firstPoll, run.poll)
		}
	}
	run.folder = simtest.Run(t, o, "test.txt", script).Folder
	return run
}

func (run *tapped) watch(c sim.Config) (_ *sim.World, err error) {
	record := c.Wrap
	c.Wrap = func(l sim.Life, m machine.Machine) machine.Machine {
		if monitor, ok := m.(*core.Core); ok {
			life, started := len(run.feeds), time.Duration(0)
			if run.world != nil {
				started = run.world.Elapsed()
			}
			run.monitor, run.feeds = monitor, append(run.feeds, nil)
			m = feed.WatchFrom(func(at time.Duration, e viewer.Event) {
				run.feeds[life] = append(run.feeds[life], timed{started + at, e})
			}, monitor, l.Settings.(core.Config), l.Began)
		}
		return record(l, m)
	}
	run.world, err = sim.New(c)
	return run.world, err
}

// poll notes what the monitor would answer to getStatus now.
func (run *tapped) poll() {
	w := run.world
	w.At(w.Elapsed()+time.Second, run.poll)
	if !w.Running(harness.Monitor) || w.Paused(harness.Monitor) {
		run.polls = append(run.polls, nil)
		return
	}
	now := run.monitor.Snapshot(w.Now())
	s := &wire.Status{
		Matrix: run.monitor.Matrix(), Returns: run.monitor.Returns(), Deaf: now.Deaf, Protocol: now.Protocol,
		Heartbeat: now.Timing.Heartbeat, Gossip: now.Timing.Gossip, Fail: now.Timing.Fail,
	}
	for _, n := range now.Nodes {
		if n.HeartbeatAt.IsZero() {
			n.HeartbeatAge = -1
		}
		s.Nodes = append(s.Nodes, wire.NodeStatus{
			Address: n.Address, Failed: n.Failed, Eligible: n.Eligible, HeartbeatAge: n.HeartbeatAge,
			Incarnation: int(n.Incarnation), Trouble: n.Trouble,
		})
	}
	if now.Case != nil {
		s.Running, s.Waiting = now.Case.Case.Title(), now.Case.Waiting
	}
	run.polls = append(run.polls, s)
}

// lines returns events as a stream on the story's clock.
func (run *tapped) lines(t *testing.T, events []timed) string {
	t.Helper()
	var text []byte
	for _, e := range events {
		var err error
		text, err = viewer.AppendLine(text, e.at-run.began, e.event)
		must(t, err)
	}
	return string(text)
}

// joinedLate returns a stream as a hub sends it once it has dropped the first n events: a snapshot, and then the rest.
func joinedLate(events []timed, n int) (late []timed) {
	for n < len(events) && events[n].at == events[n-1].at {
		n++
	}
	state := viewer.NewState()
	for _, e := range events[:n] {
		state.Put(e.at, e.event)
	}
	state.Restate(func(at time.Duration, e viewer.Event) { late = append(late, timed{at, e}) })
	return append(late, events[n:]...)
}

// without returns a copy of the run's folder that lacks some files, and the story that is made from the rest.
func (run *tapped) without(t *testing.T, patterns ...string) (folder, story string) {
	t.Helper()
	folder = testfile.Copy(t, run.folder)
	for _, pattern := range patterns {
		paths, err := filepath.Glob(filepath.Join(folder, pattern))
		must(t, err)
		for _, path := range paths {
			must(t, os.Remove(path))
		}
	}
	records, err := replay.Open(folder)
	must(t, err)
	var events []timed
	must(t, records.Stream(t.Context(), func(at time.Duration, e viewer.Event) { events = append(events, timed{at, e}) }))
	// Without events.jsonl, the story's clock begins at the world's zero.
	if _, err := os.Stat(filepath.Join(folder, "events.jsonl")); err == nil {
		for i := range events {
			events[i].at += run.began
		}
	}
	file, err := os.Create(filepath.Join(folder, replay.StoryFile))
	must(t, err)
	z, err := gzip.NewWriterLevel(file, gzip.NoCompression)
	must(t, err)
	story = run.lines(t, events)
	_, err = io.WriteString(z, story)
	must(t, errors.Join(err, z.Close(), file.Close()))
	return folder, story
}

// polled returns the stream of a dashboard in virtual time. A viewer comes late, leaves for a while, and comes back.
func (run *tapped) polled(t *testing.T, r *rand.Rand) string {
	t.Helper()
	var events []timed
	synctest.Test(t, func(t *testing.T) {
		monitor := answers{polls: run.polls, zero: time.Now()}
		page := dashboard.New(dashboard.Options{Monitor: monitor, Logger: slog.New(slog.DiscardHandler)})
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- page.Serve(ctx, make(idleListener)) }()
		last := len(run.polls) - 1
		opened := r.IntN(last - 5)
		closed := opened + 1 + r.IntN(last-opened-3)
		var w streamRecorder
		for _, visit := range [][2]int{{opened, closed}, {closed + r.IntN(last-closed), last}} {
			at := func(poll int) time.Time { return monitor.zero.Add(time.Duration(poll)*time.Second + time.Second/2) }
			<-time.After(time.Until(at(visit[0])))
			watching, leave := context.WithDeadline(ctx, at(visit[1]))
			w = streamRecorder{httptest.NewRecorder()}
			page.ServeHTTP(w, httptest.NewRequestWithContext(watching, http.MethodGet, "http://localhost/api/v1/events", nil))
			leave()
		}
		stop()
		must(t, <-ended)
		var start time.Time
		for line := range strings.Lines(w.Body.String()) {
			data, ok := strings.CutPrefix(line, "data: ")
			if !ok {
				continue
			}
			at, e, err := viewer.ReadLine([]byte(data))
			if about, ok := e.(viewer.Run); ok {
				start, err = time.Parse(time.RFC3339Nano, about.Start)
			}
			must(t, err)
			events = append(events, timed{run.began + firstPoll + start.Sub(monitor.zero) + at, e})
		}
	})
	return run.lines(t, events)
}

// answers is a monitor that gives the statuses of a run, one in each second.
type answers struct {
	dashboard.Monitor // for the other queries, which the web UI does not need
	polls             []*wire.Status
	zero              time.Time
}

func (a answers) Status(context.Context) (wire.Status, error) {
	if s := a.polls[time.Since(a.zero)/time.Second]; s != nil {
		return *s, nil
	}
	return wire.Status{}, errors.New("no answer")
}

// idleListener accepts no connection. A real socket would keep virtual time from passing.
type idleListener chan struct{}

func (l idleListener) Accept() (net.Conn, error) { <-l; return nil, net.ErrClosed }
func (l idleListener) Close() error              { close(l); return nil }
func (idleListener) Addr() net.Addr              { return &net.TCPAddr{} }

type streamRecorder struct{ *httptest.ResponseRecorder }

func (streamRecorder) SetWriteDeadline(time.Time) error { return nil }

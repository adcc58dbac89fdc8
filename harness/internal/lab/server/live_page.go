package server

import (
	"context"
	"errors"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/internal/replay"
	"gossiprpc/internal/viewer"
)

// LivePage is a page that shows a run while the run goes on.
type LivePage struct {
	// Ready receives the page's address.
	Ready func(address string)
	// Trouble receives the error if the page cannot be served. The run continues.
	Trouble func(error)
	// Stay is called if a browser shows the page when the run has ended. The page is then served until
	// the context ends. If Stay is nil, the page is only served until browsers have the run's end.
	Stay func()
}

// endWithin is the time limit for the end of a run to reach the page.
const endWithin = 3 * time.Second

// Serve calls run, and meanwhile serves the page. run must call opened once the run's folder exists.
// Serve returns the error of run.
func (b LivePage) Serve(ctx context.Context, run func(opened func(folder string)) error) error {
	page, err := withAuthors(viewer.PageConfig{Streams: []viewer.Feed{{SSE: "events"}}, FromDeath: true})
	if err != nil {
		return err
	}
	hub := viewer.NewHub(viewer.DefaultHistory)
	mux := http.NewServeMux()
	viewer.Serve(mux, func() viewer.PageConfig { return page })
	mux.Handle("GET /events", hub)
	// If Ctrl-C interrupts the run, the page must still show how it ended.
	watching, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	g, watching := errgroup.WithContext(watching)
	g.Go(func() error { return hub.Run(watching) })
	ready := make(chan struct{})
	g.Go(func() error {
		return serve(watching, viewer.Secure(mux), func(address string) { b.Ready(address); close(ready) })
	})
	select { // Ready and run may print to the same writer
	case <-ready:
	case <-watching.Done():
	}
	var followed chan struct{} // closed after the run's last event; nil: the run has no folder
	ran := run(func(folder string) {
		followed = make(chan struct{})
		g.Go(func() error {
			defer close(followed)
			written := func() time.Time { return time.Now().Add(-recordLag) }
			f := replay.Follower{Folder: folder, Written: written, Every: 100 * time.Millisecond}
			if err := f.Stream(watching, hub.Put); !errors.Is(err, replay.ErrUnrecorded) {
				return err
			}
			return nil // the page shows why the cluster has not started
		})
	})
	if followed != nil {
		ending, cancel := context.WithTimeout(watching, endWithin)
		select {
		case <-followed:
			hub.Delivered(ending)
		case <-ending.Done():
		}
		cancel()
	}
	if b.Stay != nil && hub.Watchers() > 0 && ctx.Err() == nil && watching.Err() == nil {
		b.Stay()
		select {
		case <-ctx.Done():
		case <-watching.Done():
		}
	}
	stop()
	if err := g.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		b.Trouble(err)
	}
	return ran
}

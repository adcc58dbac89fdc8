package server

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"gossiprpc/harness/internal/replay"
	"gossiprpc/internal/viewer"
)

// Open serves a page that shows runs until ctx ends. Several runs share one time axis, which counts from
// their first deaths. ready receives the page's address.
func Open(ctx context.Context, runs []string, ready func(address string)) error {
	handler, err := runsHandler(runs)
	if err != nil {
		return err
	}
	return serve(ctx, handler, ready)
}

// runsHandler returns the handler for the page and for the runs' event streams.
func runsHandler(runs []string) (http.Handler, error) {
	mux := http.NewServeMux()
	var c viewer.PageConfig
	for i, folder := range runs {
		story, err := replay.OpenStory(folder)
		if err != nil {
			if info, e := os.Stat(folder); e == nil && !info.IsDir() && filepath.Ext(folder) != ".rec" {
				err = fmt.Errorf("%s is no run: want a run's folder, such as runs/20261124-215526-single-rr-8, "+
					"or a flight record (*.rec)", folder)
			}
			return nil, err
		}
		address := fmt.Sprintf("runs/%d.ndjson", i+1)
		c.Streams = append(c.Streams, viewer.Feed{Name: filepath.Base(folder), NDJSON: address})
		mux.HandleFunc("GET /"+address, func(w http.ResponseWriter, r *http.Request) { sendRun(w, r, story) })
	}
	c, err := withAuthors(c)
	if err != nil {
		return nil, err
	}
	viewer.Serve(mux, func() viewer.PageConfig { return c })
	return viewer.Secure(mux), nil
}

// sendRun sends the event stream of a run.
func sendRun(w http.ResponseWriter, r *http.Request, story *replay.Story) {
	w.Header().Set("Content-Type", "application/x-ndjson")
	if !strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		_ = story.Write(r.Context(), w) // the stream itself ends with the error
		return
	}
	w.Header().Set("Content-Encoding", "gzip")
	z := gzip.NewWriter(w)
	_ = errors.Join(story.Write(r.Context(), z), z.Close()) // the stream itself ends with the error
}

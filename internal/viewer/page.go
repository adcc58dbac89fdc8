//go:build !js

package viewer

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io/fs"
	"net/http"
)

// The page starts in app.js, and state.js follows the events. Its sentences are in headline.js (with outages.js and
// network.js), verdict.js, why.js and words.js, and its figures in cluster.js, matrix.js and timeline.js.
// The course has course.js (steps), theatre.js (the run), sandbox.js (free play), and rule.js, score.js and
// workshop.js (the student's rule). Both draw a cluster with picture.js; looks.js and lenses.js decide what it shows of
// each node.
//
//go:embed assets
var embedded embed.FS

// Assets returns the page's files: index.html and everything that it loads.
func Assets() fs.FS {
	files, err := fs.Sub(embedded, "assets")
	if err != nil {
		panic(err) // the name is valid
	}
	return files
}

// PageConfig is the configuration that is embedded in the page.
type PageConfig struct {
	Streams []Feed      `json:"streams"`       // one, or two for a comparison
	Lab     *LabControl `json:"lab,omitempty"` // the available actions; nil: none
	// Plain is the address of a page without JavaScript. It is empty if there is none.
	Plain string `json:"plain,omitempty"`
	// Course has the lessons of docs/tutorial, or is nil. They run in the worker of the first stream.
	Course any `json:"course,omitempty"`
	// FromDeath makes a page that is opened after a live run's first death play the run from there.
	FromDeath bool `json:"fromDeath,omitempty"`
	// Authors has the times that the original's authors recorded for test cases.
	Authors []OriginalDuration `json:"authors,omitempty"`
}

// OriginalDuration is the duration of a test case with the original, at speed 1.
type OriginalDuration struct {
	Protocol string  `json:"protocol"`
	Case     int     `json:"case"`
	Nodes    int     `json:"nodes"`
	Seconds  float64 `json:"seconds"`
}

// Feed is a source of a stream. Exactly one of SSE, NDJSON, Element and Worker is set.
type Feed struct {
	Name    string `json:"name,omitempty"`
	SSE     string `json:"sse,omitempty"`     // address of server-sent events
	NDJSON  string `json:"ndjson,omitempty"`  // address of a complete stream
	Element string `json:"element,omitempty"` // ID of an element of the page
	Gzip    bool   `json:"gzip,omitempty"`    // the element has gzipped data in base64

	Worker string           `json:"worker,omitempty"` // address of a script that runs a simulation
	Start  *InitialSettings `json:"start,omitempty"`  // settings of the simulation
}

// InitialSettings has the initial settings of a simulation. The fragment of the page's address can
// override them.
type InitialSettings struct {
	Protocol string `json:"protocol"`
	Nodes    int    `json:"nodes"`
	Seed     uint64 `json:"seed"`
}

// LabControl says how a page can act on a cluster.
type LabControl struct {
	Act       string   `json:"act,omitempty"` // address for POST; empty: the streams' workers act
	Header    string   `json:"header,omitempty"`
	Token     string   `json:"token,omitempty"`
	Acts      []string `json:"acts"` // actions that this cluster supports
	Scripts   []Script `json:"scripts"`
	Protocols []string `json:"protocols"`
	Settings  []string `json:"settings,omitempty"`  // further settings of a new cluster: fail, delay, drift
	MostNodes int      `json:"mostNodes,omitempty"` // limit for the act add
	Beside    string   `json:"beside,omitempty"`    // page with two clusters, or from there with one
}

// Script is a scenario with its name.
type Script struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// configPlace is the element of index.html that receives the configuration.
var configPlace = []byte(`<script type="application/json" id="config">{}</script>`)

// plainPlace is the comment in index.html that is replaced by a link to the plain page.
const plainPlace = "<!-- plain page -->"

// loaderPlace is the comment in index.html that is replaced by [Loader].
const loaderPlace = "<!-- loader -->"

//go:embed assets/loader.js
var loader string

// Loader returns the inline script element that reloads a page if one of its files was lost.
func Loader() []byte { return []byte("<script>" + loader + "</script>") }

// ScriptRule returns the rule of a content security policy that allows the page's script files and [Loader].
func ScriptRule() string {
	sum := sha256.Sum256([]byte(loader))
	return "script-src 'self' 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// Page returns the index.html in assets with the configuration c.
func Page(assets fs.FS, c PageConfig) ([]byte, error) {
	index, err := fs.ReadFile(assets, "index.html")
	if err != nil {
		return nil, fmt.Errorf("web UI: %w", err)
	}
	if bytes.Count(index, configPlace) != 1 {
		return nil, errors.New("web UI: index.html has no place for its configuration")
	}
	config, err := json.Marshal(c) // escapes <, > and &
	if err != nil {
		return nil, fmt.Errorf("web UI: %w", err)
	}
	index = bytes.Replace(index, []byte(loaderPlace), Loader(), 1)
	if c.Plain != "" {
		link := fmt.Sprintf(`<a href="%s">Plain tables</a> need none.`, html.EscapeString(c.Plain))
		index = bytes.Replace(index, []byte(plainPlace), []byte(link), 1)
	}
	return bytes.Replace(index, configPlace, bytes.Replace(configPlace, []byte("{}"), config, 1), 1), nil
}

// Policy is the content security policy of served pages.
var Policy = "default-src 'none'; " + ScriptRule() + "; style-src 'self'; img-src 'self' data:; connect-src 'self'; " +
	"worker-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// Secure returns a handler that adds security headers to the answers of h.
func Secure(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", Policy)
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "no-referrer")
		header.Set("Cache-Control", "no-store")
		h.ServeHTTP(w, r)
	})
}

// Serve registers the page at / and its files beside it.
func Serve(mux *http.ServeMux, config func() PageConfig) {
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		page, err := Page(Assets(), config())
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = w.Write(page) // an error means that the viewer has gone
	})
	mux.Handle("GET /", http.FileServerFS(Assets()))
}

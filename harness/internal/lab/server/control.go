package server

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/lab/websim"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/viewer"
)

// Run starts a cluster and serves a page that shows and controls it, until ctx ends. paced must be
// true for clusters in virtual time. Their time then runs as fast as the wall clock. ready receives
// the page's address, which contains a secret token.
func Run(ctx context.Context, o scenario.Options, paced bool, ready func(address string)) error {
	if err := o.Validate(); err != nil {
		return err
	}
	c := &liveCluster{
		hub: viewer.NewHub(viewer.DefaultHistory), paced: paced, pace: 1, options: o,
		acts: make(chan actionRequest),
	}
	token := rand.Text()
	handler, err := control(c, token)
	if err != nil {
		return err
	}
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return c.hub.Run(ctx) })
	g.Go(func() error {
		return serve(ctx, handler, func(address string) {
			ready(address + "/" + token + "/")
			g.Go(func() error { return c.drive(ctx) }) // afterwards, because both may print to the same writer
		})
	})
	return g.Wait()
}

const (
	tokenHeader = "X-Lab-Token"
	// mostAsked is the maximum size of an action in bytes. It leaves room for a long script.
	mostAsked = 1 << 20
)

// actsOn returns the actions that a backend supports.
func actsOn(b harness.Backend, paced bool) []string {
	return slices.DeleteFunc(websim.Acts(), func(act string) bool {
		switch act {
		case "pace":
			return !paced
		case "heal":
			return !harness.Can(b, "partition") && !harness.Can(b, "loss")
		}
		return !harness.Can(b, act)
	})
}

// control returns the handler for the page, its event stream and its actions. All their addresses
// begin with the token.
func control(c *liveCluster, token string) (http.Handler, error) {
	scripts, err := scripts()
	if err != nil {
		return nil, err
	}
	lab := &viewer.LabControl{
		Act: "act", Header: tokenHeader, Token: token, Acts: actsOn(c.options.Backend, c.paced),
		Protocols: catalog.Choices(), Scripts: scripts, MostNodes: MostNodes,
	}
	page, err := withAuthors(viewer.PageConfig{Streams: []viewer.Feed{{SSE: "events"}}, Lab: lab})
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	viewer.Serve(mux, func() viewer.PageConfig { return page })
	mux.Handle("GET /events", c.hub)
	mux.HandleFunc("GET /"+websim.ScriptName, func(w http.ResponseWriter, r *http.Request) { sendScript(w, r, c) })
	mux.HandleFunc("POST /act", func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get(tokenHeader)), []byte(token)) != 1 {
			refuse(w, http.StatusForbidden, errors.New(tokenHeader+" does not match the token in the web UI's address"))
			return
		}
		takeAct(w, r, c)
	})
	all := http.NewServeMux()
	all.Handle("/"+token+"/", http.StripPrefix("/"+token, mux))
	return viewer.Secure(all), nil
}

func takeAct(w http.ResponseWriter, r *http.Request, c *liveCluster) {
	text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, mostAsked))
	if err != nil {
		refuse(w, http.StatusBadRequest, fmt.Errorf("act: %w", err))
		return
	}
	do, err := c.action(text)
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	err = c.ask(r.Context(), func(ctx context.Context) error {
		paused := c.paused
		c.paused = false // the page that has paused the cluster may be gone
		err := do(ctx)
		if err != nil {
			c.paused = paused
		}
		return err
	})
	if err != nil {
		refuse(w, http.StatusConflict, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = io.WriteString(w, "{}\n") // an error means that the viewer has gone
}

// action parses an action and returns the function that performs it. It returns an error if the
// action is invalid.
func (c *liveCluster) action(text []byte) (func(context.Context) error, error) {
	var next settings
	a, err := websim.ReadAct(text, &next)
	if err != nil {
		return nil, err
	}
	switch a.Do {
	case "new":
		return c.anew(next)
	case "script":
		return c.script(a.Text), nil
	case "pace":
		if !c.paced {
			return nil, errors.New("pace: this cluster runs in real time, want the backend sim")
		}
		return func(context.Context) error { c.pace, c.paused = cmp.Or(a.Rate, c.pace), a.Rate == 0; return nil }, nil
	case "add":
		return c.add, nil
	}
	return c.lineRunner(a.Command()), nil
}

// MostNodes is the largest number of nodes in a cluster of the lab. Larger clusters have no flight
// records, and without these the page shows nothing.
const MostNodes = 64

// add starts one more node.
func (c *liveCluster) add(ctx context.Context) error {
	if c.session != nil && c.session.Nodes() >= MostNodes {
		return fmt.Errorf("add: the cluster has %d nodes, and the web UI can show at most %d", c.session.Nodes(), MostNodes)
	}
	return c.lineRunner("add")(ctx)
}

// settings are the settings for a new cluster. Omitted fields keep their previous values.
type settings struct {
	Do       string  `json:"do"`
	Protocol string  `json:"protocol"`
	Nodes    int     `json:"nodes"`
	Speed    float64 `json:"speed"`
	Seed     uint64  `json:"seed"` // 0: a random seed
}

// anew returns a function that replaces the current cluster by a new one.
func (c *liveCluster) anew(a settings) (func(context.Context) error, error) {
	if _, ok := catalog.ByName(a.Protocol); a.Protocol != "" && !ok {
		return nil, fmt.Errorf("protocol %q: want one of %s", a.Protocol, strings.Join(catalog.Choices(), ", "))
	}
	if a.Nodes != 0 && (a.Nodes < 2 || a.Nodes > MostNodes) {
		return nil, fmt.Errorf("%d nodes: want 2 to %d", a.Nodes, MostNodes)
	}
	if a.Speed != 0 && (a.Speed < 0.01 || a.Speed > 100) {
		return nil, fmt.Errorf("speed %g: want 0.01 to 100", a.Speed)
	}
	return func(ctx context.Context) error {
		o := c.options
		o.Seed = a.Seed
		o.Protocol = cmp.Or(a.Protocol, o.Protocol)
		o.Nodes = cmp.Or(a.Nodes, o.Nodes)
		o.Speed = cmp.Or(a.Speed, o.Speed)
		return c.open(ctx, o)
	}, nil
}

// refuse answers with an error, and with its position if it is in a script.
func refuse(w http.ResponseWriter, status int, err error) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(websim.Explain(err)) // an error means that the viewer has gone
}

// sendScript sends a script that repeats all actions on the cluster so far.
func sendScript(w http.ResponseWriter, r *http.Request, c *liveCluster) {
	var text string
	err := c.ask(r.Context(), func(context.Context) error {
		if c.session == nil {
			return errors.New("no cluster runs")
		}
		text = c.session.Script()
		return nil
	})
	if err != nil {
		refuse(w, http.StatusConflict, err)
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Content-Disposition", "attachment; filename=lab.txt")
	_, _ = io.WriteString(w, text) // an error means that the viewer has gone
}

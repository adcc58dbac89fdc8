// Package pictures makes the pictures of the manual. It simulates runs in virtual time, shows
// them with the viewer in Chromium, and takes three screenshots and an animation.
package pictures

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/chromedp/chromedp"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/lab/server"
	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/viewer"
)

// Task writes all pictures to a folder.
func Task(ctx context.Context, out io.Writer, dir string) error {
	program, err := chromium()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	few, err := simulate(8)
	if err != nil {
		return err
	}
	many, err := simulate(32)
	if err != nil {
		return err
	}
	for _, p := range []struct {
		file string
		make func() ([]byte, error)
	}{
		{"ring.png", func() ([]byte, error) { return few.show(ctx, program, "theme=light&node=8", still) }},
		{"dark.png", func() ([]byte, error) { return many.show(ctx, program, "theme=dark&lanes=few", still) }},
		{"death.gif", func() ([]byte, error) { return few.show(ctx, program, "theme=light", moving) }},
		{"course.png", func() ([]byte, error) { return opening(ctx, program) }},
	} {
		picture, err := p.make()
		if err != nil {
			return fmt.Errorf("%s: %w", p.file, err)
		}
		path := filepath.Join(dir, p.file)
		if err := os.WriteFile(path, picture, 0o644); err != nil {
			return err
		}
		fmt.Fprintf(out, "%s: %d kB\n", path, len(picture)/1000)
	}
	return nil
}

func chromium() (string, error) {
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errors.New("the pictures need Chromium, which is not installed")
}

// show opens the run's page with the settings in link, and calls picture.
func (r *deathRun) show(
	ctx context.Context, program, link string, picture func(context.Context, *deathRun) ([]byte, error),
) ([]byte, error) {
	mux := http.NewServeMux()
	viewer.Serve(mux, func() viewer.PageConfig {
		return viewer.PageConfig{Streams: []viewer.Feed{{NDJSON: "run.ndjson"}}}
	})
	mux.HandleFunc("GET /run.ndjson", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(r.lines) // the browser may have gone
	})
	srv := httptest.NewServer(viewer.Secure(mux))
	defer srv.Close()
	address := fmt.Sprintf("%s/#t=%f&%s", srv.URL, r.killed.Seconds(), link)
	const ready = `window.gossip?.views[0].state?.n > 0`
	return browse(ctx, program, address, ready, func(ctx context.Context) ([]byte, error) { return picture(ctx, r) })
}

// opening returns a screenshot of the course's first page, while a death is being found.
func opening(ctx context.Context, program string) ([]byte, error) {
	site, err := os.MkdirTemp("", "site")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(site) }()
	if err := server.Site(ctx, site); err != nil {
		return nil, err
	}
	address := "file://" + filepath.ToSlash(filepath.Join(site, server.OfflinePage)) + "#lesson=0&theme=light"
	const ready = `window.gossip?.course?.theatre.episode`
	return browse(ctx, program, address, ready, func(ctx context.Context) ([]byte, error) {
		_, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`(async ({ course }) => {
			const { theatre } = course;
			theatre.seek(theatre.episode.from + 2);
			course.pick('node5');
			await course.acting;
			theatre.seek(theatre.episode.cues.find((c) => c.moment === 'verdict').t - 3.9);
			return true;
		})(gossip)`, chromedp.EvalAwaitPromise))
		if err != nil {
			return nil, err
		}
		return chromedp.Run(ctx, chromedp.CaptureScreenshot())
	})
}

// browse opens an address in a browser, waits until the expression ready is true, and calls picture.
func browse(
	ctx context.Context, program, address, ready string, picture func(context.Context) ([]byte, error),
) ([]byte, error) {
	profile, err := os.MkdirTemp("", "pictures")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(profile) }()
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	ctx, endBrowser := chromedp.NewExecAllocator(ctx, chromedp.ExecPath(program), chromedp.NoSandbox, chromedp.Headless,
		chromedp.DisableGPU, chromedp.NoFirstRun, chromedp.UserDataDir(profile),
		chromedp.Flag("disable-background-networking", true), chromedp.Flag("hide-scrollbars", true))
	defer endBrowser()
	ctx, closeTab := chromedp.NewContext(ctx)
	defer closeTab()
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(1440, 900), chromedp.Navigate(address)); err != nil {
		return nil, err
	}
	if _, err := chromedp.Run(ctx, chromedp.Poll[bool]("Boolean("+ready+")")); err != nil {
		return nil, fmt.Errorf("the web UI has not loaded: %w", err)
	}
	return picture(ctx)
}

// look makes the page show the given time, and returns a screenshot.
func look(ctx context.Context, at time.Duration) ([]byte, error) {
	_, err := chromedp.Run(ctx, chromedp.Evaluate[bool](fmt.Sprintf(`(async () => {
		gossip.seek(%f);
		for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
		return true;
	})()`, at.Seconds()), chromedp.EvalAwaitPromise))
	if err != nil {
		return nil, err
	}
	return chromedp.Run(ctx, chromedp.CaptureScreenshot())
}

// still returns a screenshot from shortly before the verdict.
func still(ctx context.Context, r *deathRun) ([]byte, error) {
	return look(ctx, r.found-300*time.Millisecond)
}

const (
	frames = 40
	// lead is the time that is shown before the kill and after the verdict.
	lead = 2600 * time.Millisecond
)

// moving returns an animation from before the kill until after the verdict.
func moving(ctx context.Context, r *deathRun) ([]byte, error) {
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(1024, 640)); err != nil {
		return nil, err
	}
	from, to := r.killed-lead, r.found+lead
	var shots []image.Image
	for i := range frames {
		shot, err := look(ctx, from+(to-from)*time.Duration(i)/(frames-1))
		if err != nil {
			return nil, err
		}
		decoded, err := png.Decode(bytes.NewReader(shot))
		if err != nil {
			return nil, err
		}
		shots = append(shots, decoded)
	}
	return animate(shots)
}

// deathRun is a simulated run in which the last node dies.
type deathRun struct {
	lines  []byte // the events for the viewer
	killed time.Duration
	found  time.Duration // when the monitor declared it failed
}

func simulate(nodes int) (*deathRun, error) {
	spec, _ := catalog.ByName("brr")
	c := sim.DefaultConfig(spec)
	c.Nodes, c.Seed = nodes, 7
	r := &deathRun{}
	var failed error
	w, err := simfeed.New(c, func(at time.Duration, e viewer.Event) {
		lines, err := viewer.AppendLine(r.lines, at, e)
		failed = errors.Join(failed, err)
		r.lines = lines
		switch e := e.(type) {
		case viewer.Act:
			if e.What == "kill" {
				r.killed = at
			}
		case viewer.Verdict:
			if e.Failed && e.Node == nodes-1 && r.found == 0 {
				r.found = at
			}
		}
	})
	if err != nil {
		return nil, err
	}
	victim := fmt.Sprintf("node%d", nodes)
	w.Run(30 * time.Second)
	w.Act("menu", nil, "1")
	w.Type("1")
	w.Act("kill", []string{victim}, "")
	w.Kill(victim)
	w.Run(c.DetectionBound(nodes, 1))
	w.Tell(viewer.EndOfRun{})
	if failed == nil && r.found == 0 {
		failed = fmt.Errorf("%s was not declared failed", victim)
	}
	return r, failed
}

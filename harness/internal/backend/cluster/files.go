package cluster

import (
	"context"
	"path"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/internal/recording"
)

// copyOf returns the path of a place's file in the run's folder.
func (c *Cluster) copyOf(file string) string { return filepath.Join(c.spec.Dir, file) }

// fetch updates the local copy of a process's file, and returns its content. It returns nil if the process or the file
// does not exist.
func (c *Cluster) fetch(ctx context.Context, name, file string) ([]byte, error) {
	if p := c.named[name]; p != nil {
		if err := p.Place.Fetch(ctx, file); err != nil {
			return nil, err
		}
	}
	return (&place.Here{Folder: c.spec.Dir}).Read(ctx, file)
}

// opinions returns the output that has a judge's verdicts, including those from before a restart.
func (c *Cluster) opinions(ctx context.Context, p *process) ([]byte, error) {
	file := p.Name + ".out"
	if p.Kind == Member || p.Kind == Contestant || c.logsView(p) || p.logsVerdicts() {
		file = p.log()
	}
	if err := p.Place.Follow(ctx, file, "verdict| msg=failed |^(up|suspect|down)[[:blank:]]"); err != nil {
		return nil, err
	}
	return (&place.Here{Folder: c.spec.Dir}).Read(ctx, file)
}

// lastLog returns what a process has logged in its last life.
func (c *Cluster) lastLog(ctx context.Context, p *process) (string, error) {
	log, err := c.fetch(ctx, p.Name, p.log())
	return p.lastLife(log), err
}

// lastLife returns the part of a process's log that its last life has written.
func (p *process) lastLife(log []byte) string { return string(log[min(p.logged, int64(len(log))):]) }

// MenuOutput implements [harness.Cluster].
func (c *Cluster) MenuOutput(ctx context.Context) (string, error) {
	return c.Output(ctx, harness.Monitor)
}

// Output returns everything that a process has printed on its terminal so far.
func (c *Cluster) Output(ctx context.Context, name string) (string, error) {
	text, err := c.fetch(ctx, name, name+".out")
	return string(text), err
}

// Results implements [harness.Cluster].
func (c *Cluster) Results(ctx context.Context) (text, records []byte, err error) {
	if text, err = c.fetch(ctx, harness.Monitor, "results.txt"); len(text) > 0 {
		records, err = c.fetch(ctx, harness.Monitor, "results.jsonl")
	}
	return text, records, err
}

// RemoveStates implements [live.Processes].
func (c *Cluster) RemoveStates(ctx context.Context) error {
	return c.named[harness.Monitor].Place.Write(ctx, "states.json", nil, 0o644)
}

// ReadStates implements [live.Processes].
func (c *Cluster) ReadStates(ctx context.Context) ([]byte, error) {
	return c.named[harness.Monitor].Place.Read(ctx, "states.json")
}

// record returns the file for the flight record of a life, or "" if the process is not recorded.
func (c *Cluster) record(p *process, life int) string {
	file := c.spec.RecordFile(p.Name, life)
	if file == "" || p.Kind != Ours {
		return ""
	}
	return path.Join(harness.RecordFolder, filepath.Base(file))
}

// fetchFrom copies a file from a place to the run's folder. For a process's recorded events, it also stores how far
// the place's clock is ahead of this machine's, so that a replay can correct their times.
func (c *Cluster) fetchFrom(ctx context.Context, at place.Place, file string) error {
	if path.Dir(file) == harness.RecordFolder {
		if err := recording.WriteAhead(c.copyOf(file), at.Ahead()); err != nil {
			return err
		}
	}
	return at.Fetch(ctx, file)
}

// followEvery is the polling interval for the flight records that the live web UI shows.
const followEvery = 250 * time.Millisecond

// follow copies the record of a process's current life while it grows, if the options ask for that.
func (c *Cluster) follow(p *process) {
	at, life, record := p.Place, p.last, c.record(p, p.lives)
	if !c.options.Follow || record == "" {
		return
	}
	c.followers.Go(func() {
		for ended := false; !ended; {
			select {
			case <-life.Ended:
				ended = true
			case <-time.After(followEvery):
			}
			_ = c.fetchFrom(context.Background(), at, record) // save tries again, and reports errors
		}
	})
}

// save copies the output, the logs and the records of all processes to the run's folder.
func (c *Cluster) save(ctx context.Context) error {
	var saving errgroup.Group
	for _, p := range only(c.all, func(p *process) bool { return p.lives > 0 }) {
		files := []string{p.Name + ".out", p.log()}
		for life := 1; life <= p.lives && c.record(p, life) != ""; life++ {
			files = append(files, c.record(p, life))
		}
		for _, file := range files {
			saving.Go(func() error {
				if err := c.fetchFrom(ctx, p.Place, file); p.Place.Lost() == nil {
					return err
				}
				return nil // Ended has reported the loss, or the script has expected it
			})
		}
	}
	return saving.Wait()
}

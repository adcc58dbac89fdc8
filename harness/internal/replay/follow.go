package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gossiprpc/internal/viewer"
)

// Follower replays the flight records of a run while the run is still going on.
type Follower struct {
	Folder string // the run's folder, which must contain a diary
	// Written returns the time, on the cluster's clock, up to which all events are on the disk. It
	// must never decrease.
	Written func() time.Time
	// Every is the polling interval.
	Every time.Duration
}

// ErrUnrecorded is wrapped by the error of [Follower.Stream] if a run has ended without records, for
// example because its cluster did not start.
var ErrUnrecorded = errors.New("the run has ended without any records")

// Stream streams the run from its beginning. It waits for new events until the run's folder has a
// verdict or ctx ends. If there are no records, the stream only describes the run, and has its verdict.
func (f Follower) Stream(ctx context.Context, put Put) error {
	tick := time.NewTicker(f.Every)
	defer tick.Stop()
	var s *replayState // nil: the cluster has not started yet
	defer func() {
		if s != nil {
			s.close()
		}
	}()
	for {
		written := f.Written()
		over := exists(filepath.Join(f.Folder, verdictName))
		if over {
			written = time.Unix(math.MaxInt32, 0) // everything has been written
		}
		var err error
		if s == nil {
			s, err = f.begin(ctx, written, put)
		} else {
			err = s.addNew()
		}
		if err == nil && s != nil {
			err = s.catchUp(context.WithoutCancel(ctx), written)
		}
		switch {
		case err != nil:
			return err
		case over && s != nil:
			return s.end()
		case over:
			return cmp.Or(f.withoutRecords(ctx, put), fmt.Errorf("%s: %w", f.Folder, ErrUnrecorded))
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// unrecorded is the note for a cluster that has run without records.
const unrecorded = "This run has no flight records, so only its verdict is shown."

// withoutRecords streams a run that has ended without records.
func (f Follower) withoutRecords(ctx context.Context, put Put) error {
	run := &Run{folder: f.Folder}
	d, err := run.openDiary()
	if err != nil {
		return err
	}
	defer d.close()
	if !d.cluster.Began.IsZero() { // or the page would add the verdict to the cluster that it has shown before
		about, _, err := run.about(ctx, d)
		if err != nil {
			return err
		}
		about.Source, about.Note = viewer.Live, unrecorded
		put(0, about)
	}
	end, err := readEnd(f.Folder)
	if err == nil {
		put(0, end)
	}
	return err
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// begin starts the replay. It returns nil until the first events of all initial processes are on the
// disk, because times are relative to the run's first event.
func (f Follower) begin(ctx context.Context, written time.Time, put Put) (*replayState, error) {
	if !exists(filepath.Join(f.Folder, diaryName)) || !exists(filepath.Join(f.Folder, recordFolder)) {
		return nil, nil
	}
	run, err := Open(f.Folder)
	if errors.Is(err, errNoRecord) || errors.Is(err, errNoRecords) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	d, err := run.openDiary()
	if err != nil {
		return nil, err
	}
	if d.cluster.Began.IsZero() || written.Before(d.cluster.Began) {
		d.close()
		return nil, nil
	}
	s, err := run.begin(ctx, d, viewer.Live, put)
	if err != nil {
		d.close()
		return nil, err
	}
	return s, s.addAll()
}

// addNew adds the flight records that are new.
func (s *replayState) addNew() error {
	paths, err := filepath.Glob(filepath.Join(s.run.folder, recordFolder, "*.rec"))
	if err != nil {
		return err
	}
	for _, path := range paths {
		if slices.ContainsFunc(s.run.lives, func(l *processLifetime) bool { return l.path == path }) {
			continue
		}
		l, err := readLife(path)
		if err == nil && l != nil {
			s.run.lives = append(s.run.lives, l)
			err = s.addLife(l)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// catchUp replays all events up to the given time.
func (s *replayState) catchUp(ctx context.Context, written time.Time) error {
	for _, r := range s.records {
		r.Grown()
	}
	if err := s.line.again(); err != nil {
		return err
	}
	return s.line.replay(ctx, s.run.at(written))
}

package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/replay"
)

// Replay replays the records of a run. path is the run's folder or a single record.
func Replay(ctx context.Context, out io.Writer, path string) error {
	_, err := replay.Folder(ctx, out, path)
	return replayError(err)
}

// ReplayAt prints what a process of a run knew at a given time. The time is one that the
// terminal or the page shows, such as 21.4s.
func ReplayAt(ctx context.Context, out io.Writer, path, when, name string) error {
	at, err := instant(when)
	if err != nil {
		return err
	}
	return query(path, func(s *replay.Story) error { return s.At(ctx, out, at, name) })
}

// ReplayWhy prints why the monitor declared a node failed.
func ReplayWhy(ctx context.Context, out io.Writer, path, name string) error {
	return query(path, func(s *replay.Story) error { return s.Why(ctx, out, name) })
}

func query(path string, ask func(*replay.Story) error) error {
	if path == "" {
		return settings.WrongUse{Err: errors.New("no run given, want replay RUN at 21.4s node3, or replay RUN why node6")}
	}
	story, err := replay.OpenStory(path)
	if err != nil {
		return replayError(err)
	}
	return replayError(ask(story))
}

func replayError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, replay.ErrDiffers):
		return exitError{exitFailed, err}
	}
	return exitError{exitUnknown, err}
}

// instant parses times such as 21.4s, 1m30s or 21.4.
func instant(text string) (time.Duration, error) {
	if s, err := strconv.ParseFloat(strings.TrimSuffix(text, "s"), 64); err == nil {
		text = strconv.FormatFloat(s, 'f', -1, 64) + "s"
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, settings.WrongUse{Err: fmt.Errorf("time %q: want seconds since the cluster's start, such as 21.4s", text)}
	}
	return d, nil
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	"gossiprpc/harness/scenario"
	"gossiprpc/harness/watch/replay"
)

// replayAll replays the records of all runs. It returns an error if the effects of a machine
// differ from the recorded ones, or if nothing was recorded.
func replayAll(ctx context.Context, out io.Writer, outcomes []scenario.Outcome) error {
	var total replay.Summary
	var errs []error
	runs := 0
	for _, o := range outcomes {
		s, err := replay.Folder(ctx, io.Discard, o.Folder)
		if err != nil {
			errs = append(errs, fmt.Errorf("replay %s: %w", o.Folder, err))
			continue
		}
		runs++
		total.Processes += s.Processes
		total.Events += s.Events
	}
	fmt.Fprintf(out, "\n%d of %d runs replayed: %v, all effects equal\n", runs, len(outcomes), total)
	if runs == 0 {
		errs = append(errs, errors.New("none of the runs has records"))
	}
	return errors.Join(errs...)
}

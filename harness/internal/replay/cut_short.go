package replay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"gossiprpc/internal/recording"
)

// cutRecord is a flight record that ends before its process did. A kill does not count, unless it has torn the file.
type cutRecord struct {
	path string
	why  string // the reason that the process has left in the record, or ""
}

// cutRecords returns the records of a run that are cut short. path is the run's folder or a single record. Records that
// are missing or damaged are no error here, because a story can do without them, and a replay reports them.
func cutRecords(ctx context.Context, path string) (cut []cutRecord) {
	paths, _ := recordPaths(path)
	for _, path := range paths {
		l := processLifetime{path: path}
		end, err := l.read(ctx, func(recording.Record) {})
		if errors.Is(err, recording.ErrNoHeader) || end.Torn || end.Why != "" {
			cut = append(cut, cutRecord{path, end.Why})
		}
	}
	return cut
}

// RecordError returns an error if a process of a run has failed to write its flight record, as on a full disk.
func RecordError(ctx context.Context, folder string) error {
	for _, c := range cutRecords(ctx, folder) {
		if c.why != "" && c.why != recording.LimitReached {
			return &fs.PathError{Op: "record", Path: filepath.Base(c.path), Err: errors.New(c.why)}
		}
	}
	return nil
}

// printCut prints which of the story's records are cut short, and reports whether there are any.
func (s *Story) printCut(ctx context.Context, out io.Writer) bool {
	cut := cutRecords(ctx, s.path)
	if len(cut) == 0 {
		return false
	}
	text := "the record " + filepath.Base(cut[0].path) + " is cut short"
	if cut[0].why != "" {
		text += " (" + cut[0].why + ")"
	}
	if len(cut) > 1 {
		text += fmt.Sprintf(", like %d more", len(cut)-1)
	}
	fmt.Fprintf(out, "%s, so later events may be missing\n\n", text)
	return true
}

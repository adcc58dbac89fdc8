package replay

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"gossiprpc/internal/viewer"
)

// StoryFile is the name of the file with a run's story in the run's folder. The story is the event
// stream for the viewer, compressed.
const StoryFile = "story.jsonl.gz"

// KeepStory writes the story of a run that has just ended to the run's folder. Later versions of
// the code may no longer be able to replay the records. If the run has no records, KeepStory does
// nothing.
func KeepStory(ctx context.Context, folder string) error {
	run, err := Open(folder)
	if errors.Is(err, errNoRecord) || errors.Is(err, errNoRecords) {
		return nil
	}
	if err != nil {
		return err
	}
	// The file gets its final name only when it is complete. Until then, the story can be made from
	// the records.
	path := filepath.Join(folder, StoryFile)
	f, err := os.Create(path + ".part")
	if err != nil {
		return fmt.Errorf("story: %w", err)
	}
	z := gzip.NewWriter(f)
	out := newLineWriter(z)
	err = errors.Join(run.Stream(ctx, out.put), out.flush(), z.Close(), f.Close())
	if err != nil {
		return errors.Join(fmt.Errorf("story: %w", err), os.Remove(f.Name()))
	}
	return os.Rename(f.Name(), path)
}

// Story is the event stream of a run for the viewer.
type Story struct {
	path string
	file string // path of the story's file; empty: the story is made from the records
	run  *Run   // the records; nil if there is a file
}

// OpenStory opens the story of a run. path is the run's folder or a single record.
func OpenStory(path string) (*Story, error) {
	folder := path
	if filepath.Base(path) == recordFolder {
		folder = filepath.Dir(path)
	}
	s := &Story{path: path, file: filepath.Join(folder, StoryFile)}
	if info, err := os.Stat(s.file); err == nil && info.Mode().IsRegular() {
		f, _, _, err := openLines(s.file)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.file, err)
		}
		closeQuietly(f)
		return s, nil
	}
	s.file = ""
	var err error
	s.run, err = Open(path)
	return s, err
}

// openLines opens a story's file and reads its first line.
func openLines(path string) (f *os.File, lines *bufio.Reader, first []byte, err error) {
	if f, err = os.Open(path); err != nil {
		return nil, nil, nil, err
	}
	z, err := gzip.NewReader(f)
	if err == nil {
		lines = bufio.NewReader(z)
		first, err = lines.ReadBytes('\n')
	}
	if err == nil {
		err = checkVersion(first)
	}
	if err != nil {
		closeQuietly(f)
	}
	return f, lines, first, err
}

// Write writes the story's lines. If a file is damaged, the story ends early. The last line and the
// returned error then say so.
func (s *Story) Write(ctx context.Context, w io.Writer) error {
	out := newLineWriter(w)
	err := s.tell(ctx, out)
	if err != nil && ctx.Err() == nil && out.begun {
		err = fmt.Errorf("%s: the file is damaged, and only the part before the damage is shown: %w", s.path, err)
		out.put(out.last, viewer.Log{Who: "replay", Text: "the stream ends here: " + err.Error()})
	}
	return errors.Join(err, out.flush())
}

func (s *Story) tell(ctx context.Context, out *lineWriter) error {
	if s.file != "" {
		return copyStory(out, s.file)
	}
	if s.run.unchanged(ctx) {
		return s.run.Stream(ctx, out.put)
	}
	return s.run.retell(ctx, out.put)
}

// copyStory writes the lines of a story's file.
func copyStory(out *lineWriter, path string) error {
	f, lines, line, err := openLines(path)
	if err != nil {
		return fmt.Errorf("%s: %w", StoryFile, err)
	}
	defer closeQuietly(f)
	u, err := beginUpgrade(out, line)
	for err == nil {
		var next []byte
		if next, err = lines.ReadBytes('\n'); errors.Is(err, io.EOF) && len(next) == 0 {
			return nil
		}
		if err == nil {
			line, err = next, u.copy(next)
		}
	}
	out.last, _, _ = viewer.ReadLine(line) // zero if the line is not an event
	return fmt.Errorf("%s: %w", StoryFile, err)
}

func checkVersion(first []byte) error {
	_, e, err := viewer.ReadLine(first)
	if err != nil {
		return err
	}
	run, ok := e.(viewer.Run)
	if !ok {
		return errors.New("its first line does not describe a run")
	}
	if run.Version != viewer.Version {
		return fmt.Errorf("it has version %d, this program reads version %d", run.Version, viewer.Version)
	}
	return nil
}

// read calls take for each event of the story.
func (s *Story) read(ctx context.Context, take Put) error {
	return s.Write(ctx, &lineReader{take: take})
}

// lineWriter writes events as lines. After an error it does nothing.
type lineWriter struct {
	to    *bufio.Writer
	line  []byte
	begun bool
	last  time.Duration
	err   error
}

func newLineWriter(w io.Writer) *lineWriter { return &lineWriter{to: bufio.NewWriterSize(w, 1<<16)} }

func (l *lineWriter) put(at time.Duration, e viewer.Event) {
	if l.err != nil {
		return
	}
	l.last = at
	if l.line, l.err = viewer.AppendLine(l.line[:0], at, e); l.err == nil {
		l.copy(l.line)
	}
}

func (l *lineWriter) copy(line []byte) {
	if l.err == nil {
		l.begun = true
		_, l.err = l.to.Write(line)
	}
}

func (l *lineWriter) flush() error { return errors.Join(l.err, l.to.Flush()) }

// lineReader parses the lines that are written to it.
type lineReader struct {
	take Put
	rest []byte // the beginning of an incomplete line
}

func (l *lineReader) Write(text []byte) (int, error) {
	l.rest = append(l.rest, text...)
	for {
		line, rest, whole := bytes.Cut(l.rest, []byte("\n"))
		if !whole {
			l.rest = append(l.rest[:0], line...)
			return len(text), nil
		}
		at, e, err := viewer.ReadLine(line)
		if err != nil {
			return 0, err
		}
		if e != nil {
			l.take(at, e)
		}
		l.rest = rest
	}
}

package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/monitor/core"
	"gossiprpc/provider/registry"
)

// Run has the flight records of one run.
type Run struct {
	folder string             // the run's folder, or the folder of a single record
	lives  []*processLifetime // sorted by name and number, nodes last
	start  time.Time
	empty  []string // file names of records without any event
}

// processLifetime is one run of a process, from its start to its end, as recorded.
type processLifetime struct {
	path   string
	file   string // file name without the folder
	name   string // such as node3
	number int    // number of this start of the process, from 1
	header recording.Header
	ahead  time.Duration // how far its clock was ahead of the run's
	first  time.Time     // time of the first event, on the run's clock
	// hasVerdicts is set if the record stores the verdicts of its process.
	hasVerdicts bool
}

// recordFolder is the name of the folder for flight records in a run's folder.
const recordFolder = "records"

// Errors of [Open] for runs that have only just begun.
var (
	errNoRecord  = errors.New("no record with an event")
	errNoRecords = errors.New("no records")
)

var fileName = regexp.MustCompile(`^(.+)-([1-9][0-9]*)\.rec$`)

// Open reads the headers of all records in a run's folder, or of a single record.
func Open(path string) (*Run, error) {
	paths, err := recordPaths(path)
	if err != nil {
		return nil, err
	}
	r := &Run{folder: path}
	if info, err := os.Stat(path); err == nil && !info.IsDir() || filepath.Base(path) == recordFolder {
		r.folder = filepath.Dir(path)
	}
	for _, p := range paths {
		l, err := readLife(p)
		if err != nil {
			return nil, err
		}
		if l == nil {
			r.empty = append(r.empty, filepath.Base(p))
			continue
		}
		r.lives = append(r.lives, l)
		if r.start.IsZero() || l.first.Before(r.start) {
			r.start = l.first
		}
	}
	if len(r.lives) == 0 {
		return nil, fmt.Errorf("%s: %w", path, errNoRecord)
	}
	slices.SortFunc(r.lives, compareLives)
	return r, nil
}

func recordPaths(path string) ([]string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("records: %w", err)
	}
	if !info.IsDir() {
		return []string{path}, nil
	}
	for _, folder := range []string{filepath.Join(path, recordFolder), path} {
		paths, err := filepath.Glob(filepath.Join(folder, "*.rec"))
		if err != nil {
			return nil, fmt.Errorf("records: %w", err)
		}
		if len(paths) > 0 {
			return paths, nil
		}
	}
	return nil, fmt.Errorf("%s: %w in this folder or in its folder %s", path, errNoRecords, recordFolder)
}

// readLife reads the beginning of a record. It returns nil if the record has no event.
func readLife(path string) (*processLifetime, error) {
	l := &processLifetime{path: path, file: filepath.Base(path), number: 1}
	r, err := l.open()
	if errors.Is(err, recording.ErrNoHeader) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer r.close()
	l.header, l.hasVerdicts = r.Header, r.HasVerdicts
	l.name = l.header.Self.Name()
	if m := fileName.FindStringSubmatch(l.file); m != nil {
		l.name = m[1]
		if l.number, err = strconv.Atoi(m[2]); err != nil {
			return nil, fmt.Errorf("%s: %w", l.file, err)
		}
	}
	rec, err := r.Next()
	switch {
	case errors.Is(err, io.EOF):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("%s: %w", l.file, err)
	}
	l.ahead, err = recording.ReadAhead(path)
	l.first = rec.Time.Add(-l.ahead)
	return l, err
}

// compareLives sorts the monitor and the provider first, and node10 after node9.
func compareLives(a, b *processLifetime) int {
	return cmp.Or(compareNames(a.name, b.name), a.number-b.number)
}

// compareNames sorts names of processes in the same way.
func compareNames(a, b string) int { return cmp.Or(nodeNumber(a)-nodeNumber(b), strings.Compare(a, b)) }

// nodeNumber returns 3 for node3, and 0 for other names.
func nodeNumber(name string) int {
	n, err := strconv.Atoi(strings.TrimPrefix(name, "node"))
	if err != nil {
		return 0
	}
	return n
}

// rank returns the position of the life's events among simultaneous ones.
func (l *processLifetime) rank() int {
	process := slices.Index([]recording.Kind{recording.Monitor, recording.Provider}, l.header.Kind)
	if process < 0 {
		process = 2 + nodeNumber(l.name)
	}
	return process<<16 + l.number
}

// at converts a time on the run's clock to the time since the run's first event.
func (r *Run) at(t time.Time) time.Duration { return t.Sub(r.start) }

// record is the open flight record of a life.
type record struct {
	*recording.Reader
	file *os.File
}

// open opens the life's record and reads its header.
func (l *processLifetime) open() (record, error) {
	f, err := os.Open(l.path)
	if err != nil {
		return record{}, fmt.Errorf("record: %w", err)
	}
	reader, err := recording.NewReader(f)
	if err != nil {
		closeQuietly(f)
		return record{}, fmt.Errorf("%s: %w", l.file, err)
	}
	return record{reader, f}, nil
}

func (r record) close() { closeQuietly(r.file) }

// read calls take for each event of the life, and returns how its record ends.
func (l *processLifetime) read(ctx context.Context, take func(recording.Record)) (recording.End, error) {
	r, err := l.open()
	if err != nil {
		return recording.End{}, err
	}
	defer r.close()
	for event, err := range r.All() {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return recording.End{}, err
		}
		take(event)
	}
	return r.End(), nil
}

// machines has a constructor for the machine of each kind of process.
var machines = map[recording.Kind]func(settings json.RawMessage) (machine.Machine, error){
	recording.Node:     builder(process.New),
	recording.Monitor:  builder(core.New),
	recording.Provider: builder(registry.NewProvider),
}

func builder[C any, M machine.Machine](build func(C) (M, error)) func(json.RawMessage) (machine.Machine, error) {
	return func(settings json.RawMessage) (machine.Machine, error) {
		var c C
		if err := json.Unmarshal(settings, &c); err != nil {
			return nil, fmt.Errorf("settings: %w", err)
		}
		return build(c)
	}
}

// rebuild returns the machine that was recorded, in its initial state.
func (l *processLifetime) rebuild() (machine.Machine, error) {
	build, ok := machines[l.header.Kind]
	if !ok {
		return nil, fmt.Errorf("%s: a process of kind %q is unknown", l.file, l.header.Kind)
	}
	m, err := build(l.header.Settings)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", l.file, err)
	}
	return m, nil
}

package replay

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/viewer"
)

// diaryName is the name of the harness's diary in a run's folder.
const diaryName = "events.jsonl"

// verdictName is the name of the file with the verdict. The harness writes it when the run has
// ended.
const verdictName = "verdict.json"

// clusterDetail is the detail of the diary's first line, which describes the cluster.
type clusterDetail struct {
	Backend string          `json:"backend"`
	Nodes   int             `json:"nodes"` // number of nodes at the start; 0: unknown
	Seed    uint64          `json:"seed"`
	Began   time.Time       `json:"began"`  // on the cluster's clock
	Timing  protocol.Timing `json:"timing"` // zero: unknown
	// Addresses has the nodes by name. It is missing in older runs. Nodes that the user wrote have no
	// records that could tell their names.
	Addresses map[string]gossip.Address `json:"addresses"`
	// Python names the nodes that run a Python program.
	Python []string `json:"python"`
}

// began reports whether a life is the first one of a node that belonged to the cluster from the
// start. Nodes that were added later are introduced when they start.
func (c clusterDetail) began(l *processLifetime) bool {
	return l.header.Kind == recording.Node && l.number == 1 && (c.Nodes == 0 || nodeNumber(l.name) <= c.Nodes)
}

// diaryReader reads a run's diary. The first line describes the cluster.
type diaryReader struct {
	first   story.LoggedEvent
	cluster clusterDetail
	file    *os.File // nil if the run has no diary
	lines   *bufio.Reader
	number  int
	partial []byte // the beginning of a line that is still being written
}

// openDiary opens the harness's diary. If the run has none, the result is an empty diary.
func (r *Run) openDiary() (*diaryReader, error) {
	f, err := os.Open(filepath.Join(r.folder, diaryName))
	if errors.Is(err, fs.ErrNotExist) {
		return &diaryReader{lines: bufio.NewReader(strings.NewReader(""))}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("open the harness's diary: %w", err)
	}
	d := &diaryReader{file: f, lines: bufio.NewReader(f)}
	h, err := d.next()
	if errors.Is(err, io.EOF) {
		return d, nil // the run ended before the cluster had started
	}
	if err == nil && h.Event != "cluster" {
		err = fmt.Errorf("%s, line 1: %q, want cluster", diaryName, h.Event)
	}
	if err == nil {
		d.first, err = h, json.Unmarshal(h.Detail, &d.cluster)
	}
	if err != nil {
		d.close()
	}
	return d, err
}

func (d *diaryReader) close() { closeQuietly(d.file) }

// next returns the next line. It returns io.EOF after the last complete line. If the run is still
// going on, a later call may return more.
func (d *diaryReader) next() (story.LoggedEvent, error) {
	var h story.LoggedEvent
	line, err := d.lines.ReadBytes('\n')
	d.partial = append(d.partial, line...)
	if err != nil {
		return h, err
	}
	line, d.partial = d.partial, nil
	d.number++
	if err := json.Unmarshal(line, &h); err != nil {
		return h, fmt.Errorf("%s, line %d: %w", diaryName, d.number, err)
	}
	return h, nil
}

// when returns the time of a line since the run's first event.
func (r *Run) when(c clusterDetail, h story.LoggedEvent) time.Duration {
	wall := h.Time
	if !c.Began.IsZero() {
		wall = c.Began.Add(time.Duration(h.At * float64(time.Second)))
	}
	return max(0, wall.Sub(r.start))
}

// sawVerdicts calls put for each change of a verdict in a line of the diary.
func sawVerdicts(h story.LoggedEvent, index story.Index, put func(viewer.Verdict)) error {
	v := viewer.Verdict{Failed: h.Event == "declared dead", Forgotten: h.Event == "forgotten", By: []int{}}
	if !v.Failed && !v.Forgotten && h.Event != "declared alive" && h.Event != "agreement ended" {
		return nil
	}
	var names []string
	if err := json.Unmarshal(h.Detail, &names); err != nil {
		return err
	}
	for _, name := range names {
		if node, ok := index(name); ok {
			v.Node = node
			put(v)
		}
	}
	return nil
}

// readEnd reads the harness's verdict on the run. The result is empty if there is no verdict.
func readEnd(folder string) (viewer.EndOfRun, error) {
	text, err := os.ReadFile(filepath.Join(folder, verdictName))
	if errors.Is(err, fs.ErrNotExist) {
		return viewer.EndOfRun{}, nil
	}
	if err != nil {
		return viewer.EndOfRun{}, fmt.Errorf("verdict: %w", err)
	}
	var o struct {
		Verdict  string             `json:"verdict"`
		Reasons  []string           `json:"reasons"`
		Measures map[string]float64 `json:"measures"`
		Notes    []string           `json:"notes"`
	}
	if err := json.Unmarshal(text, &o); err != nil {
		return viewer.EndOfRun{}, fmt.Errorf("%s: %w", verdictName, err)
	}
	end := End(o.Verdict, o.Reasons, o.Measures)
	end.Notes = o.Notes
	return end, nil
}

// End returns the last event of a run. measures has the names of [history.Measures].
func End(verdict string, reasons []string, measures map[string]float64) viewer.EndOfRun {
	end := viewer.EndOfRun{Verdict: verdict, Text: strings.Join(reasons, "; ")}
	for _, m := range history.Measures {
		if v, ok := measures[m.Name]; ok {
			end.Measures = append(end.Measures, viewer.Figure{Title: m.Title, Value: history.Format(v)})
		}
	}
	return end
}

package dashboard

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"net/http"
	"os"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/textfile"
)

// snapshotJSON is the answer of /api/v1/snapshot.
type snapshotJSON struct {
	Monitor string     `json:"monitor"`
	Deaf    string     `json:"deaf"` // empty: the monitor hears enough
	Case    *caseJSON  `json:"case"` // null: none is running
	Nodes   []nodeJSON `json:"nodes"`
	Matrix  [][]int    `json:"matrix,omitempty"` // only when asked for
	Events  []string   `json:"events"`
}

type caseJSON struct {
	Title   string  `json:"title"`
	For     float64 `json:"running_s"`
	Waiting string  `json:"waiting"`
}

type nodeJSON struct {
	Address     gossip.Address `json:"address"`
	Failed      bool           `json:"failed"`
	Eligible    bool           `json:"eligible"`
	Heartbeat   *float64       `json:"heartbeat_age_s"` // null: there was none, or it is not known
	Incarnation int            `json:"incarnation"`     // 0: not known
	Suspecting  int            `json:"suspecting"`
	Observers   int            `json:"observers"`
	Trouble     string         `json:"trouble,omitempty"` // what keeps the node from taking part
}

// snapshot answers with the monitor's present state, including the suspect matrix if matrix=1.
func (d *Dashboard) snapshot(w http.ResponseWriter, r *http.Request) {
	s, _, err := d.readStatus(r.Context())
	if err != nil {
		d.refuse(w, err)
		return
	}
	form := snapshotJSON{Monitor: d.name, Deaf: s.Deaf, Nodes: []nodeJSON{}, Events: append([]string{}, s.Events...)}
	if s.Running != "" {
		form.Case = &caseJSON{s.Running, s.For.Seconds(), s.Waiting}
	}
	for _, n := range s.Nodes {
		f := nodeJSON{
			Address: n.Address, Failed: n.Failed, Eligible: n.Eligible, Incarnation: n.Incarnation,
			Suspecting: n.Suspecting, Observers: n.Observers, Trouble: n.Trouble,
		}
		if n.HeartbeatAge >= 0 {
			f.Heartbeat = new(n.HeartbeatAge.Seconds())
		}
		form.Nodes = append(form.Nodes, f)
	}
	if r.URL.Query().Get("matrix") == "1" {
		form.Matrix = [][]int{}
		for _, row := range s.Matrix {
			form.Matrix = append(form.Matrix, row.Cells(len(s.Nodes)))
		}
	}
	d.sendJSON(w, form)
}

// resultList answers with the results of all test cases: the objects of results.jsonl, if it is
// available, and the text of results.txt.
func (d *Dashboard) resultList(w http.ResponseWriter, r *http.Request) {
	form := struct {
		Results []json.RawMessage `json:"results"` // null: only the text is available
		Text    string            `json:"text"`
	}{}
	if d.records != "" {
		lines, err := os.ReadFile(d.records)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			d.refuse(w, err)
			return
		}
		form.Results = []json.RawMessage{}
		for line := range bytes.Lines(textfile.DecodeAppended(lines)) {
			if json.Valid(line) { // the last line may be incomplete
				form.Results = append(form.Results, bytes.TrimSpace(line))
			}
		}
	}
	text, err := d.monitor.Results(r.Context())
	if err == nil {
		form.Text = text
	} else if !isFault(err) { // a fault means that there are no results yet
		d.refuse(w, err)
		return
	}
	d.sendJSON(w, form)
}

func (d *Dashboard) sendJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(v); err != nil {
		d.log.Debug("cannot send the answer", "err", err)
	}
}

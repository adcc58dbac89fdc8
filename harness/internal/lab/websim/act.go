package websim

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/harness/scenario"
)

// Acts returns the actions that a page can request, in a simulation or in a lab.
func Acts() []string { return append(syntax.Having(syntax.InLab), "script", "new", "pace") }

// Act is the web UI's request for an action, with the arguments of that action:
//
//	{"do":"kill","nodes":["node4"]}       also interrupt, restart, pause and resume
//	{"do":"partition","nodes":["node4"]}  cuts these nodes off from all others
//	{"do":"loss","share":0.1}             drops this fraction of the messages between nodes
//	{"do":"heal"}                         ends loss and partition
//	{"do":"add"}                          starts one more node, up to 64
//	{"do":"pace","rate":20}               lets virtual time run 0.1 to 50 times as fast as real time; 0 pauses it
//	{"do":"menu","line":"1"}              types a line at the monitor's menu
//	{"do":"script","text":"..."}          runs a scenario script in place of the cluster
//	{"do":"new","protocol":"rr","nodes":8,"speed":5,"seed":7}
//
// The last action starts another cluster. Omitted values stay as they are, except that the seed is then random.
//
// Over HTTP, the lab answers {} on success. Otherwise it answers {"error":"...","line":3}, with status 400 (invalid),
// 403 (wrong token) or 409 (not possible now). The line is that of an error in a script.
type Act struct {
	Do    string   `json:"do"`
	Nodes []string `json:"nodes"` // for kill to partition: names of processes
	Share *float64 `json:"share"` // for loss
	Line  string   `json:"line"`  // for menu
	Text  string   `json:"text"`  // for script
	Rate  float64  `json:"rate"`  // for pace: seconds of virtual time in one real second
}

// ReadAct parses an act, such as {"do":"kill","nodes":["node4"]}, and checks everything
// that does not depend on a cluster. An act "new" is decoded into settings, which must
// have a field for "do". The caller must validate these settings.
func ReadAct(text []byte, settings any) (Act, error) {
	var a Act
	var kind struct {
		Do   string   `json:"do"`
		Rate *float64 `json:"rate"`
	}
	if err := json.Unmarshal(text, &kind); err != nil {
		return a, fmt.Errorf("act: %w", err)
	}
	if kind.Do == "pace" && kind.Rate == nil {
		return a, errors.New("pace: no rate: want 0.1 to 50, or 0 to pause")
	}
	into := any(&a)
	if kind.Do == "new" {
		a.Do, into = kind.Do, settings
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return a, fmt.Errorf("act: %w", err)
	}
	return a, a.check()
}

var processName = regexp.MustCompile(`^[a-z]+[0-9]*$`)

func (a Act) check() error {
	if !slices.Contains(Acts(), a.Do) {
		return fmt.Errorf("act %q: want one of %s", a.Do, strings.Join(Acts(), ", "))
	}
	if syntax.Lookup(a.Do).Has(syntax.OnNodes) {
		if len(a.Nodes) == 0 {
			return fmt.Errorf("%s: want at least one process, such as node3", a.Do)
		}
		for _, name := range a.Nodes {
			if !processName.MatchString(name) {
				return fmt.Errorf("%s: %q is not a process, want one such as node3 or monitor", a.Do, name)
			}
		}
	}
	switch a.Do {
	case "loss":
		if a.Share == nil || *a.Share < 0 || *a.Share > 1 {
			return errors.New("loss: want a share from 0 to 1")
		}
	case "pace":
		if a.Rate != 0 && (a.Rate < 0.1 || a.Rate > 50) {
			return fmt.Errorf("pace: rate %g: want 0.1 to 50, or 0 to pause", a.Rate)
		}
	case "menu":
		// The line becomes part of a script.
		if a.Line == "" || strings.ContainsAny(a.Line, "\r\n#$'\"") {
			return fmt.Errorf("menu: %q: want a line of the monitor's menu", a.Line)
		}
	case "script":
		return scenario.CheckGuest(ScriptName, []byte(a.Text))
	}
	return nil
}

// Command returns the act as a line of a script. The act must come from [ReadAct], and must not be script, new or pace.
func (a Act) Command() string {
	switch c := syntax.Lookup(a.Do); {
	case c.Verb == timeline.Partition: // the nodes form one group
		return a.Do + " " + strings.Join(a.Nodes, ",")
	case c.Has(syntax.OnNodes):
		return a.Do + " " + strings.Join(a.Nodes, " ")
	case c.Verb == timeline.Loss:
		return a.Do + " " + strconv.FormatFloat(*a.Share, 'g', -1, 64)
	case c.Verb == timeline.Menu:
		return a.Do + " " + a.Line
	}
	return a.Do
}

package replay_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/consensus"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/testfile"
)

// TestTranscripts checks the whole output for a run in which node6 was killed and came back.
func TestTranscripts(t *testing.T) {
	run := killed(t, "rr").write()
	datadriven.RunTest(t, "testdata/killed.txt", func(t *testing.T, d *datadriven.TestData) string {
		var out bytes.Buffer
		if err := ask(t, &out, run, d); err != nil {
			fmt.Fprintln(&out, "error:", err)
		}
		return out.String()
	})
}

func ask(t *testing.T, out *bytes.Buffer, path string, d *datadriven.TestData) error {
	story, err := replay.OpenStory(path)
	if err != nil {
		return err
	}
	var name string
	switch d.Cmd {
	case "replay":
		_, err := replay.Folder(t.Context(), out, path)
		return err
	case "at":
		var when string
		d.ScanArgs(t, "when", &when)
		d.ScanArgs(t, "of", &name)
		at, err := time.ParseDuration(when)
		if err != nil {
			t.Fatal(err)
		}
		return story.At(t.Context(), out, at, name)
	case "why":
		d.ScanArgs(t, "of", &name)
		return story.Why(t.Context(), out, name)
	}
	t.Fatalf("%s: unknown word %q", d.Pos, d.Cmd)
	return nil
}

// received is a message that a node has received.
type received struct {
	at   string // in the format of At
	from gossip.Address
	gossip.Message
}

// tells reports whether the message contains news of an endpoint.
func (r received) tells(endpoint gossip.Address) bool {
	var ok bool
	switch m := r.Message.(type) {
	case gossip.Syn:
		_, ok = m.Digest.Get(endpoint)
	case gossip.Gossip:
		_, ok = m.Digest.Get(endpoint)
	case gossip.Ack:
		_, ok = m.States.Get(endpoint)
	case gossip.Ack2:
		_, ok = m.States.Get(endpoint)
	}
	return ok
}

var row = regexp.MustCompile(`(?m)^(node\d+) +(\d+) +(\d+) +([\d.]+) s +(\S+) \((\w+)\) +(due at|since) ([\d.]+) s`)

// TestAtShowsWhatTheNodeHad compares the output of At with the simulated node and with the messages
// that it has received.
func TestAtShowsWhatTheNodeHad(t *testing.T) {
	for _, s := range protocol.All() {
		for _, end := range []time.Duration{12 * time.Second, 27 * time.Second, 41400 * time.Millisecond, 55 * time.Second} {
			t.Run(fmt.Sprint(s.Name, " ", end), func(t *testing.T) {
				r := rehearse(t, s.Name, 8)
				var messages []received
				r.Observe(sim.Hooks{Step: func(step sim.Step) {
					if m, ok := step.Event.(protocol.Receive); ok && step.Name == "node3" {
						messages = append(messages, received{seconds(step.At), m.From, m.Message})
					}
				}})
				r.At(20*time.Second, func() { r.Kill("node6") })
				r.Run(end)
				known := slices.Collect(r.Node("node3").Endpoints())
				round, _ := r.Node("node3").NextRound()
				r.Run(5 * time.Second) // so that the story contains the next round
				printed := at(t, r.write(), end, "node3")
				compareRows(t, known, printed, messages)
				next := fmt.Sprintf("next round: %d at %s s", round.Number, seconds(round.At.Sub(started)))
				if !strings.Contains(printed, next) {
					t.Errorf("printed without %q:\n%s", next, printed)
				}
			})
		}
	}
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }

func compareRows(t *testing.T, known []protocol.Endpoint, printed string, messages []received) {
	rows := row.FindAllStringSubmatch(printed, -1)
	if len(rows) != len(known) {
		t.Fatalf("%d rows, want %d:\n%s", len(rows), len(known), printed)
	}
	for i, e := range known {
		f := rows[i]
		from := gossip.Address(f[5] + ":5000")
		if f[5] == "itself" {
			from = e.Address
		}
		want := []string{e.Address.Name(), fmt.Sprint(e.Generation), fmt.Sprint(e.Heartbeat), seconds(e.Heard.Sub(started))}
		if !slices.Equal(f[1:5], want) {
			t.Errorf("row %q, want %q", f[1:5], want)
		}
		if (f[7] == "since") != e.Suspected || !e.Suspected && f[8] != seconds(e.Due.Sub(started)) {
			t.Errorf("row %q, the node has %+v", f[0], e)
		}
		if !slices.ContainsFunc(messages, func(m received) bool {
			return m.at == f[4] && m.from == from && m.Kind() == f[6] && (from == e.Address || m.tells(e.Address))
		}) {
			t.Errorf("no such message came in: %q", f[0])
		}
	}
}

// TestWhyTellsWhatHappened compares the output of Why with the events of the same simulation.
func TestWhyTellsWhatHappened(t *testing.T) {
	for _, s := range protocol.All() {
		r := rehearse(t, s.Name, 8)
		since := map[string]string{} // by observer
		var last, verdict string
		r.Observe(sim.Hooks{
			Step: func(step sim.Step) {
				for _, e := range step.Effects {
					if o, ok := e.(protocol.OpinionChanged); ok && o.Suspected && o.Peer == "node6:5000" && verdict == "" {
						since[step.Name], last = seconds(step.At), step.Name
					}
				}
			},
			Input: func(_ time.Time, _ consensus.Input, events []consensus.Event) {
				for _, e := range events {
					if e.Kind == consensus.Failed && e.Node == "node6:5000" {
						verdict = seconds(r.Elapsed())
					}
				}
			},
		})
		r.Run(30 * time.Second)
		r.Kill("node6")
		r.Run(time.Minute)
		out := why(t, r.write(), "node6")
		wanted := []string{"declared failed at " + verdict + " s", "; 7 observers suspected it", "after " + last + " began"}
		for name, at := range since {
			wanted = append(wanted, at+" s: ")
			if !regexp.MustCompile(`(?m)^` + name + ` .* ` + regexp.QuoteMeta(at) + ` s: `).MatchString(out) {
				t.Errorf("%s: no row says that %s began at %s", s.Name, name, at)
			}
		}
		for _, want := range wanted {
			if !strings.Contains(out, want) {
				t.Errorf("%s: without %q", s.Name, want)
			}
		}
		checkChain(t, out)
		if t.Failed() {
			t.Fatalf("%s:\n%s", s.Name, out)
		}
	}
}

var (
	hopLine = regexp.MustCompile(`(?m)^  ([\d.]+) s  (\S+) to (\S+), \w+$`)
	lastRow = regexp.MustCompile(`(?m)^(\S+) +([\d.]+) s .*, the last$`)
)

// checkChain checks the path of the last news in the output of Why. It must begin at the dead node
// and end at the last observer, and each sender must have received the news before.
func checkChain(t *testing.T, printed string) {
	t.Helper()
	holder, at := "node6", ""
	for _, hop := range hopLine.FindAllStringSubmatch(printed, -1) {
		if hop[2] != holder || hop[1] < at {
			t.Errorf("%s had the news, but %q", holder, hop[0])
		}
		at, holder = hop[1], hop[3]
	}
	if !strings.Contains(printed, "the last observer to hear of it was "+holder+", ") || holder == "node6" {
		t.Errorf("the chain ends at %s", holder)
	}
	// Of several observers that heard the news at the same time, the chain must lead to the one that the table marks.
	if row := lastRow.FindStringSubmatch(printed); row != nil && row[2] == at && row[1] != holder {
		t.Errorf("the chain ends at %s, but the table marks %s as the last", holder, row[1])
	}
}

// TestWhyAdmitsWhatARecordLacks cuts off node2's record before node2 begins to suspect node6. The
// output must say so.
func TestWhyAdmitsWhatARecordLacks(t *testing.T) {
	path := killed(t, "rr").write()
	record := filepath.Join(path, "records", "node2-1.rec")
	info, err := os.Stat(record)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(record, info.Size()*35/90); err != nil {
		t.Fatal(err)
	}
	out := why(t, path, "node6")
	lacking := regexp.MustCompile(`(?m)^node2 .* unknown: its record ends at [\d.]+ s$`)
	if !lacking.MatchString(out) || strings.Contains(out, ", the last") ||
		!strings.Contains(out, "; 7 observers suspected it, and the last of them is not recorded") {
		t.Errorf("printed\n%s", out)
	}
}

// TestAnswersAboutANodeWithoutARecord asks about a node that was killed and came back, such as a Python node.
func TestAnswersAboutANodeWithoutARecord(t *testing.T) {
	run := runScript(t, "cluster 4 brr", "await settled", "kill node4", "await dead node4", "restart node4",
		"sleep 10s").Folder
	want := regexp.MustCompile(`it was killed at [\d.]+ s\n`).FindString(why(t, run, "node4"))
	for _, file := range []string{replay.StoryFile, "records/node4-1.rec", "records/node4-2.rec", "records/node2-1.rec"} {
		if err := os.Remove(filepath.Join(run, file)); err != nil {
			t.Fatal(err)
		}
	}
	if got := why(t, run, "node4"); want == "" || !strings.Contains(got, want) {
		t.Errorf("printed\n%swithout %q", got, want)
	}
	if got := at(t, run, time.Hour, "node2"); !strings.Contains(got, "no flight record") {
		t.Errorf("printed\n%s", got)
	}
}

// TestWhyOfASingleRecord asks single records. The monitor's record contains its verdicts and the
// observers' reports. Other records contain no verdicts.
func TestWhyOfASingleRecord(t *testing.T) {
	records := filepath.Join(killed(t, "rr").write(), "records")
	const unknown = "node6 (node6:5000): the monitor's verdicts are not recorded here\n"
	monitor := why(t, filepath.Join(records, "monitor-1.rec"), "node6")
	for _, want := range []string{"declared failed at ", ": reported\n", "reported its suspicion (51.002 s); 7 "} {
		if !strings.Contains(monitor, want) {
			t.Errorf("printed\n%swithout %q", monitor, want)
		}
	}
	if got := why(t, filepath.Join(records, "node1-1.rec"), "node6"); got != unknown {
		t.Errorf("printed\n%s, want\n%s", got, unknown)
	}
	alone := filepath.Join(otherRules(t, filepath.Dir(records)), "records", "monitor-1.rec")
	if got := why(t, alone, "node6"); !strings.Contains(got, "under other rules") || !strings.HasSuffix(got, monitor) {
		t.Errorf("under other rules printed\n%s, want\n%s", got, monitor)
	}
	// An earlier version of the format has no verdicts.
	earlier := bare(t, otherRules(t, storedRun(t, beforeStories+"single-rr-8")), "monitor-1.rec")
	text := testfile.Read(t, earlier)
	text[len("gossiprc")] = 4
	write(t, filepath.Dir(earlier), "monitor-1.rec", string(text))
	if got := why(t, earlier, "node6"); !strings.Contains(got, "were not kept") || !strings.HasSuffix(got, unknown) {
		t.Errorf("for version 4 printed\n%s, want\n%s", got, unknown)
	}
}

package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
)

// TestTranscripts gives the messages in testdata/*.txt to judges, and compares their complaints with the
// expected ones. Intervals are 0.2, 0.6 and 2 s, and the node is the third of eight in the ring. A line is
//
//	TIME FROM TO WHAT ...       FROM..TO/EVERY instead of TIME repeats the message
//	TIME rounds peer1 peer2 ... gossip of the node to these peers, one each 0.6 s
//
// WHAT is register, beat, vector peer1=0 peer2=1, or a message: syn, ack, ack2 or gossip, with versions
// such as node=5 or peer1=7.12 (generation and heartbeat) and, in an ack, want=peer1. These words end a
// line: open, lost, fault TEXT, returns TEXT.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var name string
			d.MaybeScanArgs(t, "protocol", &name)
			spec, _ := catalog.ByName(cmp.Or(name, "random"))
			tr := transcriptOf(t, spec, d.Input)
			c := judgeNamed(t, d)(tr)
			if c == nil {
				return "pass\n"
			}
			text := fmt.Sprintf("expected: %s\ncame: %s\nhint: %s\n", c.Expected, c.Came, c.Hint)
			if c.Final {
				text += "final\n"
			}
			return text
		})
	})
}

var news = News{
	Of: "peer2", Version: Version{7, 12}, What: "a higher heartbeat", Told: time.Second, Rule: "The higher one wins.",
}

func judgeNamed(t *testing.T, d *datadriven.TestData) Judge {
	trouble := Trouble{What: "the seed does not answer", Hint: "Catch it.", Since: time.Second}
	judges := map[string]Judge{
		"misuse": Misuse, "registers": Registers, "beats": Beats, "greets": Greets, "answers-ack": AnswersAck,
		"answers-syn": AnswersSyn("peer2"), "rounds": Rounds, "adopts": Adopts(news), "keeps": Keeps(news, Version{8, 1}),
		"rises": Rises, "hears": Hears, "suspects": Suspects("peer2", time.Second), "clears": Clears("peer2", time.Second),
		"survives": Survives(trouble), "tries": Tries(time.Second, 2, "Try again.", Monitor),
	}
	j, ok := judges[d.Cmd]
	if !ok {
		t.Fatalf("%s: no judge %s", d.Pos, d.Cmd)
	}
	return j
}

func transcriptOf(t *testing.T, spec protocol.Spec, text string) Transcript {
	tr := Transcript{
		Parameters: catalog.DefaultParameters(spec), Addresses: map[string]gossip.Address{},
		Ring: []string{"peer1", "peer2", Node, "peer3", "peer4", "peer5", "peer6", "peer7"},
	}
	tr.Timing = tr.Timing.Scaled(5)
	for _, name := range append([]string{Monitor, Provider}, tr.Ring...) {
		tr.Addresses[name] = gossip.Address(name + ":1")
	}
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		first, last, every := times(t, words[0])
		if words[1] == "rounds" {
			for i, to := range words[2:] {
				m := message(t, tr, []string{Node, to, "gossip", "node=1"})
				m.At = first + time.Duration(i)*tr.Timing.Gossip
				tr.Messages = append(tr.Messages, m)
			}
			continue
		}
		for at := first; at <= last; at += every {
			m := message(t, tr, words[1:])
			m.At = at
			tr.Messages = append(tr.Messages, m)
		}
	}
	slices.SortStableFunc(tr.Messages, func(a, b Message) int { return cmp.Compare(a.At, b.At) })
	if len(tr.Messages) > 0 {
		tr.Now = tr.Messages[len(tr.Messages)-1].At
	}
	return tr
}

// times parses 1.5 or 1..3/0.2.
func times(t *testing.T, text string) (first, last, every time.Duration) {
	span, step, _ := strings.Cut(text, "/")
	from, to, repeated := strings.Cut(span, "..")
	if !repeated {
		to, step = from, "1"
	}
	for i, into := range []*time.Duration{&first, &last, &every} {
		d, err := time.ParseDuration([]string{from, to, step}[i] + "s")
		if err != nil {
			t.Fatal(err)
		}
		*into = d
	}
	return first, last, every
}

func message(t *testing.T, tr Transcript, words []string) Message {
	m := Message{From: words[0], To: words[1]}
	own := tr.Addresses[m.From]
	var d gossip.Digest
	var states gossip.StateMap
	var vector gossip.FaultVector
	var wanted []gossip.Address
	for i, w := range words[3:] {
		of, value, _ := strings.Cut(w, "=")
		a := tr.Addresses[of]
		generation, beat, both := strings.Cut(value, ".")
		if !both {
			generation, beat = "7", value
		}
		g, _ := strconv.Atoi(generation)
		n, _ := strconv.Atoi(beat)
		rest := strings.Join(words[4+i:], " ")
		switch of {
		case "open", "lost":
			m.Open, m.Lost = of == "open", of == "lost"
		case "fault":
			m.Refused = rest
		case "returns":
			m.Returned = rest
		case "as":
			own = gossip.Address(value)
		case "want":
			wanted = append(wanted, tr.Addresses[value])
		default:
			d = append(d, gossip.DigestEntry{Address: a, Generation: int32(g), Heartbeat: int32(n)})
			states = append(states, gossip.EndpointState{Address: a, Generation: int32(g), Heartbeat: int32(n)})
			vector = append(vector, gossip.Suspicion{Address: a, Suspected: n == 1})
		}
		if m.Refused+m.Returned != "" {
			break
		}
	}
	requests := map[string]machine.Request{
		"register": machine.Register{Node: own}, "beat": machine.Heartbeat{Node: own},
		"vector": machine.Suspects{Node: own, Vector: gossip.NewFaultVector(vector)},
		"syn":    machine.Message{From: own, Message: gossip.Syn{Digest: gossip.NewDigest(d)}},
		"ack":    machine.Message{From: own, Message: gossip.Ack{Wanted: wanted, States: gossip.NewStateMap(states)}},
		"ack2":   machine.Message{From: own, Message: gossip.Ack2{States: gossip.NewStateMap(states)}},
		"gossip": machine.Message{From: own, Message: gossip.Gossip{Digest: gossip.NewDigest(d)}},
	}
	methods := map[string]string{
		"register": "setMapping", "beat": "setheartbeatTime", "vector": "updateSuspectMatrix", "syn": "acceptSyn",
		"ack": "acceptAck", "ack2": "acceptAck2", "gossip": "receiveGossip",
	}
	m.Method = cmp.Or(methods[words[2]], words[2])
	if m.From != Node || m.Refused == "" && !m.Lost {
		m.Request = requests[words[2]]
	}
	return m
}

// TestMethods compares the methods that explanations name with those of the wire.
func TestMethods(t *testing.T) {
	for process, real := range map[string]map[string]bool{
		Monitor:  keys(wire.MonitorMethods(struct{ wire.MonitorHandler }{})),
		Provider: keys(wire.ProviderMethods(nil)), Seed: keys(wire.NodeMethods(nil)),
	} {
		for name, form := range Methods(process) {
			if !real[name] || !strings.HasPrefix(form, name+"(") {
				t.Errorf("%s has no method %s, or its form is not %s", process, name, form)
			}
		}
	}
}

func keys[V any](m map[string]V) map[string]bool {
	all := map[string]bool{}
	for k := range m {
		all[k] = true
	}
	return all
}

package scenario

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/script/timeline"
	"gossiprpc/internal/gossip"
)

// opinionated has the nodes 1 to 4. Each view has a letter for each node: alive, suspected, failed, or - for none.
type opinionated struct {
	harness.Cluster
	views []string
}

func (opinionated) Nodes() []string { return strings.Fields("1 2 3 4") }

func (opinionated) Address(node string) gossip.Address { return gossip.Address(node) }

func (opinionated) Now() time.Time { return time.Time{} }

func (c opinionated) Views(_ context.Context, nodes ...string) (views []harness.View, _ error) {
	opinions := map[rune]harness.Opinion{'a': harness.Alive, 's': harness.Suspected, 'f': harness.Failed}
	for _, node := range nodes {
		view := harness.View{}
		for i, letter := range c.views[node[0]-'1'] {
			view[c.Address(c.Nodes()[i])] = opinions[letter]
		}
		views = append(views, view)
	}
	return views, nil
}

// viewsOf returns the views of an opinionated cluster after an action.
func viewsOf(views string, a timeline.Action) *nodeViews {
	c, t := opinionated{views: strings.Fields(views)}, &timeline.Timeline{}
	for _, a := range []timeline.Action{{Verb: timeline.Start, Processes: c.Nodes()}, a} {
		t.Begin(c.Now(), t.State().Orient(a))
		t.End(c.Now(), c.Now())
	}
	m := &metrics{cluster: c, timeline: t, watcher: history.Watch(c, true)}
	return &nodeViews{Deciding: c, setup: &setup{}, timeline: t, metrics: m}
}

func TestWhoseViewsMakeTheVerdict(t *testing.T) {
	for _, c := range []struct{ when, up, views, want string }{ // want: alive, dead, signs of life
		{"nobody knows anybody", "1234", "a--- -a-- --a- ---a", "[] [] []"},
		{"all know each other", "1234", "aaaa aaaa aaaa aaaa", "[1 2 3 4] [] [1 2 3 4]"},
		{"one still only suspects", "123", "aaaf aaaf aaas aaaa", "[1 2 3 4] [] [1 2 3]"},
		{"all who knew it have noticed a death", "123", "aaaf aaaf aaa- aaaa", "[1 2 3] [4] [1 2 3]"},
		{"a running node is declared failed", "123", "aaff aaff aaaf aaaa", "[1 2] [3 4] [1 2]"},
		{"a node is cut off", "12", "aaff aaff ffaf aaaa", "[1 2] [3 4] [1 2]"},
		{"a partition names all nodes", "", "aaff aaff ffaf aaaa", "[3] [1 2 4] [3]"},
	} {
		partition := timeline.Action{Verb: timeline.Partition}
		for _, name := range []string{"3", "1", "2", "4"} {
			if !strings.Contains(c.up, name) {
				partition.Groups = append(partition.Groups, []string{name})
			}
		}
		j := viewsOf(c.views, partition)
		alive, dead, err := j.AliveDead(t.Context())
		signs, errSigns := j.Signs(t.Context())
		if got := fmt.Sprint(alive, dead, signs); got != c.want || err != nil || errSigns != nil {
			t.Errorf("%s: %s, %v, %v, want %s", c.when, got, err, errSigns, c.want)
		}
	}
}

func TestOnlyRunningNodesOfTheFirstGroupJudge(t *testing.T) {
	for _, fault := range []string{"kill", "pause", "unplug"} {
		out := inSim(t, 1, "cluster 7 brr monitor=off; await settled; partition node1..node6 node7; "+fault+
			" node1; await dead node1 node7")
		if out.Verdict != harness.Pass {
			t.Errorf("%s: %s %q", fault, out.Verdict, out.Reasons)
		}
	}
}

// Only the group that the script names first declares node2 failed, because node2 is in the other one.
func TestTheFirstGroupJudgesIfNoOtherNodeRuns(t *testing.T) {
	const partition = "partition node3..node6 node1,node2"
	for _, fault := range []string{"kill node7", "pause node7", "unplug node7"} {
		for _, lines := range []string{fault + "; " + partition, partition + "; " + fault} {
			out := inSim(t, 1, "cluster 7 brr monitor=off; await settled; "+lines+"; await dead node2 node7")
			if out.Verdict != harness.Pass {
				t.Errorf("%s: %s %q", lines, out.Verdict, out.Reasons)
			}
		}
	}
}

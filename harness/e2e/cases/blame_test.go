package cases_test

import (
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door"
	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/harness"
	"gossiprpc/internal/needs"
)

// addImpatient adds all-to-all with a T_fail that is shorter than the start of a cluster.
var addImpatient = sync.OnceValue(func() error {
	kind := textbook.AllToAll
	kind.Name, kind.New = "impatient", func(n door.Node) door.Detector {
		n.Fail = 1500 * time.Millisecond
		return textbook.AllToAll.New(n)
	}
	return catalog.Add(kind)
})

// With a short T_fail, a node declares its seed dead before the seed has started.
func TestVerdictBeforeTheFirstStartIsRight(t *testing.T) {
	needs.Seconds(t)
	if err := addImpatient(); err != nil {
		t.Fatal(err)
	}
	o := options(t, "impatient", 4, 1)
	for o.Alone = true; o.Seed <= 40; o.Seed++ {
		wantPasses(t, o, "single")
	}
}

func TestFailureNamesTheAccuser(t *testing.T) {
	o := options(t, "classic", 8, 1)
	o.Alone = true
	out := runText(t, o, "calm", "cluster 8 classic\nawait joined\nrepeat 100 sleep 1s ; expect alive others\n")
	want := regexp.MustCompile(`but node\d declared it failed.*classic needs a T_fail of about 31.5 s at 8 nodes, and has 10`)
	if reasons := strings.Join(out.Reasons, " "); out.Verdict != harness.Fail || !want.MatchString(reasons) {
		t.Errorf("%s %q, want a failure that matches %s", out.Verdict, out.Reasons, want)
	}
}

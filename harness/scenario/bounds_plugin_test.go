package scenario_test

import (
	"testing"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/door"
	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
)

// errHasty is the result of adding a detector whose timeout is 5 s, whatever T_fail is.
var errHasty = catalog.Add(door.Kind{
	Name:  "hasty",
	Bound: func(door.Settings, int) time.Duration { return 5 * time.Second },
	New: func(n door.Node) door.Detector {
		n.Fail = 5 * time.Second
		return textbook.AllToAll.New(n)
	},
})

func TestTheBoundOfAPlugInHoldsForEachJudge(t *testing.T) {
	if errHasty != nil {
		t.Fatal(errHasty)
	}
	for _, settings := range []string{"monitor=on", "monitor=on fail=60s", "monitor=off", "monitor=off fail=60s"} {
		o := simtest.Options(t, 7)
		o.Unrecorded = true
		text := "cluster 4 hasty " + settings + "\nawait joined\nkill node3\nawait dead node3 within bound\n"
		if out, err := scenario.Run(t.Context(), o, "hasty.txt", []byte(text)); err != nil || out.Verdict != harness.Pass {
			t.Errorf("%s: %v, %s: %v", settings, err, out.Verdict, out.Reasons)
		}
	}
}

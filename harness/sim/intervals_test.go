package sim_test

import (
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/needs"
)

// TestBoundsFollowTheIntervals changes one interval at a time. A correct detector must still meet its time limits.
func TestBoundsFollowTheIntervals(t *testing.T) {
	needs.Seconds(t)
	const deaths = "\nawait joined\nkill node8\nawait dead node8\nkill node2 node5\nawait dead node2 node5\n" +
		"restart node8\nawait alive node8\n"
	clusters := []string{
		"library heartbeat=1s", "library gossip=1s", "library fail=10s", "swim heartbeat=4s fail=6s monitor=off",
	}
	for _, name := range catalog.Choices() {
		for _, interval := range []string{"heartbeat=4s", "heartbeat=200ms", "gossip=1s", "fail=1m"} {
			clusters = append(clusters, name+" "+interval+" monitor=on")
			if name != "swim" || interval != "gossip=1s" { // swim has no gossip rounds
				clusters = append(clusters, name+" "+interval+" monitor=off")
			}
		}
	}
	for _, cluster := range clusters {
		t.Run(cluster, func(t *testing.T) {
			name, _, _ := strings.Cut(cluster, " ")
			o, runs := options(t, name, 8), 1
			o.Unrecorded = true
			if strings.HasSuffix(cluster, "heartbeat=4s monitor=off") {
				runs = 6 // the time of a vote then depends much on the phases of the heartbeats
			}
			script := "cluster 8 " + cluster
			if cluster == "classic heartbeat=4s monitor=off" {
				script += "\nallow dead others" // classic has false failures at the default T_fail
			}
			for range runs {
				runScript(t, o, "intervals.txt", script+deaths)
				o.Seed--
			}
		})
	}
}

// SWIM spreads the news of a join once in each heartbeat interval, so the limit must grow with that interval.
func TestJoinLimitFollowsTheHeartbeat(t *testing.T) {
	runScript(t, options(t, "swim", 24), "join.txt",
		"cluster 24 swim heartbeat=9s monitor=off\nawait joined\nexpect alive others\n")
}

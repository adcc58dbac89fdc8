package browser

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/lab/server"
	"gossiprpc/harness/internal/lab/simfeed"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/viewer"
)

// wronglyAlive checks that a verdict does not bring a killed node back.
func wronglyAlive(ctx context.Context, t *testing.T, _ *simulated) {
	visit(ctx, t, serveStream(t, recordRun(t, func(w *simfeed.World) {
		w.Act("kill", []string{"node8"}, "")
		w.Kill("node8")
		w.Run(30 * time.Second)
		w.Tell(viewer.Verdict{Node: 7, False: true})
		w.Run(2 * time.Second)
		w.Tell(viewer.Verdict{Node: 7, Failed: true})
	})))
	for at, want := range map[float64]string{
		51: "node8 is still dead. The monitor wrongly declared it alive at 50.00 s.",
		52: "node8 was declared failed 32.0 s after the death.",
	} {
		if got := seeks(ctx, t, at); got != want {
			t.Errorf("at %v s the headline says %q, want %q", at, got, want)
		}
	}
	press(ctx, t, "3")
	await(ctx, t, "the log names the mistake", shows("log")+`.includes('wrong verdict: node8 is declared alive')`)
}

// verdictStands checks that the page explains a verdict while an observer reports the node as alive.
func verdictStands(ctx context.Context, t *testing.T, _ *simulated) {
	visit(ctx, t, serveStream(t, recordRun(t, func(w *simfeed.World) {
		w.Kill("node8")
		w.Run(30 * time.Second)
		w.Tell(viewer.Cell{By: 2, Of: 7})
		w.Run(2 * time.Second)
	}))+"#node=8")
	for at, want := range map[float64]bool{49: false, 51: true} {
		seeks(ctx, t, at)
		card, panel := evaluate[string](ctx, t, shows("verdict")), evaluate[string](ctx, t, shows("node-parts"))
		if strings.Contains(card, "no new sign of life") != want || strings.Contains(panel, "suspected by node3") != want {
			t.Errorf("at %v s the page says %q and %q", at, card, panel)
		}
	}
}

// withdrawnSuspicion checks that the page does not deny a suspicion that has ended.
func withdrawnSuspicion(ctx context.Context, t *testing.T, _ *simulated) {
	stream := append(recordRun(t, func(*simfeed.World) {}), `{"t":21,"k":"faults","down":{"node8":"killed"}}
		{"t":22,"k":"cell","by":0,"of":7,"suspect":true}
		{"t":23,"k":"cell","by":0,"of":7,"suspect":false}
		{"t":31,"k":"log"}
		{"t":32,"k":"cell","by":1,"of":7,"suspect":true}`...)
	denial := regexp.MustCompile(`(has|have)( not)? (timed out|reported)`)
	unrecorded := regexp.MustCompile(`"k":"(heard|start)"`).ReplaceAll(stream, []byte(`"k":"unknown"`))
	for _, lines := range [][]byte{stream, unrecorded} {
		visit(ctx, t, serveStream(t, lines)+"#node=8")
		for _, at := range []float64{23, 31, 32} {
			got := seeks(ctx, t, at)
			for _, part := range []string{"verdict", "node-head", "node-parts"} {
				got += evaluate[string](ctx, t, shows(part))
			}
			if denial.MatchString(got) {
				t.Errorf("at %v s the page says %q", at, got)
			}
		}
	}
}

// noPrediction checks that the page promises no verdict on a silent node, whatever the observers say. The monitor may
// know more than the stream shows: a Python node that waits for a hung peer sends no heartbeats, but still runs.
func noPrediction(ctx context.Context, t *testing.T, _ *simulated) {
	const suspects = `{"t":31,"k":"cell","by":%d,"of":7,"suspect":true}`
	const ineligible = `{"t":31,"k":"voice","node":%d,"eligible":false}`
	prediction := regexp.MustCompile(`will (be declared|declare|fail)`)
	for _, c := range []struct {
		observers   int
		event, want string
	}{
		{6, suspects, "suspected by 6 of 7 observers; 1 observer reports it alive."},
		{7, suspects, "suspected by 7 of 7 observers; no observer reports it alive."},
		{7, ineligible, "no other observer counts now; no observer reports it alive."},
	} {
		stream := recordRun(t, func(*simfeed.World) {})
		for observer := range c.observers {
			stream = fmt.Appendf(stream, c.event+"\n", observer)
		}
		visit(ctx, t, serveStream(t, stream)+"#node=8")
		seeks(ctx, t, 31)
		if got := evaluate[string](ctx, t, shows("node-head")); !strings.HasSuffix(got, c.want) {
			t.Errorf("the panel says %q, want it to end with %q", got, c.want)
		}
		if got := prediction.FindString(evaluate[string](ctx, t, "document.body.innerText")); got != "" {
			t.Errorf("beside %q, the page says %q", c.want, got)
		}
	}
}

// agreementEnds ends a verdict of the nodes by a juror that has never shared it. Nobody declares the node alive.
func agreementEnds(ctx context.Context, t *testing.T, _ *simulated) {
	stream := append(recordRun(t, func(*simfeed.World) {}), `{"t":21,"k":"faults","down":{"node8":"killed"}}
		{"t":30,"k":"verdict","node":7,"failed":true,"by":[0,1]}
		{"t":40,"k":"verdict","node":7,"failed":false,"by":[2]}`...)
	stream = bytes.Replace(stream, []byte(`"k":"run",`), []byte(`"k":"run","alone":true,`), 1)
	visit(ctx, t, serveStream(t, stream)+"#panel=log")
	got := seeks(ctx, t, 40) + evaluate[string](ctx, t, shows("log"))
	if strings.Contains(got, "alive") || strings.Count(got, "no longer agree") != 2 {
		t.Errorf("headline and log say %q", got)
	}
}

// accusedAfterAReturn checks that a mistake after a node's return does not count as part of that return.
func accusedAfterAReturn(ctx context.Context, t *testing.T, _ *simulated) {
	stream := append(recordRun(t, func(*simfeed.World) {}), `
		{"t":21,"k":"faults","down":{"node7":"killed","node8":"killed"}}
		{"t":22,"k":"decision","node":0,"of":7,"failed":true}
		{"t":22,"k":"verdict","node":6,"failed":true}
		{"t":22,"k":"verdict","node":7,"failed":true}
		{"t":23,"k":"faults"}
		{"t":24,"k":"verdict","node":6,"failed":false}
		{"t":24,"k":"verdict","node":7,"failed":false}
		{"t":24,"k":"decision","node":1,"of":7,"failed":true}
		{"t":24,"k":"decision","node":0,"of":7,"failed":false}
		{"t":25,"k":"decision","node":1,"of":7,"failed":false}
		{"t":26,"k":"decision","node":1,"of":7,"failed":true}
		{"t":27,"k":"decision","node":1,"of":7,"failed":false}`...)
	stream = bytes.Replace(stream, []byte(`"k":"run",`), []byte(`"k":"run","alone":true,`), 1)
	visit(ctx, t, serveStream(t, stream))
	if got := seeks(ctx, t, 25); !strings.Contains(got, "declared alive 2.0 s after") {
		t.Errorf("after the last withdrawal the headline says %q", got)
	}
	for _, at := range []float64{26, 27} {
		if got := seeks(ctx, t, at); strings.Contains(got, "still") || strings.Contains(got, "4.0 s") {
			t.Errorf("at %v s the headline says %q", at, got)
		}
	}
}

// newsWithoutANumber relays news in the messages of a plug-in detector. The stream then has outdated heartbeats.
func newsWithoutANumber(ctx context.Context, t *testing.T, _ *simulated) {
	stream := append(recordRun(t, func(*simfeed.World) {}), `
		{"t":21,"k":"heard","node":0,"via":7,"m":"message","of":[7],"beat":[50]}
		{"t":22,"k":"heard","node":1,"via":0,"m":"message","of":[7],"beat":[2]}
		{"t":23,"k":"heard","node":2,"via":1,"m":"message","of":[7],"beat":[0]}
		{"t":31,"k":"opinion","node":0,"of":7,"suspect":true}
		{"t":31,"k":"cell","by":0,"of":7,"suspect":true}
		{"t":33,"k":"opinion","node":2,"of":7,"suspect":true}
		{"t":33,"k":"cell","by":2,"of":7,"suspect":true}
		{"t":33,"k":"verdict","node":7,"failed":true,"by":[0,2]}`...)
	visit(ctx, t, serveStream(t, stream)+"#node=8")
	for _, at := range []float64{23, 33} {
		seeks(ctx, t, at)
		got := evaluate[string](ctx, t, shows("node-parts"))
		if !strings.Contains(got, "news of it: node8 → node1 at 21.00 s → node2 at 22.00 s → node3 at 23.00 s") ||
			strings.Contains(got, "any observer got") {
			t.Errorf("at %v s the panel says %q", at, got)
		}
	}
}

// observersOfMany checks that the headline says how many observers suspect the nodes beyond a cut.
func observersOfMany(ctx context.Context, t *testing.T, _ *simulated) {
	visit(ctx, t, serveStream(t, recordRun(t, func(w *simfeed.World) {
		w.Act("partition", strings.Fields("node5 node6 node7 node8"), "")
		for of := 4; of < 8; of++ {
			w.Tell(viewer.Cell{By: 0, Of: of, Suspect: true})
		}
		w.Tell(viewer.Cell{By: 1, Of: 4, Suspect: true})
	})))
	if got := seeks(ctx, t, 20); !strings.HasSuffix(got, "Each is suspected by 1 to 2 of 7 observers.") {
		t.Errorf("the headline says %q", got)
	}
}

// notYetDeclared checks what the page says around a death under random, where live nodes are suspected too.
func notYetDeclared(ctx context.Context, t *testing.T, _ *simulated) {
	run := simulate(t, 8, func(c *sim.Config) { c.Protocol, _ = catalog.ByName("random") })
	visit(ctx, t, serveStream(t, run.lines)+"#panel=node")
	seeks(ctx, t, 18)
	for _, part := range []string{`gossip.views[0].nodeText(7)`, shows("node-head")} {
		got := evaluate[string](ctx, t, part)
		if !regexp.MustCompile(`^(node8: k|K)illed 6\.0 s ago, not yet declared failed`).MatchString(got) {
			t.Errorf("%s: %q", part, got)
		}
	}
	await(ctx, t, "its column is framed", shows("column")+` === 'node8 is closest to a verdict'`)
	seeks(ctx, t, 49)
	await(ctx, t, "no frame while all are alive, though some are suspected",
		shows("column")+` === '' && gossip.views[0].state.count.some((c) => c > 0)`)
}

// ringOfBars checks legend and order of a ring with 64 nodes.
func ringOfBars(ctx context.Context, t *testing.T, _ *simulated) {
	run := simulate(t, 64, func(c *sim.Config) { c.Joined, c.Lean = true, true })
	visit(ctx, t, serveStream(t, run.lines)+"#t=30")
	atAllSizes(ctx, t, "bars", func() {
		await(ctx, t, "the legend has a bar, and the dead node a disc", `gossip.views[0].ring.bars &&
			document.querySelector('.explained [data-sign="bar"]') !== null &&
			String([...document.querySelectorAll('#runs .node[data-fate] .number')].map((e) => e.textContent)) === '64'`)
		await(ctx, t, "a click finds each node", `(({ ring, state }) =>
			state.order.every((i) => ring.at(ring.spot(i).x, ring.spot(i).y) === i))(gossip.views[0])`)
	})
	await(ctx, t, "the nodes stand by their numbers", `(({ ring, state }) =>
		[...ring.picture.spots.keys()].every((i, place) => state.name(i) === 'node' + (place + 1)))(gossip.views[0])`)
	await(ctx, t, "the caption names the order of calls", shows("pattern")+`.endsWith('order of addresses')`)
}

// legendOfTheMonitor checks that the legend explains the monitor's signs only in a cluster that has a monitor.
func legendOfTheMonitor(ctx context.Context, t *testing.T, run *simulated) {
	const explained = `[...document.querySelectorAll('#runs :is(.legend .monitored, [data-sign="beat"], .monitor)')]
		.some((e) => getComputedStyle(e).display !== 'none')`
	visit(ctx, t, serveStream(t, run.lines)+"#t=30")
	await(ctx, t, "the legend has the monitor's signs", explained)
	alone := bytes.Replace(run.lines, []byte(`"k":"run",`), []byte(`"k":"run","alone":true,`), 1)
	visit(ctx, t, serveStream(t, alone)+"#t=30")
	await(ctx, t, "the legend leaves them out", `gossip.views[0].state.run?.alone && !`+explained)
	await(ctx, t, "the nodes give the verdict", shows("verdict")+`.startsWith('No monitor. The nodes say “node8 failed”')`)
}

// openedLate opens the page of a scenario long after the first death.
func openedLate(ctx context.Context, t *testing.T, _ *simulated) {
	addresses := make(chan string, 1)
	page := server.LivePage{Ready: func(a string) { addresses <- a }, Trouble: func(err error) { t.Error(err) }}
	must(t, page.Serve(t.Context(), func(opened func(string)) error {
		run := simtest.Run(t, simtest.Options(t, 1), "test.txt", "cluster 4 rr\nsleep 90s\nkill node4\nsleep 90s\n")
		opened(run.Folder)
		visit(ctx, t, <-addresses)
		await(ctx, t, "the page plays the death",
			`gossip.player.playing && `+shows("headline")+`.startsWith('node4 was killed')`)
		return nil
	}))
}

// openedLateAndKept checks that a page that was opened late shows the present once the user controls the cluster.
func openedLateAndKept(ctx context.Context, t *testing.T, _ *simulated) {
	l := goLive(t)
	l.fromDeath.Store(true)
	l.hub.Put(0, viewer.Run{Version: viewer.Version, Faults: "all", Gossip: 3, Fail: 10})
	l.hub.Put(0, viewer.Node{Name: "node1"})
	l.hub.Put(10*time.Second, viewer.Faults{Down: map[string]string{"node1": "killed"}})
	l.hub.Put(time.Hour, viewer.Log{})
	const present = `gossip.player.following && gossip.player.t >= 3599`
	load(ctx, t, l.page, `window.gossip?.views[0].end >= 3600`)
	await(ctx, t, "the page plays the death", `gossip.player.playing && gossip.player.t < 1000`)
	l.hub.Put(time.Hour, viewer.Handover{})
	await(ctx, t, "the open page goes to the present", present)
	load(ctx, t, l.page, `window.gossip?.views[0].end >= 3600`)
	await(ctx, t, "a new page shows the present", present)
}

// faster sets the speed of a live simulation. At the old speed the test would run out of patience.
func faster(ctx context.Context, t *testing.T, address string) {
	visit(ctx, t, address)
	press(ctx, t, "++++")
	await(ctx, t, "time flies", fmt.Sprintf(`gossip.player.rate === 20 && gossip.player.following &&
		gossip.player.t > %v`, evaluate[float64](ctx, t, `gossip.player.t`)+patience.Seconds()+5))
	must(t, chromedp.Do(ctx, chromedp.Navigate("about:blank")))
}

// nothingToKill checks that a cluster that has ended offers no acts.
func nothingToKill(ctx context.Context, t *testing.T) {
	t.Helper()
	press(ctx, t, "na")
	await(ctx, t, "a node is selected, and no button acts on the cluster", `gossip.views[0].chosen.length === 1 &&
		['kill', 'heal', 'add'].every((act) => !document.querySelector('[data-do=' + act + ']').checkVisibility())`)
}

// unknownTimes gives verdicts for which the page knows no time to count from.
func unknownTimes(ctx context.Context, t *testing.T, _ *simulated) {
	stream := append(recordRun(t, func(*simfeed.World) {}), `{"t":21,"k":"start","who":"monitor","life":2}
		{"t":22,"k":"verdict","node":7,"failed":true}
		{"t":23,"k":"verdict","node":7,"failed":false}
		{"t":24,"k":"verdict","node":6,"failed":true}
		{"t":25,"k":"faults","down":{"node7":"killed"}}`...)
	stream = bytes.Replace(stream, []byte(`"faults":"all"`), []byte(`"faults":"some"`), 1)
	visit(ctx, t, serveStream(t, stream)+"#panel=node")
	for at, want := range map[float64]string{
		22: "node8 was declared failed. The time of its last heartbeat is not known.",
		23: "node8 is back.",
		25: "node7 was declared failed before the death.",
	} {
		if got := seeks(ctx, t, at); got != want {
			t.Errorf("at %v s the headline says %q, want %q", at, got, want)
		}
	}
	seeks(ctx, t, 22)
	atAllSizes(ctx, t, "unknown-time", func() {
		if got := evaluate[string](ctx, t, shows("node-parts")); strings.Contains(got, " s after") {
			t.Errorf("the panel says %q", got)
		}
	})
}

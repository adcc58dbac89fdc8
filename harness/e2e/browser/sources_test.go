package browser

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/replay"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/viewer"
)

// captionStaysWithItsMoment leaves the moment of a caption in each way that keeps the player paused.
func captionStaysWithItsMoment(ctx context.Context, t *testing.T, run *simulated) {
	const caption = `document.getElementById('event').textContent`
	visit(ctx, t, serveStream(t, run.lines)+"#t=20")
	for _, button := range []string{"next", "previous", "forth", "back"} {
		for _, leave := range []string{
			`gossip.seek(15)`, `location.hash = '#t=' + (gossip.player.t - 5 - performance.now() / 1e6)`,
			`document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowLeft', bubbles: true }))`,
		} {
			seeks(ctx, t, 25)
			evaluate[bool](ctx, t, `(document.getElementById('`+button+`').click(), true)`)
			if evaluate[string](ctx, t, afterFrames(caption)) == "" {
				t.Fatalf("no caption after %s", button)
			}
			evaluate[bool](ctx, t, `(`+leave+`, true)`)
			await(ctx, t, "the caption of "+button+" is cleared by "+leave, caption+` === ''`)
		}
	}
}

// quietStreamOpenedLate opens a monitor's stream twice, although nothing has happened in between. The page's time must
// have gone on, or all ages would be too small.
func quietStreamOpenedLate(ctx context.Context, t *testing.T, _ *simulated) {
	l := goLive(t)
	l.hub.Put(0, viewer.Run{Version: viewer.Version, Source: viewer.Monitored, Fail: 10})
	l.hub.Put(0, viewer.Node{Name: "node1"})
	l.hub.Put(0, viewer.Beat{})
	const shown = `window.gossip?.views[0].state?.n > 0`
	load(ctx, t, l.page, shown)
	await(ctx, t, "time passes", `gossip.player.t > 2`)
	load(ctx, t, l.page, shown)
	got := evaluate[float64](ctx, t, `new Promise((done) => setTimeout(() => done(gossip.views[0].end), 300))`)
	if got < 2 {
		t.Errorf("the page that was opened later is at %.1f s, want 2 s or more", got)
	}
	l.hub.Put(0, viewer.Away{Text: "no answer in time"})
	await(ctx, t, "the monitor is away", `gossip.views[0].awaySince`)
	if got := evaluate[float64](ctx, t, `(Date.now() - gossip.views[0].awaySince) / 1000`); got < 2 {
		t.Errorf("the last news is %.1f s old, want 2 s or more", got)
	}
}

// keptCluster restarts one node and kills another by hand, after the script has ended.
func keptCluster(ctx context.Context, t *testing.T, _ *simulated) {
	var run tapped
	o := scenario.DefaultOptions()
	o.Backend, o.Seed, o.Runs = sim.Backend{World: run.watch}, 1, t.TempDir()
	o.Hold = func(harness.Cluster, harness.Verdict, []string) {
		run.world.Run(5 * time.Second)
		run.world.Restart("node4")
		run.world.Run(30 * time.Second)
		run.world.Kill("node2")
		run.world.Run(30 * time.Second)
	}
	outcome, err := scenario.Run(t.Context(), o, "test.txt",
		[]byte("cluster 5 brr\nawait settled\nkill node4\nawait dead node4\n"))
	must(t, err)
	run.folder = outcome.Folder
	folder, story := run.without(t, "records/node4-2.rec", "verdict.json")
	visit(ctx, t, serveStream(t, []byte(story)))
	handover := evaluate[float64](ctx, t, `gossip.views[0].history.events.find((e) => e.k === 'handover').t`)
	for after, want := range map[float64]string{
		4:  `^node4 was declared failed [\d.]+ s after the death\.$`,
		20: `^node4 is back`,
		64: `^node2 was declared failed [\d.]+ s after the last heartbeat\.$`,
	} {
		if got := seeks(ctx, t, handover+after); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%v s after the script, the headline says %q, want %q", after, got, want)
		}
	}
	got := answer(t, folder, func(s *replay.Story, out *strings.Builder) error {
		return s.At(t.Context(), out, time.Duration(handover+20)*time.Second, "node4")
	})[0]
	if strings.Contains(got, "killed") || !strings.Contains(got, "no flight record of this life") {
		t.Errorf("replay at says of the restarted node:%s", got)
	}
}

// pythonNodesAreMarked shows a run as the harness stores it if node2 and node3 are Python nodes.
func pythonNodesAreMarked(ctx context.Context, t *testing.T, _ *simulated) {
	run := tapScript(t, 0, "cluster 4 brr\nawait settled\nkill node4\nawait dead node4\n")
	path := filepath.Join(run.folder, "events.jsonl")
	diary := testfile.Read(t, path)
	diary = bytes.Replace(diary, []byte(`"addresses":`), []byte(`"python":["node2","node3"],"addresses":`), 1)
	must(t, os.WriteFile(path, diary, 0o644))
	_, story := run.without(t, "records/node[23]-*")
	visit(ctx, t, serveStream(t, []byte(story))+"#node=4")
	seeks(ctx, t, evaluate[float64](ctx, t, `gossip.views[0].history.chronicle.deaths[0].verdict`)-0.1)
	snapshot(ctx, t, "python-nodes.png")
	for part, want := range map[string]string{
		shows("pattern"):    `^The messages of the Python nodes are not recorded$`,
		shows("node-head"):  `observers? reports? no suspicion\.$`,
		shows("node-parts"): `node[23] reports no suspicion of it; its messages are not recorded`,
		`String([...document.querySelectorAll('#runs .node')].filter((e) => e.textContent.includes('Python'))
			.map((e) => e.dataset.name))`: `^node2,node3$`,
	} {
		if got := evaluate[string](ctx, t, part); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("the page says %q, want %q", got, want)
		}
	}
}

// partitionFromEitherSide compares the page for all ways to write one partition.
func partitionFromEitherSide(ctx context.Context, t *testing.T, _ *simulated) {
	var want string
	for _, groups := range []string{
		"node7,node8", "monitor,provider,node1..node6 node7,node8", "node7,node8 monitor,provider,node1..node6",
		"monitor,provider,node1..node6",
	} {
		run := playScript(t, 0, situation{cluster: "brr", lines: "partition " + groups + "; sleep 30s"}.script())
		visit(ctx, t, serveStream(t, run.story))
		seeks(ctx, t, evaluate[float64](ctx, t, `gossip.views[0].history.finish`))
		got := evaluate[string](ctx, t, `(async ({ panels, at }) => {
			let text = `+shows("headline")+` + at('ring').querySelector('svg').innerHTML;
			for (const panel of ['node', 'cases', 'table', 'log']) {
				panels.show(panel);
				text += await `+afterFrames(`at('side').innerText`)+`;
			}
			return text;
		})(gossip.views[0])`)
		if want == "" {
			want = got
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("partition %s:\n%s", groups, diff)
		}
	}
}

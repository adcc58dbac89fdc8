package browser

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/simtest"
)

// harshScripts is an expression for the sandbox's script in each variant of each lesson, after a student has done
// much harm. A short split and a restart may cause false failures. In the end all nodes die, so nobody reports a death.
const harshScripts = `[...new Set(gossip.course.lessons.flatMap((lesson) => lesson.variants).map((variant) => {
	const sandbox = new gossip.course.sandbox.constructor(variant), count = Number(/^cluster (\d+)/m.exec(variant.script)[1]);
	sandbox.act(2, ['heal', ...sandbox.lasting, 'partition node2'], 'heal');
	sandbox.mend(6);
	sandbox.act(7, ['kill node1'], 'node1');
	sandbox.act(8, ['restart node1'], 'node1');
	for (let i = 1; i <= count; i++) sandbox.act(12, ['kill node' + i], 'node' + i);
	return sandbox.script;
}))]`

// sandboxAllowsAnyVerdict runs the sandbox's scripts outside the browser, where they are much quicker.
func sandboxAllowsAnyVerdict(t *testing.T, ctx context.Context, address string) {
	load(ctx, t, address+"#lesson=0", staged)
	fails := func(script string) (reasons []string) {
		o := simtest.Options(t, 1)
		o.Unrecorded = true
		out := simtest.Run(t, o, "script.txt", script)
		if out.Verdict == harness.Pass || out.Verdict == harness.Ran {
			return nil
		}
		return append(out.Reasons, string(out.Verdict))
	}
	unneeded := map[string]bool{"allow dead others\n": true, "allow alive others\n": true}
	for _, script := range evaluate[[]string](ctx, t, harshScripts) {
		if reasons := fails(script); reasons != nil {
			t.Errorf("%q:\n%s", reasons, script)
		}
		for line := range unneeded {
			if fails(strings.ReplaceAll(script, line, "")) != nil {
				delete(unneeded, line)
			}
		}
	}
	for line := range unneeded {
		t.Errorf("all scripts pass without %q, so the faults are too mild", line)
	}
}

// sandboxSurvivesClicks uses a tool on each node and on the monitor, and then once more to undo that.
func sandboxSurvivesClicks(t *testing.T, ctx context.Context, address string) {
	for _, link := range []string{
		"lesson=0",
		"lesson=5&guess=0&step=play&variant=2&tool=kill", // each node decides alone
		"lesson=9&guess=3&step=play&variant=2&tool=partition",
	} {
		load(ctx, t, address+"#"+link, staged+" && Boolean(gossip.course.sandbox)")
		for round := range 2 {
			evaluate[bool](ctx, t, fmt.Sprintf(`(({ theatre }) => (theatre.seek(theatre.episode.from + %d), true))(
				gossip.course)`, 4+20*round))
			evaluate[bool](ctx, t, `(({ theatre: { episode } }) => {
				const names = episode.history.head.nodes.map((node) => node.name);
				for (const name of episode.monitored ? [...names, 'monitor'] : names) gossip.course.pick(name);
				return true;
			})(gossip.course)`)
			await(ctx, t, link+": the clicks have acted", `gossip.course.acting.then(() => true)`)
			if !evaluate[bool](ctx, t, staged) {
				t.Fatalf("%s: the cluster does not run: %s\n%s", link, evaluate[string](ctx, t, part("waiting")+`.textContent`),
					evaluate[string](ctx, t, `gossip.course.sandbox.script`))
			}
		}
	}
}

// releasedLinksPlay opens links of commit c49b6ac7 to a student's own faults. Each must keep its judge.
func releasedLinksPlay(t *testing.T, ctx context.Context, address string) {
	for _, c := range []struct {
		link, play string
		monitored  bool
	}{
		{"lesson=5&guess=0&step=play", "[monitor] cut node6 monitor\nsleep 3.2s\nkill node2", true},
		{"lesson=5&guess=0&step=play&variant=2", "[monitor] cut node6 monitor\nsleep 3.2s\nkill node2", false},
		{"lesson=9&guess=3&step=play", "cut node6 node1\nsleep 3.2s\nkill node2\nsleep 20.0s\npause monitor", true},
	} {
		load(ctx, t, address+"#"+c.link+"&play="+url.PathEscape(c.play)+"&t=5.0", staged)
		await(ctx, t, c.link+": node2 is declared failed", fmt.Sprintf(
			`((p) => p.monitored === %t && p.verdicts(true).some((e) => (e.of ?? e.node) === 1))(
			gossip.course.theatre.episode)`, c.monitored))
	}
}

// savedScriptsRun opens scripts that a student has saved under commit c49b6ac7, which had no monitor=on. The lab gives
// swim a monitor by itself. If a script no longer passes, the page must name the words to add.
func savedScriptsRun(t *testing.T, ctx context.Context, address string) {
	const head = `gossip.views[0].history.head`
	load(ctx, t, address+"#lesson=1", staged)
	defer forgetAll(ctx, t)
	for _, c := range []struct{ lesson, script, want string }{
		{
			"09-ask", "cluster 6 swim\nawait settled\nkill node6\nmenu 1\nawait results\n[monitor] expect alive others\n",
			head + `.end?.verdict === 'pass'`,
		},
		{
			"05-many-agree", "cluster 8 classic monitor=off fail=10s\nsleep 45s\nallow dead others\ncalm 6s\n",
			head + `.end?.text?.includes('write "allow dead others" after the cluster line')`,
		},
		{
			"09-ask", "cluster 6 swim monitor=off\nawait settled\nnetwork servers lose 10%\ncalm 6s\n",
			shows("script-wrong") + `.includes('write monitor=on in the cluster line')`,
		},
	} {
		evaluate[string](ctx, t, fmt.Sprintf(`localStorage['gossiprpc course drafts'] = JSON.stringify({ %q: %q })`,
			"script "+c.lesson, c.script))
		load(ctx, t, address+"#script="+c.lesson, holds(".lab textarea", c.script))
		click(ctx, t, `[data-do="script"]`)
		await(ctx, t, c.script, c.want)
	}
}

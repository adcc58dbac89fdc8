package browser

import (
	"context"
	"regexp"
	"strings"
	"testing"
)

// pageTexts returns the text of the page, with each of its panels and dialogs, and the explanations of its terms.
const pageTexts = `(async ({ panels }) => {
	let text = '';
	for (const panel of ['node', 'cases', 'table', 'log']) {
		panels.show(panel);
		await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
		text += document.getElementById('runs').textContent + '\n';
	}
	const terms = [...document.querySelectorAll('[aria-description]')].map((e) => e.getAttribute('aria-description'));
	return text + document.getElementById('help').textContent + '\n' + terms.join('\n');
})(gossip.views[0])`

// phiPromisesNoTimeout checks that the page does not say that observers wait for T_fail, if they use phi. It does say
// so for the same run with a fixed timeout.
func phiPromisesNoTimeout(ctx context.Context, t *testing.T, _ *simulated) {
	promise := regexp.MustCompile(`(?i).{0,30}(suspects [^.]{0,20}after (30 s|this long|T_fail)|` +
		`after T_fail it suspects|silent for T_fail).{0,30}`)
	for _, protocol := range []string{"random", "brr"} {
		texts := func(detector string) string {
			run := playScript(t, 0, "cluster 4 "+protocol+" fail=30s detector="+detector+
				"\nawait joined\nkill node4\nawait dead node4\n")
			visit(ctx, t, serveStream(t, run.story))
			// The keys step over the last suspicion for silence, which gets a caption.
			seeks(ctx, t, evaluate[float64](ctx, t, `gossip.views[0].history.events.findLast(
				(e) => e.k === 'opinion' && e.suspect && e.why === 'silent').t - 1e-5`))
			var captions string
			for range 8 {
				press(ctx, t, ".")
				captions += evaluate[string](ctx, t, `document.getElementById('event').textContent`) + "\n"
			}
			return captions + evaluate[string](ctx, t, pageTexts)
		}
		fixed, phi := texts("timeout"), texts("phi")
		for _, c := range []struct{ fixed, phi string }{
			{"suspects a node after 30 s without", "suspects a node after an unusually long time without"},
			{"An observer suspects a node after this long", "The monitor considers a node silent after this long"},
			{": silent for T_fail", ": silent for unusually long"},
		} {
			if !strings.Contains(fixed, c.fixed) {
				t.Errorf("%s: the page does not say %q", protocol, c.fixed)
			}
			if !strings.Contains(phi, c.phi) {
				t.Errorf("%s+phi: the page does not say %q", protocol, c.phi)
			}
		}
		if found := promise.FindAllString(phi, -1); found != nil {
			t.Errorf("%s+phi: the page promises T_fail: %q", protocol, found)
		}
	}
}

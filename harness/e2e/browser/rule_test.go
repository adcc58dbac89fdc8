package browser

import (
	"context"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/internal/testfile"
)

// doubled would take 2^100 steps if a name were calculated anew at each use.
var doubled = strings.Repeat("a=a+a\n", 100)

// teaching is the path of the teacher's manual. It is absolute, because the test of the site leaves the checkout.
var teaching, errTeaching = filepath.Abs("../../../docs/TEACHING.md")

// writeRule enters a rule, and returns what the page says about it.
func writeRule(ctx context.Context, t *testing.T, rule string) string {
	t.Helper()
	return evaluate[string](ctx, t, fmt.Sprintf(
		`((e) => (e.value = %q, e.dispatchEvent(new Event('input')), %s.textContent))(%s)`,
		rule, part("rule-said"), part("rule")))
}

// teachersRule returns the answer in the teacher's manual.
func teachersRule(t *testing.T) string {
	t.Helper()
	must(t, errTeaching)
	rule := regexp.MustCompile(`(?m)^silence > .*`).Find(testfile.Read(t, teaching))
	if rule == nil {
		t.Fatalf("%s has no rule", teaching)
	}
	return string(rule)
}

// ownRule opens a rule from a link, and then writes good and bad ones.
func ownRule(ctx context.Context, t *testing.T, address string) {
	load(ctx, t, address+"#rule="+url.PathEscape("silence > 3.5"), `window.gossip`)
	await(ctx, t, "a timeout does not beat itself", part("rule-said")+`.textContent.startsWith('Not yet')`)
	atAllSizes(ctx, t, "rule", func() {
		await(ctx, t, "each of four networks has three deaths, which rule and timeout find",
			`document.querySelectorAll('.found').length === 24 && `+has(".mistake")+` && `+has(".yours"))
		checkLooks(ctx, t, "the rule")
	})
	for rule, want := range map[string]string{
		teachersRule(t): "You win",
		"worst = max(gaps)\r\nSilence > min(worst + 1.2,6);  # a margin": "You win",

		"silence > min(9.9, 2.5*max(gaps))":  "Not yet: 2 mistakes", // it is right, because it is slow
		"silence > 4.99 + mean(gaps) / 1000": "Not yet",             // it is a timeout in disguise
		"mean(gaps) / silence < 0.25":        "to find a death",
		"silence > 60":                       "12 deaths not found",
		"silence > 0":                        "Not yet",
		"":                                   "must be a condition",
		"silence >":                          "Line 1: the line ends",
		"silence > 2,5":                      "one number or two?",
		"silence > max(1,5 * mean(gaps))":    "Write “1.5” or “1, 5”",
		"silence > max(1, 5 * mean(gaps))":   "to find a death",
		"silence > gaps":                     "got a number and a list",
		"silence > 1 / 0":                    "gives no number",
		"x = x + 1\nsilence > x":             "Line 1: found “x”",
		"\nwhile (true) {}":                  "Line 2: a loop might never end",
		"document.title = '<b>'":             "found “document”",
		"constructor(1) > 1":                 "found “constructor”",
		strings.Repeat("(", 1001):            "want 1000 at most",
		"a = silence\n" + doubled + "a>0":    "Not yet",
	} {
		if got := writeRule(ctx, t, rule); !strings.Contains(got, want) {
			t.Errorf("rule %.40q: the page says %q, want %q", rule, got, want)
		}
	}
	if got := writeRule(ctx, t, "silence > min(gaps)"); !strings.Contains(got, "Nobody could use") {
		t.Errorf("a rule that errs at most heartbeats: the page says %q", got)
	}
	atAllSizes(ctx, t, "rule-off", func() {
		if got := evaluate[string](ctx, t, `document.querySelector('.trade .value').textContent`); !regexp.MustCompile(
			`off the chart: \d{3} mistakes`).MatchString(got) {
			t.Errorf("its point is called %q", got)
		}
	})
	for tenths := 1; tenths < 100; tenths += 3 {
		if got := writeRule(ctx, t, fmt.Sprintf("silence >= %d / 10", tenths)); !strings.HasPrefix(got, "Not yet") {
			t.Errorf("a timeout of %d tenths of a second: the page says %q", tenths, got)
		}
	}
	await(ctx, t, "phi stays near the timeouts, as the page says", `(({ phis, timeouts }) => phis.every((phi) =>
		timeouts.some((t) => Math.abs(t.time - phi.time) < 0.5 && Math.abs(t.mistakes - phi.mistakes) <= 5)))(
		gossip.course.workshop)`)

	writeRule(ctx, t, "silence > 7")
	load(ctx, t, address+"#lesson=3", staged)
	await(ctx, t, "the rule outlasts a reload in another lesson", part("rule")+`.value === 'silence > 7'`)
	tap(ctx, t, `[data-part="all"]`)
	tap(ctx, t, `[data-part="forget"]`)
	reply(ctx, t, "delete")
	load(ctx, t, address+"#lesson=3", staged)
	await(ctx, t, "the rule is forgotten with the progress", part("rule")+`.value === 'silence > 3'`)
}

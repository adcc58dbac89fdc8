package scenario

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/sim"
)

// The check must split a line as the engine does, or it would approve another command than the one that runs.
func TestQuotesCannotHideACommandOfAGuest(t *testing.T) {
	if err := CheckGuest("guest.txt", []byte("[!exec:a'] stop '] exec true")); !errors.Is(err, ErrScript) {
		t.Errorf("got %v, want a refusal", err)
	}
}

// TestParserAgreesWithTheEngine runs random lines, and compares the arguments that arrive with the predicted ones.
func TestParserAgreesWithTheEngine(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	var text strings.Builder
	for range 1000 {
		text.WriteString(pick("", "", "[sim] ", "[!sim] ", "[cut]\t[!docker] ", "[windows] ", "# "))
		text.WriteString(pick("note ", "NOTE ", "! note ", "env A=", "env B="))
		for range random.IntN(6) {
			text.WriteString(pick(" ", "\u00a0", "x.", "$A", "${B}", "${A@R}", "$NODES", "''", "'a #$A'", "‘b’", "#"))
		}
		text.WriteString(pick("\n", "\r\n"))
	}
	r := &setup{options: Options{Backend: sim.Backend{}}, script: syntax.Parse([]byte(text.String()))}
	var got, want []string
	for _, l := range r.lines() {
		if l.Command == "note" {
			got = append(got, fmt.Sprintf("%q", l.Args))
		}
	}
	note := func(_ bool, args []string) error {
		want = append(want, fmt.Sprintf("%q", args))
		return nil
	}
	_, err := r.interpret(t.TempDir(), "s", "s.txt", r.script.Format(forEngine), map[string]handler{"note": note})
	if diff := cmp.Diff(want, got); err != nil || diff != "" || len(want) == 0 {
		t.Errorf("%v after %d lines\n%s", err, len(want), diff)
	}
}

func TestMayExpect(t *testing.T) {
	for text, want := range map[string]bool{
		"EXPECT gossip":                          true,
		"env WHAT=gossip\nexpect $WHAT":          true,
		"repeat 2 sleep 1s ; expect gossip":      true,
		"env W=gossip\n[net] env W=x\nexpect $W": true,
		"# expect gossip":                        false,
		"[docker] expect gossip":                 false,
		"expect within gossip":                   false,
	} {
		r := &setup{options: Options{Backend: sim.Backend{}}, script: syntax.Parse([]byte(text))}
		if got := r.mayExpect("gossip"); got != want {
			t.Errorf("%q: %t, want %t", text, got, want)
		}
	}
}

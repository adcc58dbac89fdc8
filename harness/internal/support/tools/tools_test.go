package tools

import (
	"errors"
	"os/exec"
	"testing"

	"gossiprpc/internal/needs"
)

func TestOutputIn(t *testing.T) {
	needs.Unix(t, "sh")
	t.Setenv("OUTER", "a")
	text, err := OutputIn(t.Context(), "..", []string{"INNER=b"}, "sh", "-c", "echo $OUTER $INNER tools/*_test.go")
	if want := "a b tools/tools_test.go"; text != want || err != nil {
		t.Errorf("got %q, %v, want %q", text, err, want)
	}
}

func TestOutput(t *testing.T) {
	needs.Unix(t, "sh")
	for script, want := range map[string]struct{ text, err string }{
		"echo ' hi '; echo oh >&2": {text: "hi"},
		"echo hi; echo oh >&2; false": {
			text: "hi", err: "sh -c echo hi; echo oh >&2; false: exit status 1: oh",
		},
		"exit 3": {err: "sh -c exit 3: exit status 3"},
	} {
		text, err := Output(t.Context(), "sh", "-c", script)
		if text != want.text || (err == nil) != (want.err == "") || err != nil && err.Error() != want.err {
			t.Errorf("%s: got %q, %v, want %+v", script, text, err, want)
		}
	}
	if _, err := Output(t.Context(), "no-such-program"); !errors.Is(err, exec.ErrNotFound) {
		t.Errorf("got %v, want %v", err, exec.ErrNotFound)
	}
}

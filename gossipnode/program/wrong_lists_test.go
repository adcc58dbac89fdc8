package program

import (
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

func TestErrorsNameWhatIsAllowed(t *testing.T) {
	for _, c := range []struct {
		want string
		args []string
	}{
		{"commas", []string{"--protocol", "swim", "--seeds", "a:5000 b:5000"}},
		{"commas", []string{"--protocol", "swim", "--seeds", "a b"}},
		{"commas", []string{"--protocol", "swim", "--seeds", "[::1]:5000;[::1]:5001"}},
		{"commas", []string{"--protocol", "swim", "--seeds", "a:5000", "b:5000"}},
		{"commas", []string{"--protocol", "swim", "--seeds=a:5000,", "b:5000"}},
		{"commas", []string{"--allow", "127.0.0.1", "127.0.0.2"}},
		{"one address", []string{"--monitor", "a:8000 b:8000"}},
		{"classic, library", []string{"--protocol", "lbrary"}},
		{"classic, library", []string{"--protocol", "lbrary:cleanup=3"}},
		{"cleanup", []string{"--protocol", "classic:clean=3"}},
	} {
		var out, stderr needs.Buffer
		code := run(t.Context(), alone(t, needs.Port(t), c.args...), strings.NewReader(""), &out, &stderr)
		if text := stderr.String(); code != 2 || !strings.Contains(text, c.want) || strings.Contains(text, "IPv6") {
			t.Errorf("%q: exit code %d, %q; want 2, and %q", c.args, code, text, c.want)
		}
	}
}

package scenario

import (
	"slices"
	"strings"
	"testing"
)

func TestFew(t *testing.T) {
	for parts, want := range map[string]string{"a b c": "a,b,c", "a b c d": "a,b,c,and 1 more", "a b c d e": "a,b,c,and 2 more"} {
		all := strings.Fields(parts)
		before := slices.Clone(all)
		if got := strings.Join(few(all), ","); got != want || !slices.Equal(all, before) {
			t.Errorf("%s: %s, want %s", parts, got, want)
		}
	}
}

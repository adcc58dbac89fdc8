package scale

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/support/terminal"
)

func TestAllTimesAreRounded(t *testing.T) {
	const odd = 88512207031 * time.Nanosecond
	var out strings.Builder
	Report{Steps: []Step{{Name: oneKilled, Took: odd, Bound: odd}}}.print(terminal.On(&out))
	if !regexp.MustCompile(`1m28\.5s +1m28\.5s`).MatchString(out.String()) {
		t.Errorf("want two times of 1m28.5s in:\n%s", &out)
	}
}

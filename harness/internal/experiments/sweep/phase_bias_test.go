package sweep

import (
	"strings"
	"testing"
)

func TestInStep(t *testing.T) {
	for lines, want := range map[string]int{
		"await joined; calm 62s; kill node4":                                       2,
		"sleep 1m; unplug node4; await settled":                                    1,
		"await settled; add; await joined; pause node4":                            3,
		"await settled; kill node4; await dead node4; sleep 5s; restart node4":     4,
		"await settled; kill node4; await dead node4; sleep random; restart node4": -1,
		"await joined; sleep random; pause node4; sleep 5s; resume node4":          -1,
		"await settled within 1m; calm 62s; kill node4":                            -1,
		"await joined; kill monitor; calm 1m":                                      -1,
	} {
		if got := inStep(strings.Split(lines, "; ")); got != want {
			t.Errorf("%s: line %d, want %d", lines, got, want)
		}
	}
}

func TestARestartInStepIsNamed(t *testing.T) {
	out, err := run(t, oneDeath+"restart node4\nawait alive node4\n", "--repeat=1")
	if err != nil || !strings.Contains(out, `The line "restart node4" runs at about the same point`) {
		t.Errorf("%v\n%s", err, out)
	}
}

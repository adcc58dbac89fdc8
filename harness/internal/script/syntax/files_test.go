package syntax

import (
	"fmt"
	"strings"
	"testing"
)

// TestUnusedFileTakesLinearWork counts allocations, which do not depend on the machine's load.
func TestUnusedFileTakesLinearWork(t *testing.T) {
	work := func(files int) float64 {
		var lines, archive strings.Builder
		for i := range files {
			fmt.Fprintf(&lines, "exists f%d\n", i)
			fmt.Fprintf(&archive, "-- f%d --\nkill node1\n", i)
		}
		script := Parse([]byte(lines.String() + archive.String()))
		return testing.AllocsPerRun(1, func() {
			if err := script.unusedFile().Err; err != nil {
				t.Fatal(err)
			}
		})
	}
	if few, many := work(100), work(1000); many > 20*few {
		t.Errorf("%v allocations for 100 files, and %v for 1,000", few, many)
	}
}

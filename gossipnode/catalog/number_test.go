package catalog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestTwoProtocolsWithOneNumber(t *testing.T) {
	shipped := added.specs
	t.Cleanup(func() { added.specs = shipped })
	for _, first := range every() {
		added.specs = shipped
		if err := Listed(first); err != nil {
			t.Error(err)
		}
		fifth := LibrarySchedule
		fifth.Name, fifth.Number = "fifth", first.Number
		added.specs = append(slices.Clone(shipped), fifth)
		_, byNumber := ByNumber(fifth.Number)
		for _, err := range []error{byNumber, Listed(fifth)} {
			for _, want := range []string{first.Name, "fifth", fmt.Sprintf("same wire number %d", int(first.Number))} {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("got %v, want an error with %q", err, want)
				}
			}
		}
	}
}

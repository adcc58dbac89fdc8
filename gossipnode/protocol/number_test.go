package protocol

import (
	"fmt"
	"strings"
	"testing"
)

func TestTwoProtocolsWithOneNumber(t *testing.T) {
	shipped := All()
	t.Cleanup(func() { table = shipped })
	for _, first := range append(known(), barePinging(), library) {
		table = shipped
		if err := first.Listed(); err != nil {
			t.Error(err)
		}
		fifth := roundRobin
		fifth.Name, fifth.Number = "fifth", first.Number
		table = append(All(), fifth)
		_, byNumber := ByNumber(fifth.Number)
		for _, err := range []error{byNumber, fifth.Listed()} {
			for _, want := range []string{first.Name, "fifth", fmt.Sprintf("same wire number %d", int(first.Number))} {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("got %v, want an error with %q", err, want)
				}
			}
		}
	}
}

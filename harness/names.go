package harness

import "strings"

// CompareNames compares two process names. It puts node10 after node9.
func CompareNames(a, b string) int {
	if len(a) != len(b) && strings.HasPrefix(a, "node") && strings.HasPrefix(b, "node") {
		return len(a) - len(b)
	}
	return strings.Compare(a, b)
}

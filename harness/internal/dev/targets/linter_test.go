package main

import "testing"

func TestALinterFromAnOlderGoIsBuiltAgain(t *testing.T) {
	for linter, fits := range map[string]bool{
		lintVersion + " built with go1.26.8": false,
		lintVersion + " built with go1.27.0": true,
		lintVersion + " built with go1.28.1": true,
		"2.1.0 built with go1.27.3":          false,
	} {
		if got := linterFits("golangci-lint has version "+linter+" from 0123abcd", "go1.27.3 (Debian)"); got != fits {
			t.Errorf("%s: fits Go 1.27.3: %t, want %t", linter, got, fits)
		}
	}
}

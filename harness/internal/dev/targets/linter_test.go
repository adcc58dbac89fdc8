package main

import (
	"errors"
	"os"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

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

func TestLintRefusesWhatGoFixWouldChange(t *testing.T) {
	needs.Source(t)
	for code, fails := range map[string]bool{"var V any\n": false, "var V interface{}\n": true} {
		t.Chdir(t.TempDir())
		t.Setenv("GOWORK", "off")
		err := errors.Join(os.WriteFile("go.mod", []byte("module m\ngo 1.27.0\n"), 0o600),
			os.WriteFile("m.go", []byte("package m\n\n"+code), 0o600))
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if err := modernized(t.Context(), &out); (err != nil) != fails || strings.Contains(out.String(), "+var V any") != fails {
			t.Errorf("%q: error %v after\n%s", code, err, &out)
		}
	}
}

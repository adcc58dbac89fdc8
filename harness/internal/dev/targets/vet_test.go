package main

import (
	"errors"
	"go/version"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

func TestANewerVetFailsOnlyInCI(t *testing.T) {
	needs.Seconds(t)
	const (
		older   = "1.21"
		finding = "func f(a int) { a = a }"
		note    = "fail only in CI"
	)
	same := strings.TrimPrefix(version.Lang(strings.Fields(runtime.Version())[0]), "go")
	for name, c := range map[string]struct {
		goMod, ci, code, shows string
		fails, noted, work     bool
	}{
		"a newer Go":             {goMod: older, code: finding, shows: "self-assignment", noted: true},
		"a newer Go in CI":       {goMod: older, ci: "true", code: finding, shows: "self-assignment", fails: true},
		"the Go of go.mod":       {goMod: same, code: finding, shows: "self-assignment", fails: true},
		"in a workspace":         {goMod: same, work: true, code: finding, shows: "self-assignment", fails: true},
		"no finding":             {goMod: older},
		"code that cannot build": {goMod: older, code: "var _ = nothing", shows: "undefined: nothing", fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("CI", c.ci)
			t.Chdir(t.TempDir())
			t.Setenv("GOWORK", "")
			files := map[string]string{"go.mod": "module m\ngo " + c.goMod, "m.go": "package m\n" + c.code}
			if c.work {
				files["go.work"], files["other/go.mod"] = "go "+same+"\nuse .\nuse ./other", "module other\ngo "+older
			}
			for file, text := range files {
				err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600))
				if err != nil {
					t.Fatal(err)
				}
			}
			var out strings.Builder
			err := quickVet(t.Context(), &out)
			if text := out.String(); (err != nil) != c.fails || !strings.Contains(text, c.shows) ||
				strings.Contains(text, note) != c.noted {
				t.Errorf("error %v; want a failure: %t, the note: %t, and %q in\n%s", err, c.fails, c.noted, c.shows, text)
			}
		})
	}
}

package python

import (
	"bytes"
	"io/fs"
	"os/exec"
	"regexp"
	"testing"

	"gossiprpc/internal/needs"
)

// The original runs on Python 3.8, so its users may have no newer one. Few test machines have that version. The test
// therefore checks its grammar, and looks for the later additions to the library that such programs might use.
func TestStandInsNeedOnlyPython38(t *testing.T) {
	needs.Program(t, "python3", "-c", "")
	later := regexp.MustCompile(`\b(BooleanOptionalAction|exit_on_error|removeprefix|removesuffix|randbytes|pairwise|` +
		`batched|bit_count|functools\.cache|math\.lcm|datetime\.UTC|zoneinfo|tomllib)\b`)
	files, err := fs.Glob(standIns, "standins/*.py")
	if err != nil || len(files) == 0 {
		t.Fatalf("the stand-ins are %v, %v", files, err)
	}
	for _, file := range files {
		text, err := standIns.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if name := later.Find(text); name != nil {
			t.Errorf("%s uses %s, which Python 3.8 lacks", file, name)
		}
		parse := exec.CommandContext(t.Context(), "python3", "-c",
			"import ast, sys; ast.parse(sys.stdin.buffer.read(), feature_version=(3, 8))")
		parse.Stdin = bytes.NewReader(text)
		if out, err := parse.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", file, err, out)
		}
	}
}

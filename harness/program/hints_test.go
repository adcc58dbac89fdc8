//go:build !light

package program

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/internal/needs"
)

// TestPrintedPathsSurviveAShell gives each command a path with a space and a quote. A shell must read the path back
// from the commands and flags that are printed.
func TestPrintedPathsSurviveAShell(t *testing.T) {
	needs.Source(t)
	needs.Unix(t, "sh")
	t.Chdir(t.TempDir())
	const folder = "my lab's"
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	script := "cluster 4 brr\nawait joined\nkill node4\nawait dead node4 within 1s\n"
	if err := os.WriteFile(folder+"/late.txt", []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	hint := regexp.MustCompile(`(?m)(?:` + regexp.QuoteMeta(commandhint.Program()) + ` |cd |--tls-cert |--key-file ).*$`)
	for line, paths := range map[string]int{
		"ca DIR/certs node1": 3, "key DIR/key": 1, "new python DIR/node": 1, "new detector DIR/mine": 1,
		"scenario DIR/late.txt --backend=sim --runs=DIR":               3,
		"measure DIR/late.txt --backend=sim --repeat=1":                1,
		"measure DIR/late.txt --backend=sim --runs=DIR --rerun-seed=1": 2,
	} {
		args := strings.Fields(line)
		for i := range args {
			args[i] = strings.ReplaceAll(args[i], "DIR", folder)
		}
		r := tryHere(t, args...)
		for _, printed := range hint.FindAllString(r.out, -1) {
			printed, _, _ = strings.Cut(printed, " && ")
			read, err := exec.CommandContext(t.Context(), "sh", "-c", `printf '%s\n' `+printed).CombinedOutput()
			if err != nil {
				t.Errorf("%s: a shell cannot read %s: %v", line, printed, err)
			}
			paths -= strings.Count(string(read), folder)
		}
		if paths > 0 {
			t.Errorf("%s: %v; %d paths are missing or split:\n%s", line, r.err, paths, r.out)
		}
	}
}

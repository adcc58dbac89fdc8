package commands_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands"
	"gossiprpc/internal/testfile"
)

func TestAScriptHasASizeLimit(t *testing.T) {
	file := filepath.Join(t.TempDir(), "large.txt")
	for size, refused := range map[int]bool{16 << 20: false, 16<<20 + 1: true} {
		testfile.Write(t, file, strings.Repeat("\n", size))
		_, text, err := commands.ReadScript(file)
		if refused && (commands.ExitStatus(err) != 2 || !strings.Contains(fmt.Sprint(err), "16 MiB")) ||
			!refused && (err != nil || len(text) != size) {
			t.Errorf("%d bytes: read %d, %v; want a refusal with the limit: %t", size, len(text), err, refused)
		}
	}
}

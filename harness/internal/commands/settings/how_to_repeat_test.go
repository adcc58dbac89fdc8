package settings_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/testfile"
)

func TestARecipeHasTheCommandThatTheUserHasTyped(t *testing.T) {
	own := os.Args
	t.Cleanup(func() { os.Args = own })
	for _, c := range []struct {
		mage string
		args []string
		want string
	}{
		{"", []string{"/opt/lab/gossiprpc", "measure", "my script.txt"}, "gossiprpc measure 'my script.txt'"},
		{"1", []string{"/opt/lab/targets", "figures:report"}, "go tool mage figures:report"},
	} {
		t.Setenv(targets.Mage, c.mage)
		os.Args = c.args
		base := filepath.Join(t.TempDir(), "table")
		if err := settings.WriteRecipe(base); err != nil {
			t.Fatal(err)
		}
		if got, _, _ := strings.Cut(string(testfile.Read(t, base+"-how.txt")), "\n"); got != "command: "+c.want {
			t.Errorf("got %q, want the command %q", got, c.want)
		}
	}
}

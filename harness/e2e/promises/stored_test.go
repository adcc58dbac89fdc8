package promises

import (
	"log/slog"
	"strings"
	"testing"

	"gossiprpc/internal/command"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/textfile"
)

func read(t *testing.T, file string) string {
	t.Helper()
	return string(textfile.Decode(testfile.Read(t, file)))
}

// storedPlan runs a chaos plan of version 2 to its last line.
func storedPlan(t *testing.T, gossiprpc string) {
	said := output(t, gossiprpc, "chaos", "replay", "testdata/461abfa/plan.json")
	if !strings.Contains(said, "51  sleep 10s\n") || !strings.Contains(said, "every invariant holds") {
		t.Errorf("got:\n%s", said)
	}
}

// TestStoredKey checks that a key, in a file or in the variable, gives the link that it gave in 461abfa.
func TestStoredKey(t *testing.T) {
	const file, want = "testdata/461abfa/sample.key", "https://page/?pass=eqj6kgqv7ywfudarnpt6kdgkcvybkfue"
	for keyFile, variable := range map[string]string{file: "", "": read(t, file)} {
		t.Setenv("GOSSIP_KEY", variable)
		gate, err := command.CallerCredentials{KeyFile: keyFile}.Gate("node1", slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		if got := gate.PageLink("page"); got != want {
			t.Errorf("--key-file %q: %s, want %s", keyFile, got, want)
		}
	}
}

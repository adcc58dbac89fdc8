package scenario

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"gossiprpc/harness"
)

// Scripts work as people save and type them, and the run's folder has them as plain text.
func TestScriptsAsPeopleWriteThem(t *testing.T) {
	const script = begin + "# Köln’s node fails\nkill node8\nawait dead node8\nexpect dead node8\n"
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(script)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"byte-order mark":   "\ufeff" + script,
		"UTF-16":            utf16,
		"Windows":           strings.ReplaceAll(script, "\n", "\r\n"),
		"capital letters":   strings.NewReplacer("kill node8", "Kill Node8", "await dead", "Await dead").Replace(script),
		"from a web page":   strings.ReplaceAll(script, "kill node8", "\u2003kill\u00a0node8"),
		"typographic quote": strings.ReplaceAll(script, "kill node8", "kill ‘node8’"),
	} {
		t.Run(name, func(t *testing.T) {
			if err := CheckGuest("mine.txt", []byte(text)); err != nil {
				t.Errorf("from a guest: %v", err)
			}
			out := runScript(t, goodBackend(), text)
			if out.Verdict != harness.Pass {
				t.Errorf("%s, want pass: %v", out.Verdict, out.Reasons)
			}
			kept, err := os.ReadFile(filepath.Join(out.Folder, "script.txt"))
			if err != nil || !strings.HasPrefix(string(kept), begin+"# Köln’s node fails\n") {
				t.Errorf("script.txt is %q: %v", kept, err)
			}
		})
	}
}

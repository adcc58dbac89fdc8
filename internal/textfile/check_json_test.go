package textfile

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"
)

// The versions of Go differ in how many bytes of a wrong character they count, so CI runs this test with two of them.
func TestCheckJSONPointsAtAWrongCharacterOfAnyLength(t *testing.T) {
	const text = `{"Köln": [1, true], "port": 5000}`
	for wrong, advice := range map[string]string{
		"'": `write " instead of '`, "«": `write " instead of «`, "“": `write " instead of “`,
		"\u00a0": "write a plain space", "ü": "not JSON", "\u200b": "not JSON", "🦀": "not JSON",
	} {
		for _, next := range []string{`"Köln"`, ":", "[", "1", ",", "rue", "]", `"port"`, "000", "}"} {
			at := strings.Index(text, next)
			bad := text[:at] + wrong + text[at:]
			want := fmt.Sprintf("line 1, column %d: %s", 1+utf8.RuneCountInString(text[:at]), advice)
			if err := CheckJSON([]byte(bad), "{}"); err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%q: got %v, want %q", bad, err, want)
			}
		}
	}
}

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
	for _, wrong := range []string{"'", "«", "“", "\u00a0", "ü", "\u200b", "🦀"} {
		for _, next := range []string{`"Köln"`, ":", "[", "1", ",", "rue", "]", `"port"`, "000", "}"} {
			at := strings.Index(text, next)
			bad := text[:at] + wrong + text[at:]
			want := fmt.Sprintf("line 1, column %d: not JSON", 1+utf8.RuneCountInString(text[:at]))
			if err := CheckJSON([]byte(bad)); err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%q: got %v, want %q", bad, err, want)
			}
		}
	}
}

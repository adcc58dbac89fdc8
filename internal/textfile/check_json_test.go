package textfile

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"
)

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

// Letters of several bytes must not hide what is wrong with a text: it gets the reason that it has with a plain letter.
func TestCheckJSONGivesTheSameReasonForAnyLetter(t *testing.T) {
	placeOrEscape := regexp.MustCompile(`^line 1, column \d+|escape sequence \S+`)
	reason := func(text string) string { return placeOrEscape.ReplaceAllString(CheckJSON([]byte(text)).Error(), "") }
	for _, text := range []string{``, `{"a":"q`, `{"q`, `{"a":"C:\q"}`, `{"a":1q}`, `{q:1}`, `{"a":1}q`, `{"a":[q]}`} {
		for _, letter := range []string{"ü", "日", "🦀"} {
			want := strings.ReplaceAll(reason(text), "'q'", "'"+letter+"'")
			if got := reason(strings.ReplaceAll(text, "q", letter)); got != want {
				t.Errorf("%s with %s: got %q, want %q", text, letter, got, want)
			}
		}
	}
}

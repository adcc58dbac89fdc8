package config

import (
	"strconv"
	"testing"
	"time"
	"unicode/utf8"
)

// FuzzDecode checks that any config file is either read or refused with a reason, and that each
// value is of its field's kind.
func FuzzDecode(f *testing.F) {
	fields := []Field{
		{"host", String}, {"port", Whole}, {"share", Number}, {"no-align", Bool}, {"gossip", Duration},
	}
	for _, text := range []string{
		`{"host": "localhost", "port": 8000}`, "\xef\xbb\xbf{}", `{"no_align": true, "share": 0.5, "gossip": "1.5s"}`,
		`{"port": 5e3}`, `{"port": 1e999}`, `{"port": 5000} 1`, `{"port": 1, "port": 2}`, `[1]`, `null`, `{"prot": 1}`,
		``, `{"port": "5000"}`, `{"host": {"a": [1, {}]}}`, `{"port": 9223372036854775808}`, `{"gossip": "9e99h"}`, `{`,
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		object, _, err := decode(text)
		if err != nil {
			if err.Error() == "" {
				t.Fatal("refused without a reason")
			}
			return
		}
		for _, field := range fields {
			value, err := Text(object[fieldName(field.Name)], field.Kind)
			if err != nil {
				continue
			}
			switch field.Kind {
			case Whole:
				_, err = strconv.ParseInt(value, 10, 64)
			case Number:
				_, err = strconv.ParseFloat(value, 64)
			case Bool:
				_, err = strconv.ParseBool(value)
			case Duration:
				_, err = time.ParseDuration(value)
			case String:
				if !utf8.ValidString(value) {
					t.Errorf("%s is %q, which is no text", field.Name, value)
				}
			}
			if err != nil {
				t.Errorf("%s is read as %q: %v", field.Name, value, err)
			}
		}
	})
}

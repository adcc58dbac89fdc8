package textfile

import (
	"slices"
	"testing"
	"unicode/utf16"
)

// utf16Of encodes a text in UTF-16 without a byte-order mark.
func utf16Of(text string, bigEndian bool) []byte {
	var out []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		pair := []byte{byte(unit), byte(unit >> 8)}
		if bigEndian {
			slices.Reverse(pair)
		}
		out = append(out, pair...)
	}
	return out
}

func TestDecode(t *testing.T) {
	const want = "# Köln 🦀\ncluster 4 brr\n"
	const windows = "# Köln 🦀\r\ncluster 4 brr\r\n"
	for name, text := range map[string][]byte{
		"UTF-8":                   []byte(want),
		"UTF-8 with a mark":       []byte("\ufeff" + want),
		"Windows line ends":       []byte(windows),
		"old Macintosh line ends": []byte("# Köln 🦀\rcluster 4 brr\r"),
		"UTF-16 little-endian":    utf16Of("\ufeff"+windows, false),
		"UTF-16 big-endian":       utf16Of("\ufeff"+windows, true),
	} {
		if got := string(Decode(text)); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

// Bytes that are no text in a known encoding stay for the caller to judge.
func TestDecodeKeepsOtherBytes(t *testing.T) {
	for _, text := range []string{"", "\x00", "a", "K\xf6ln", "\x00\x00\x00"} {
		if got := string(Decode([]byte(text))); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

// Package textfile reads text files as people save them on any system.
package textfile

import (
	"bytes"
	"slices"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns a text in UTF-8, without a byte-order mark, whose lines end in "\n". It recognizes
// UTF-8 and UTF-16, with or without a byte-order mark. Text in another encoding is returned as it
// is, apart from its line ends, so callers that need valid UTF-8 must check the result.
func Decode(text []byte) []byte {
	text = bytes.TrimPrefix(text, []byte("\xef\xbb\xbf"))
	if order, ok := utf16Order(text); ok {
		decoder := unicode.UTF16(order, unicode.UseBOM).NewDecoder()
		if decoded, _, err := transform.Bytes(decoder, text); err == nil {
			text = decoded
		}
	}
	if bytes.IndexByte(text, '\r') < 0 {
		return text
	}
	return bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}

// DecodeAppended is like [Decode], for a file to which a program appends UTF-8, also after an editor has saved it as
// UTF-16. That first part ends with the character that has the last zero byte.
func DecodeAppended(text []byte) []byte {
	end := bytes.LastIndexByte(text, 0) + 1
	end = min(end+end%2, len(text))
	return slices.Concat(Decode(text[:end]), Decode(text[end:]))
}

// utf16Order returns the byte order of a text in UTF-16, and false for any other text. Without a
// byte-order mark, a first character with one zero byte shows UTF-16, because texts begin with an
// ASCII character and hold no zeros.
func utf16Order(text []byte) (unicode.Endianness, bool) {
	switch {
	case len(text) < 2:
		return unicode.BigEndian, false
	case bytes.HasPrefix(text, []byte("\xff\xfe")), text[0] != 0 && text[1] == 0:
		return unicode.LittleEndian, true
	}
	return unicode.BigEndian, bytes.HasPrefix(text, []byte("\xfe\xff")) || text[0] == 0 && text[1] != 0
}

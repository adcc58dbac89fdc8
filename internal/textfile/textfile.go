// Package textfile reads text files as people save them on any system.
package textfile

import (
	"bytes"
	"slices"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns a text in UTF-8 whose lines end in "\n". A byte-order mark gives the encoding, and is removed. A text
// without one is not converted, so callers that need valid UTF-8 must check the result.
func Decode(text []byte) []byte {
	text, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), text) // the decoders replace what they cannot read
	return bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}

// DecodeAppended is like [Decode], for a file to which a program appends UTF-8, also after an editor has saved it as
// UTF-16. That first part ends with the character that has the last zero byte.
func DecodeAppended(text []byte) []byte {
	end := bytes.LastIndexByte(text, 0) + 1
	end = min(end+end%2, len(text))
	return slices.Concat(Decode(text[:end]), Decode(text[end:]))
}

package xmlrpc

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"gossiprpc/internal/textfile"
)

var declaration = regexp.MustCompile(`^<\?xml\s+version\s*=\s*(?:"1\.0"|'1\.0')` +
	`(?:\s+encoding\s*=\s*("[^"]*"|'[^']*'))?(?:\s+standalone\s*=\s*(?:"yes"|"no"|'yes'|'no'))?\s*\?>`)

// isUTF16 reports whether a document begins with a byte-order mark of UTF-16, as XML requires for that encoding.
func isUTF16(document []byte) bool {
	return bytes.HasPrefix(document, []byte("\xfe\xff")) || bytes.HasPrefix(document, []byte("\xff\xfe"))
}

// bareName gives the spellings of an encoding one form. Python writes a name as its user has spelt it, and the indexes
// of golang.org/x/text know only some of these spellings.
var bareName = strings.NewReplacer("-", "", "_", "", " ", "", "cp125", "windows125")

// toUTF8 returns the document after its XML declaration in UTF-8, and the length of the declaration.
func toUTF8(document []byte) (rest []byte, start int, err error) {
	wide := isUTF16(document)
	if wide {
		document = textfile.Decode(document)
	}
	document = bytes.TrimPrefix(document, []byte("\uFEFF"))
	encoding := ""
	if found := declaration.FindSubmatch(document[:min(len(document), maxDeclaration)]); found != nil {
		start, encoding = len(found[0]), strings.ToLower(strings.Trim(string(found[1]), `"'`))
	}
	rest = document[start:]
	switch name := bareName.Replace(encoding); {
	case name != "" && wide != strings.HasPrefix(name, "utf16"):
		err = fmt.Errorf("the document declares the encoding %q, but has another", encoding)
	case wide, name == "", name == "utf8", name == "usascii", name == "ascii":
		if !utf8.Valid(rest) {
			err = errors.New("the document is not UTF-8")
		}
	case singleByte(name) == nil:
		err = fmt.Errorf("encoding %q is not supported, want utf-8, utf-16, us-ascii, iso-8859-*, windows-* or koi8-*",
			encoding)
	default:
		if rest, err = singleByte(name).NewDecoder().Bytes(rest); bytes.ContainsRune(rest, utf8.RuneError) {
			err = fmt.Errorf("the document has a byte that %s lacks", encoding)
		}
	}
	return rest, start, err
}

// singleByte returns the extension of ASCII with this bare name, or nil.
func singleByte(name string) *charmap.Charmap {
	if name == "latin1" {
		return charmap.ISO8859_1
	}
	for _, e := range charmap.All {
		if m, ok := e.(*charmap.Charmap); ok && m.DecodeByte('<') == '<' &&
			bareName.Replace(strings.ToLower(m.String())) == name {
			return m
		}
	}
	return nil
}

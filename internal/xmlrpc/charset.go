package xmlrpc

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"

	"gossiprpc/internal/textfile"
)

var declaration = regexp.MustCompile(`^<\?xml\s+version\s*=\s*(?:"1\.0"|'1\.0')` +
	`(?:\s+encoding\s*=\s*("[^"]*"|'[^']*'))?(?:\s+standalone\s*=\s*(?:"yes"|"no"|'yes'|'no'))?\s*\?>`)

// isUTF16 reports whether a document begins with a byte-order mark of UTF-16, as XML requires for that encoding.
func isUTF16(document []byte) bool {
	return bytes.HasPrefix(document, []byte("\xfe\xff")) || bytes.HasPrefix(document, []byte("\xff\xfe"))
}

// toUTF8 returns the document after its XML declaration in UTF-8, and the length of the declaration.
func toUTF8(document []byte) (rest []byte, start int, err error) {
	wide := isUTF16(document)
	if wide {
		document = textfile.Decode(document)
	}
	document = bytes.TrimPrefix(document, []byte("\uFEFF"))
	name := ""
	if found := declaration.FindSubmatch(document[:min(len(document), maxDeclaration)]); found != nil {
		start, name = len(found[0]), strings.ToLower(strings.Trim(string(found[1]), `"'`))
	}
	rest = document[start:]
	// Python ignores the separators in a name, and writes it as its user has spelt it.
	bare := strings.NewReplacer("-", "", "_", "").Replace(name)
	withDashes, _ := htmlindex.Get(strings.ReplaceAll(name, "_", "-"))
	without, _ := htmlindex.Get(cmp.Or(bare, "utf8"))
	switch declared := cmp.Or(withDashes, without); {
	case name != "" && wide != strings.HasPrefix(bare, "utf16"):
		err = fmt.Errorf("the document declares the encoding %q, but has another", name)
	case declared == nil && !wide:
		err = fmt.Errorf("encoding %q is not supported, want one such as utf-8 or iso-8859-1", name)
	case wide, declared == unicode.UTF8:
		if !utf8.Valid(rest) {
			err = errors.New("the document is not UTF-8")
		}
	default:
		if rest, err = declared.NewDecoder().Bytes(rest); bytes.ContainsRune(rest, utf8.RuneError) {
			err = fmt.Errorf("the document has a byte that %s lacks", name)
		}
	}
	return rest, start, err
}

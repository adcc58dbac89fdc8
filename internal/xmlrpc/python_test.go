package xmlrpc_test

import (
	"encoding/binary"
	"errors"
	"strings"
	"testing"
	"unicode/utf16"

	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"

	"pgregory.net/rapid"
)

// inUTF16 returns s in UTF-16 with a byte order mark.
func inUTF16(s string) string {
	b := []byte{0xFF, 0xFE}
	for _, unit := range utf16.Encode([]rune(s)) {
		b = binary.LittleEndian.AppendUint16(b, unit)
	}
	return string(b)
}

// TestPythonReadsTextsAlike builds texts from valid and broken pieces. Python and ParseCall must
// accept the same texts and read the same values.
func TestPythonReadsTextsAlike(t *testing.T) {
	python := xmlrpctest.NewPythonReferee(t)
	pieces := rapid.SliceOfN(rapid.SampledFrom([]string{
		"a", "ü", " ", "\n", "\r", "&amp;", "&#13;", "&#0000000000065;", "<!-- & -->", "<!---->", "<?p <b>?>", "<?p?>",
		"<![CDATA[<&]]>", "<![CDATA[\r]]>", "<![CDATA[\n]]>", "<![CDATA[]]]>", "]]", ">", "-", "?>", "<!-", "<?p ", "<![CDATA[", "&",
	}), 0, 8)
	rapid.Check(t, func(rt *rapid.T) {
		document := []byte(param("<value>" + strings.Join(pieces.Draw(rt, "pieces"), "") + "</value>"))
		_, want, refused := python.Load(t, document)
		_, got, err := xmlrpc.ParseCall(document, xmlrpc.DefaultLimits())
		if (err == nil) != (refused == nil) || same(want, got) != "" {
			rt.Fatalf("Python: %v, we: %v%s", refused, err, same(want, got))
		}
	})
}

// difference is a form that Python's xmlrpc.client refuses and this package reads, or the reverse. No client that was
// tried writes these forms. All others are read as Python reads them: comments, CDATA, prefixes, attributes,
// biginteger, and bigdecimal rounded to a double.
type difference struct {
	form, here string
	documents  []string
}

// differences returns all known differences. The comment above each gives its reason.
func differences() []difference {
	call := strings.TrimPrefix(param("<value>x</value>"), "<?xml version='1.0'?>")
	answer := func(s string) string { return "<methodResponse>" + s + "</methodResponse>" }
	fault := func(code, text string) string {
		return answer("<fault><value><struct><member><name>faultCode</name><value>" + code + "</value></member>" +
			"<member><name>faultString</name><value>" + text + "</value></member></struct></value></fault>")
	}
	large := strings.Repeat(" ", 8<<10)
	return []difference{
		// Entities can make a short document huge.
		{"`<!DOCTYPE`", "refused", []string{
			"<!DOCTYPE methodCall>" + call,
			"<!DOCTYPE methodCall [<!ENTITY e 'v'>]>" + strings.Replace(call, "x", "&e;", 1),
		}},
		// Python also reads its other codecs with one byte a character.
		{"encodings other than UTF-8, UTF-16, ASCII, ISO 8859, Windows and KOI8", "refused", []string{
			"<?xml version='1.0' encoding='cp437'?>" + call,
		}},
		// It has other line ends and control characters.
		{"XML 1.1", "refused", []string{"<?xml version='1.1'?>" + call}},
		// A full declaration has about 60 bytes.
		{"an XML declaration of more than 256 bytes", "refused", []string{"<?xml version='1.0'" + large + "?>" + call}},
		// Attributes take over ten times their size in memory.
		{"a tag of more than 4 KiB", "refused", []string{param("<value a='" + large[:4<<10] + "'>x</value>")}},
		// XML-RPC's names have at most one prefix.
		{"names with a colon in front, or two colons", "refused", []string{
			param("<:value>x</:value>"), param("<a:b:value>x</a:b:value>"),
		}},
		// Python guesses, and can take a struct's values for names.
		{"elements that are unknown, missing, repeated or out of order", "refused", []string{
			param(""), param("<value>a</value><value>b</value>"), param("<value><int>1</int><int>2</int></value>"),
			param("<value><array><value>a</value></array></value>"), param("<value><array><data/><data/></array></value>"),
			param("<value><struct><member/></struct></value>"),
			param("<value><struct><member><value>a</value><name>n</name></member></struct></value>"),
			strings.ReplaceAll(call, "methodCall", "call"), "<methodCall><params/></methodCall>",
			answer("<params/>"), answer("<params><param><value>a</value></param><param><value>b</value></param></params>"),
		}},
		// Python drops it.
		{"text beside elements, or in `nil`", "refused", []string{
			param("x<value>x</value>"), param("<value>x<int>1</int></value>"), param("<value><int>1</int>x</value>"),
			param("<![CDATA[x]]><value>x</value>"), param("<value><nil>x</nil></value>"),
		}},
		// They would arrive changed.
		{"numbers that their type cannot hold: 64 bits, 8 for `i1`, 16 for `i2`", "refused", []string{
			param("<value><biginteger>9223372036854775808</biginteger></value>"),
			param("<value><i1>128</i1></value>"), param("<value><i2>32768</i2></value>"),
			param("<value><double>1e400</double></value>"), param("<value><bigdecimal>1e400</bigdecimal></value>"),
		}},
		// XML-RPC has no such numbers.
		{"`1_000`, `-nan`, and digits and spaces beyond ASCII in numbers", "refused", []string{
			param("<value><int>1_000</int></value>"), param("<value><double>-nan</double></value>"),
			param("<value><int>٣</int></value>"), param("<value><int>\u00a07</int></value>"),
		}},
		// Python drops them, and hides damage.
		{"characters in base64 that are not of it, or follow its padding", "refused", []string{
			param("<value><base64>AQ*ID</base64></value>"), param("<value><base64>AQ==AQID</base64></value>"),
		}},
		// The method's size limit is set before the call is parsed.
		{"a call of more than 8 KiB with markup or entities in its method's name, or `methodName` in a comment before it", "refused", []string{
			strings.Replace(call, ">m<", ">m<!-- -->n<", 1) + large, strings.Replace(call, ">m<", ">&#109;<", 1) + large,
			"<!-- <methodName>n</methodName> -->" + call + large,
		}},
		// Callers compare the code as an int.
		{"a fault with a code beyond 32 bits, or without a text", "refused", []string{
			fault("<int>4294967296</int>", "x"), fault("<int>1</int>", "<nil/>"),
		}},
		// It is as harmless as around numbers.
		{"white space around a boolean", "read", []string{param("<value><boolean> 1 </boolean></value>")}},
		// Attributes are ignored.
		{"an attribute given twice", "read", []string{param("<value a='1' a='2'>x</value>")}},
		// The meaning is clear.
		{"`utf8` for `utf-8`", "read", []string{"<?xml version='1.0' encoding='utf8'?>" + strings.Replace(call, "x", "ü", 1)}},
		// The meaning is clear.
		{"UTF-8 in a document that declares US-ASCII", "read", []string{
			"<?xml version='1.0' encoding='us-ascii'?>" + strings.Replace(call, "x", "ü", 1),
		}},
		// Both are ignored.
		{"no space between attributes, or after the name of a processing instruction", "read", []string{
			param("<value a='1'b='2'>x</value>"), param("<value><?p&?></value>"),
		}},
		// Both are ignored.
		{"control characters in comments and processing instructions", "read", []string{
			param("<value><!--\x01--></value>"), param("<value><?p \x01?></value>"),
		}},
		// It becomes U+FFFD.
		{"a reference to a surrogate, such as `&#xD800;`", "read", []string{param("<value>&#xD800;</value>")}},
	}
}

func TestDifferencesFromPython(t *testing.T) {
	python := xmlrpctest.NewPythonReferee(t)
	for _, d := range differences() {
		for _, document := range d.documents {
			var err error
			if strings.HasPrefix(document, "<methodResponse>") {
				_, err = xmlrpc.ParseAnswer([]byte(document), xmlrpc.DefaultLimits())
			} else {
				_, _, err = xmlrpc.ParseCall([]byte(document), xmlrpc.DefaultLimits())
			}
			var syntax *xmlrpc.SyntaxError
			if refused := errors.As(err, &syntax); refused != (d.here == "refused") {
				t.Errorf("%s: %v, want it %s: %.300q", d.form, err, d.here, document)
			}
			_, _, err = python.Load(t, []byte(document))
			var fault *xmlrpc.Fault
			if read := err == nil || errors.As(err, &fault); read != (d.here == "refused") {
				t.Errorf("%s: Python does the same (%v): %.300q", d.form, err, document)
			}
		}
	}
}

// TestEncodings reads short calls, and long ones whose method the server must find before it reads them.
func TestEncodings(t *testing.T) {
	for _, padding := range []string{"", strings.Repeat(" ", 20<<10)} {
		call := func(encoding, text string) string {
			return "<?xml version='1.0' encoding='" + encoding + "'?><methodCall><methodName>m</methodName>" + padding +
				"<params><param><value>" + text + "</value></param></params></methodCall>"
		}
		little := inUTF16(call("UTF-16", "€ü𝄞"))
		big := []byte(little)
		for i := 0; i < len(big); i += 2 {
			big[i], big[i+1] = big[i+1], big[i]
		}
		for document, want := range map[string]string{
			little: "€ü𝄞", string(big): "€ü𝄞",
			call("Windows-1252", "\x80\xfc"): "€ü", call("cp1251", "\xff"): "я", call("koi8-r", "\xd1"): "я",
			// Python writes a name as its user has spelt it.
			call("latin-1", "\xfc"): "ü", call("latin_1", "\xfc"): "ü", call("iso8859_15", "\xa4"): "€", call("utf_8", "ü"): "ü",
			call("iso8859_16", "\xa4"): "€", call("ISO 8859-1", "\x80"): "\u0080",
			call("koi8_r", "\xd1"): "я", inUTF16(call("utf16", "ü")): "ü", inUTF16(call("utf_16", "ü")): "ü",
		} {
			method, args, err := xmlrpc.ParseCall([]byte(document), xmlrpc.DefaultLimits())
			if err != nil || method != "m" || args[0].Str != want {
				t.Errorf("%.90q: %s(%v), %v; want %s", document, method, args, err, want)
			}
		}
	}
}

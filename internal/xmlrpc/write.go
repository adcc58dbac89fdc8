package xmlrpc

import (
	"encoding/base64"
	"math"
	"slices"
	"strconv"
	"unicode/utf8"
)

// AppendCall appends a methodCall document to dst. It escapes the method name.
func AppendCall(dst []byte, method string, args ...Value) []byte {
	dst = append(dst, CallStart...)
	dst = AppendText(dst, method)
	dst = append(dst, CallParams...)
	for i := range args {
		dst = append(dst, ParamStart...)
		dst = appendValue(dst, &args[i])
		dst = append(dst, ParamEnd...)
	}
	return append(dst, CallEnd...)
}

// AppendAnswer appends a methodResponse document with one value to dst.
func AppendAnswer(dst []byte, v Value) []byte {
	if v.Kind == prepared {
		return append(dst, v.Bytes...)
	}
	dst = append(dst, AnswerStart...)
	dst = appendValue(dst, &v)
	return append(dst, AnswerEnd...)
}

// nilAnswer is the encoded answer nil, which most methods give.
var nilAnswer = AppendAnswer(nil, NilValue())

// AppendFault appends a methodResponse document with a fault to dst.
func AppendFault(dst []byte, f *Fault) []byte {
	v := StructValue(
		Member{"faultCode", IntValue(f.Code)},
		Member{"faultString", StringValue(f.Text)},
	)
	dst = append(dst, xmlHeader+"<methodResponse>\n<fault>\n"...)
	dst = appendValue(dst, &v)
	return append(dst, "</fault>\n</methodResponse>\n"...)
}

func appendValue(dst []byte, v *Value) []byte {
	switch v.Kind {
	case Int:
		if v.Int < math.MinInt32 || v.Int > math.MaxInt32 {
			dst = append(dst, "<value><i8>"...)
			dst = strconv.AppendInt(dst, v.Int, 10)
			return append(dst, "</i8></value>\n"...)
		}
		return AppendInt(dst, int32(v.Int))
	case Bool:
		if v.Int != 0 {
			return append(dst, "<value><boolean>1</boolean></value>\n"...)
		}
		return append(dst, "<value><boolean>0</boolean></value>\n"...)
	case Double:
		return AppendDouble(dst, v.Float)
	case String:
		return AppendString(dst, v.Str)
	case DateTime:
		dst = append(dst, "<value><dateTime.iso8601>"...)
		dst = AppendText(dst, v.Str)
		return append(dst, "</dateTime.iso8601></value>\n"...)
	case Base64:
		dst = append(dst, "<value><base64>\n"...)
		dst = appendBase64(dst, v.Bytes)
		return append(dst, "</base64></value>\n"...)
	case Array:
		dst = append(dst, ArrayStart...)
		for i := range v.Items {
			dst = appendValue(dst, &v.Items[i])
		}
		return append(dst, ArrayEnd...)
	case Struct:
		dst = append(dst, StructStart...)
		for i := range v.Members {
			dst = append(dst, MemberStart...)
			dst = AppendText(dst, v.Members[i].Name)
			dst = append(dst, NameEnd...)
			dst = appendValue(dst, &v.Members[i].Value)
			dst = append(dst, MemberEnd...)
		}
		return append(dst, StructEnd...)
	default:
		return append(dst, nilValue...)
	}
}

// AppendInt appends an int as a value.
func AppendInt(dst []byte, i int32) []byte {
	dst = append(dst, IntStart...)
	dst = strconv.AppendInt(dst, int64(i), 10)
	return append(dst, IntEnd...)
}

// AppendString appends a string as a value.
func AppendString(dst []byte, s string) []byte {
	dst = append(dst, TextStart...)
	dst = AppendText(dst, s)
	return append(dst, TextEnd...)
}

// AppendDouble appends a double as a value.
func AppendDouble(dst []byte, f float64) []byte {
	dst = append(dst, "<value><double>"...)
	dst = appendFloat(dst, f)
	return append(dst, "</double></value>\n"...)
}

// appendFloat formats f like Python's repr.
func appendFloat(dst []byte, f float64) []byte {
	switch {
	case math.IsNaN(f):
		return append(dst, "nan"...)
	case math.IsInf(f, 1):
		return append(dst, "inf"...)
	case math.IsInf(f, -1):
		return append(dst, "-inf"...)
	}
	if a := math.Abs(f); a >= 1e16 || a != 0 && a < 1e-4 {
		return strconv.AppendFloat(dst, f, 'e', -1, 64)
	}
	dst = strconv.AppendFloat(dst, f, 'f', -1, 64)
	if f == math.Trunc(f) {
		dst = append(dst, ".0"...)
	}
	return dst
}

// appendBase64 breaks lines after 57 bytes of input, like Python's encodebytes.
func appendBase64(dst, b []byte) []byte {
	for line := range slices.Chunk(b, 57) {
		dst = base64.StdEncoding.AppendEncode(dst, line)
		dst = append(dst, '\n')
	}
	return dst
}

// AppendText appends the text of an element. It escapes the same characters as Python. It also
// escapes the carriage return, which a parser would otherwise convert to a newline.
func AppendText(dst []byte, s string) []byte {
	plain := 0
	for plain < len(s) && plainText[s[plain]] {
		plain++
	}
	dst = append(dst, s[:plain]...)
	if plain < len(s) { // nearly never
		dst = appendEscaped(dst, s[plain:])
	}
	return dst
}

func appendEscaped(dst []byte, s string) []byte {
	for _, r := range s { // a byte that is not UTF-8 becomes U+FFFD
		switch {
		case r == '&':
			dst = append(dst, "&amp;"...)
		case r == '<':
			dst = append(dst, "&lt;"...)
		case r == '>':
			dst = append(dst, "&gt;"...)
		case r == '\r':
			dst = append(dst, "&#13;"...)
		case isChar(r):
			dst = utf8.AppendRune(dst, r)
		default:
			dst = utf8.AppendRune(dst, utf8.RuneError)
		}
	}
	return dst
}

// isChar reports whether r is a character that XML 1.0 allows.
func isChar(r rune) bool {
	return r == '\t' || r == '\n' || r == '\r' ||
		r >= 0x20 && r <= 0xD7FF || r >= 0xE000 && r <= 0xFFFD || r >= 0x10000 && r <= 0x10FFFF
}

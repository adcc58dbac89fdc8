package xmlrpc_test

import (
	"bytes"
	"errors"
	"math"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"

	"pgregory.net/rapid"

	"gossiprpc/internal/testfile"
)

func TestWhatIsWrittenIsRead(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		method := rapid.StringMatching(`[a-zA-Z0-9_.:/]{1,20}`).Draw(t, "method")
		args := rapid.SliceOfN(values(3), 0, 4).Draw(t, "args")
		document := xmlrpc.AppendCall(nil, method, args...)
		gotMethod, gotArgs, err := xmlrpc.ParseCall(document, xmlrpc.DefaultLimits())
		if err != nil {
			t.Fatalf("%v in\n%s", err, document)
		}
		if gotMethod != method || same(args, gotArgs) != "" {
			t.Fatalf("%q %s", gotMethod, same(args, gotArgs))
		}
		_, r := xmlrpc.ReadCall(document, xmlrpc.DefaultLimits())
		if quick := r.Values(); r.End() == nil && same(args, quick) != "" {
			t.Fatalf("the quick reader: %s", same(args, quick))
		}
		v := xmlrpc.ArrayValue(args...)
		got, err := xmlrpc.ParseAnswer(xmlrpc.AppendAnswer(nil, v), xmlrpc.DefaultLimits())
		if err != nil || same(v, got) != "" {
			t.Fatalf("%v %s", err, same(v, got))
		}
	})
}

// TestPythonReadsAndWritesTheSame uses Python as the reference. Python must read our documents to
// the same values, and we must write each value with the same bytes as Python.
func TestPythonReadsAndWritesTheSame(t *testing.T) {
	python := xmlrpctest.NewPythonReferee(t)
	rapid.Check(t, func(rt *rapid.T) {
		args := rapid.SliceOfN(values(2), 0, 3).Draw(rt, "args")
		ours := xmlrpc.AppendCall(nil, "some.method", args...)
		method, got, err := python.Load(t, ours)
		if err != nil || method != "some.method" || same(args, got) != "" {
			rt.Fatalf("Python: %q, %v %s in\n%s", method, err, same(args, got), ours)
		}
		theirs, err := python.Dump(t, "some.method", args...)
		if err != nil {
			// Python cannot write ints above 32 bits.
			if strings.Contains(err.Error(), "int exceeds XML-RPC limits") {
				return
			}
			rt.Fatal(err)
		}
		// Python does not escape carriage returns, so readers convert them to newlines.
		if bytes.Contains(theirs, []byte("\r")) {
			return
		}
		if !bytes.Equal(theirs, ours) {
			rt.Fatalf("Python writes\n%s\nwe write\n%s", theirs, ours)
		}
	})
}

func TestFaultBothWays(t *testing.T) {
	python := xmlrpctest.NewPythonReferee(t)
	want := &xmlrpc.Fault{Code: -32, Text: "<class 'Exception'>:method \"x\" is not supported"}
	document := xmlrpc.AppendFault(nil, want)
	_, err := xmlrpc.ParseAnswer(document, xmlrpc.DefaultLimits())
	var got *xmlrpc.Fault
	if !errors.As(err, &got) || *got != *want {
		t.Errorf("we read %v, want %v", err, want)
	}
	_, _, err = python.Load(t, document)
	if !errors.As(err, &got) || *got != *want {
		t.Errorf("Python reads %v, want %v", err, want)
	}
}

func TestTextThatXMLCannotHold(t *testing.T) {
	v, err := xmlrpc.ParseAnswer(
		xmlrpc.AppendAnswer(nil, xmlrpc.StringValue("a\x00b\xffc\uFFFEd\x1b")),
		xmlrpc.DefaultLimits(),
	)
	if err != nil || v.Str != "a\uFFFDb\uFFFDc\uFFFDd\uFFFD" {
		t.Fatalf("%q, %v", v.Str, err)
	}
}

// TestCapturesOfTheOriginal checks that reading a captured document and writing it again gives the
// same bytes.
func TestCapturesOfTheOriginal(t *testing.T) {
	files, err := filepath.Glob("../wire/testdata/*.xml")
	if err != nil || len(files) != 26 {
		t.Fatalf("%d captures, %v", len(files), err)
	}
	for _, file := range files {
		document := testfile.Read(t, file)
		var again []byte
		if strings.HasSuffix(file, ".call.xml") {
			method, args, err := xmlrpc.ParseCall(document, xmlrpc.DefaultLimits())
			if err != nil {
				t.Fatal(file, err)
			}
			again = xmlrpc.AppendCall(nil, method, args...)
		} else {
			v, err := xmlrpc.ParseAnswer(document, xmlrpc.DefaultLimits())
			if err != nil {
				t.Fatal(file, err)
			}
			again = xmlrpc.AppendAnswer(nil, v)
		}
		if !bytes.Equal(bytes.TrimSpace(document), bytes.TrimSpace(again)) {
			t.Errorf("%s changes to\n%s", file, again)
		}
	}
}

func param(value string) string {
	return "<?xml version='1.0'?><methodCall><methodName>m</methodName><params><param>" + value + "</param></params></methodCall>"
}

// TestAccepted checks documents that Python does not write but accepts. ParseCall accepts them, too.
func TestAccepted(t *testing.T) {
	python := xmlrpctest.NewPythonReferee(t)
	str, num := xmlrpc.StringValue, xmlrpc.IntValue
	for _, c := range []struct {
		document string
		want     xmlrpc.Value
	}{
		{param("<value>plain</value>"), str("plain")},
		{param("<value> two  blanks </value>"), str(" two  blanks ")},
		{param("<value>\n</value>"), str("\n")},
		{param("<value/>"), str("")},
		{param("<value></value>"), str("")},
		{param("<value><string/></value>"), str("")},
		{param("<value><string></string></value>"), str("")},
		{param("<value><string>&lt;&gt;&amp;&quot;&apos;&#65;&#x1D11E;</string></value>"), str("<>&\"'A𝄞")},
		{param("<value><string>a\r\nb\rc&#13;</string></value>"), str("a\nb\nc\r")},
		{param("<value>]] ></value>"), str("]] >")},
		{param("<value>\n<int>7</int>\n</value>"), num(7)},
		{param("<value><int> -7\n</int></value>"), num(-7)},
		{param("<value><int>+7</int></value>"), num(7)},
		{param("<value><i4>2147483647</i4></value>"), num(math.MaxInt32)},
		{param("<value><i8>-9223372036854775808</i8></value>"), num(math.MinInt64)},
		{param("<value><int>4294967296</int></value>"), num(1 << 32)},
		{param("<value><i1>-128</i1></value>"), num(-128)},
		{param("<value><i2>32767</i2></value>"), num(32767)},
		{param("<value><boolean>1</boolean></value>"), xmlrpc.BoolValue(true)},
		{param("<value><boolean>0</boolean></value>"), xmlrpc.BoolValue(false)},
		{param("<value><double> 1.5e3 </double></value>"), xmlrpc.DoubleValue(1500)},
		{param("<value><double>nan</double></value>"), xmlrpc.DoubleValue(math.NaN())},
		{param("<value><double>-inf</double></value>"), xmlrpc.DoubleValue(math.Inf(-1))},
		{param("<value><dateTime.iso8601> 20210506T10:00:00 </dateTime.iso8601></value>"), xmlrpc.DateTimeValue("20210506T10:00:00")},
		{param("<value><base64>\nAQ\n ID\n</base64></value>"), xmlrpc.Base64Value([]byte{1, 2, 3})},
		{param("<value><base64/></value>"), xmlrpc.Base64Value(nil)},
		{param("<value><nil/></value>"), xmlrpc.NilValue()},
		{param("<value><nil></nil></value>"), xmlrpc.NilValue()},
		{param("<value><ex:nil/></value>"), xmlrpc.NilValue()},
		{param("<value><ex:i8>5</ex:i8></value>"), num(5)},
		{param("<value><array><data/></array></value>"), xmlrpc.ArrayValue()},
		{param("<value><array/></value>"), xmlrpc.ArrayValue()},
		{param("<value><array> <data> <value>a</value>\n<value/> </data> </array></value>"), xmlrpc.ArrayValue(str("a"), str(""))},
		{param("<value><struct/></value>"), xmlrpc.StructValue()},
		{param("<value><struct> <member> <name>a&amp;</name> <value><nil/></value> </member> </struct></value>"), xmlrpc.StructValue(xmlrpc.Member{Name: "a&"})},
		{param("<value><ex:biginteger>-5</ex:biginteger></value>"), num(-5)},
		{param("<value><bigdecimal>1.5</bigdecimal></value>"), xmlrpc.DoubleValue(1.5)},
		{param("<value>&#" + strings.Repeat("0", 100) + "65;&#x" + strings.Repeat("0", 100) + "41;</value>"), str("AA")},
		{param("<?ü?><ü:value ü='1'>x</ü:value>"), str("x")},
		{param("<![CDATA[ ]]>&#32;<value>x</value>"), str("x")},
		{param("<value a='" + strings.Repeat("x", 4000) + "'>x</value>"), str("x")},
		{param("<value a='&amp;&#65;]]>'>x</value>"), str("x")},
		{param("<value>a<!-- > - & --> b<!----></value>"), str("a b")},
		{param("<value><string><?a:b?>a<?php <b>&?>b</string></value>"), str("ab")},
		{param("<value><int>1<!-- c -->2</int></value>"), num(12)},
		{param("<value> <!-- c -->\n<int>7</int> <?p?> <!-- c --></value>"), num(7)},
		{param("<value>\r<![CDATA[\n<a>&amp;\r\n\r]]]]>\r\n&gt;<![CDATA[>]]></value>"), str("\n\n<a>&amp;\n\n]]\n>>")},
		{"<!-- a --><?b?>\n" + strings.ReplaceAll(param("<value>x</value>")[len("<?xml version='1.0'?>"):], "><", "> <!-- c --> <?d?> <") + "<!-- e -->\n<?f?>\n", str("x")},
		{"\xEF\xBB\xBF" + param("<value>ü</value>"), str("ü")},
		{"<?xml version=\"1.0\" encoding=\"UTF-8\" standalone='yes' ?>\n<methodCall><methodName>m</methodName><params><param><value>ü</value></param></params></methodCall>\n", str("ü")},
		{"<?xml version='1.0' encoding='ISO-8859-1'?><methodCall><methodName>m</methodName><params><param><value>\xfc</value></param></params></methodCall>", str("ü")},
		{"<?xml version='1.0' encoding='ISO-8859-15'?><methodCall><methodName>m</methodName><params><param><value>\xa4\xa6\xa8\xb4\xb8\xbc\xbd\xbe\xfc</value></param></params></methodCall>", str("€ŠšŽžŒœŸü")},
		{"<?xml version='1.0' encoding='us-ascii'?><methodCall><methodName>m</methodName><params><param><value>u</value></param></params></methodCall>", str("u")},
		{"\n <methodCall xmlns:ex = 'http://ws.apache.org/xmlrpc/namespaces/extensions' >\n<methodName >m</methodName\n> <params> <param a=\"b\"> <value>x</value> </param> </params> </methodCall> \n", str("x")},
	} {
		method, args, err := xmlrpc.ParseCall([]byte(c.document), xmlrpc.DefaultLimits())
		if err != nil || method != "m" || same([]xmlrpc.Value{c.want}, args) != "" {
			t.Errorf("%s\nread as %q, %v%s", c.document, method, err, same([]xmlrpc.Value{c.want}, args))
		}
		method, args, err = python.Load(t, []byte(c.document))
		if err != nil || method != "m" || same([]xmlrpc.Value{c.want}, args) != "" {
			t.Errorf("%s\nPython reads %q, %v%s", c.document, method, err, same([]xmlrpc.Value{c.want}, args))
		}
	}
}

func TestCallsWithoutParams(t *testing.T) {
	for _, document := range []string{
		"<methodCall><methodName>m</methodName></methodCall>",
		"<methodCall><methodName>m</methodName><params/></methodCall>",
		"<methodCall><methodName>m</methodName> <params> </params> </methodCall>",
	} {
		method, args, err := xmlrpc.ParseCall([]byte(document), xmlrpc.DefaultLimits())
		if err != nil || method != "m" || len(args) != 0 {
			t.Errorf("%s: %q, %v, %v", document, method, args, err)
		}
	}
}

func TestRefused(t *testing.T) {
	for _, c := range []struct{ document, want string }{
		{"", "nothing where <methodCall>"},
		{"  \n", "nothing where <methodCall>"},
		{"hello", "where a tag belongs"},
		{"<methodCall>", "unexpected EOF"},
		{"<methodCall/>", "nothing where <methodName>"},
		{"<methodResponse></methodResponse>", "where <methodCall> belongs"},
		{"<!DOCTYPE x [<!ENTITY a 'b'>]><methodCall/>", "\"<!\""},
		{param("<value><!x></value>"), "\"<!\""},
		{param("<value>x</value>") + "<!DOCTYPE x>", "\"<!\""},
		{param("<value><!-- a -- b --></value>"), "not allowed in comments"},
		{param("<value><!-----></value>"), "not allowed in comments"},
		{param("<value><!-- </value>"), "unexpected EOF"},
		{param("<value><![CDATA[\uFFFE]]></value>"), "illegal character code U+FFFE"},
		{param("<value><![CDATA[x</value>"), "unexpected EOF"},
		{param("<value><?p </value>"), "unexpected EOF"},
		{param("<value><? p?></value>"), "expected target name"},
		{param("<value><?XML x?></value>"), "not at the document's start"},
		{param("<value><?xml version='1.0' encoding='latin1'?></value>"), "CharsetReader"},
		{param("<value>&" + strings.Repeat("e", 5000) + ";</value>"), "invalid character entity &eee"},
		{param("<value>x</value>") + "<a>", "after the document"},
		{param("<value>x</value>") + "x", "text \"x\" where a tag belongs"},
		{" <?xml version='1.0'?><methodCall/>", "not at the document's start"},
		{"<!-- c --><?xml version='1.0'?><methodCall/>", "not at the document's start"},
		{"<?xml encoding='utf-8'?><methodCall/>", "declaration that is malformed"},
		{"<?xml version='1.1'?><methodCall/>", "version \"1.1\""},
		{"<?xml version='1.0' encoding='utf-16'?><methodCall/>", "declares the encoding \"utf-16\", but has another"},
		{"<?xml version='1.0' encoding='utf-7'?><methodCall/>", "encoding \"utf-7\" is not supported"},
		{"<?xml version='1.0' encoding='cp1252'?><methodCall>\x81</methodCall>", "a byte that cp1252 lacks"},
		{"<?xml version='1.0' standalone='maybe'?><methodCall/>", "declaration that is malformed"},
		{"<?xml version='1.0' other='x'?><methodCall/>", "declaration that is malformed"},
		{"<?xml version='1.0", "unexpected EOF"},
		{"\xff\xfe<\x00m\x00", "unexpected EOF"},
		{param("<value>\xc3</value>"), "not UTF-8"},
		{param("<value>\xed\xa0\x80</value>"), "not UTF-8"},
		{param("<value>\x00</value>"), "illegal character code U+0000"},
		{param("<value>\uFFFE</value>"), "illegal character code U+FFFE"},
		{param("<value>a]]>b</value>"), "unescaped ]]>"},
		{param("<value>&foo;</value>"), "invalid character entity &foo;"},
		{param("<value>&#0;</value>"), "illegal character code U+0000"},
		{param("<value>&#x110000;</value>"), "invalid character entity"},
		{param("<value>&#-65;</value>"), "invalid character entity"},
		{param("<value>&#;</value>"), "invalid character entity"},
		{param("<value>&#x;</value>"), "invalid character entity"},
		{param("<value>a & b</value>"), "no semicolon"},
		{param("<value><int></int></value>"), "no whole number"},
		{param("<value><int>1.5</int></value>"), "no whole number"},
		{param("<value><int>0x10</int></value>"), "no whole number"},
		{param("<value><i8>9223372036854775808</i8></value>"), "no whole number of 64 bits"},
		{param("<value><i1>128</i1></value>"), "no whole number of 8 bits"},
		{param("<value><boolean>2</boolean></value>"), "want 0 or 1"},
		{param("<value><boolean>true</boolean></value>"), "want 0 or 1"},
		{param("<value><double>1_0</double></value>"), "no double"},
		{param("<value><double>0x1p4</double></value>"), "no double"},
		{param("<value><double></double></value>"), "no double"},
		{param("<value><base64>A</base64></value>"), "bad base64"},
		{param("<value><nil>x</nil></value>"), "in nil"},
		{param("<value><what>x</what></value>"), "type <what> is not known"},
		{param("<value>x<int>1</int></value>"), "text \"x\" beside <int>"},
		{param("<value><int>1</int>x</value>"), "where a tag belongs"},
		{param("<value><int>1</int><int>2</int></value>"), "where </value> belongs"},
		{param("<value><int>1</i4></value>"), "<int> closed by </i4>"},
		{param("<value><int>1</ex:int></value>"), "closed by </int> in space ex"},
		{param("<value><array><value>1</value></array></value>"), "where <data> belongs"},
		{param("<value><array><data><int>1</int></data></array></value>"), "where <value> belongs"},
		{param("<value><struct><name>a</name></struct></value>"), "where <member> belongs"},
		{param("<value><struct><member><value>a</value></member></struct></value>"), "where <name> belongs"},
		{param("<value><struct><member><name>a</name></member></struct></value>"), "where <value> belongs"},
		{param("<value><struct><member/></struct></value>"), "nothing where <name> belongs"},
		{param("<value>a</value><value>b</value>"), "where </param> belongs"},
		{param(""), "where <value> belongs"},
		{param("<value a=b>x</value>"), "unquoted or missing"},
		{param("<value a='<'>x</value>"), "unescaped <"},
		{param("<value a='&b;'>x</value>"), "invalid character entity &b;"},
		{param("<value a='\uFFFE'>x</value>"), "illegal character code U+FFFE"},
		{param("<value>x</value b='2'>"), "invalid characters between"},
		{param("<a:b:value>x</a:b:value>"), "expected element name"},
		{param("< value>x</value>"), "expected element name"},
		{param("<value>x</value"), "invalid characters between"},
	} {
		_, _, err := xmlrpc.ParseCall([]byte(c.document), xmlrpc.DefaultLimits())
		var syntax *xmlrpc.SyntaxError
		if !errors.As(err, &syntax) || !strings.Contains(err.Error(), c.want) || len(err.Error()) > 300 {
			t.Errorf("%s\nerror %v, want %q", c.document, err, c.want)
		}
	}
}

func TestRefusedAnswers(t *testing.T) {
	fault := func(members string) string {
		return "<methodResponse><fault><value><struct>" + members + "</struct></value></fault></methodResponse>"
	}
	for _, c := range []struct{ document, want string }{
		{"<methodResponse></methodResponse>", "nothing where <params> or <fault>"},
		{"<methodResponse><params/></methodResponse>", "0 values, want 1"},
		{"<methodResponse><params><param><value>a</value></param><param><value>b</value></param></params></methodResponse>", "2 values, want 1"},
		{"<methodResponse><other/></methodResponse>", "where <params> or <fault> belongs"},
		{"<methodResponse><!-- --></methodResponse>", "nothing where <params> or <fault>"},
		{"<methodResponse><!DOCTYPE x></methodResponse>", "\"<!\""},
		{"<html><body>hello</body></html>", "where <methodResponse> belongs"},
		{"<methodResponse><fault/></methodResponse>", "nothing where <value> belongs"},
		{fault(""), "faultCode"},
		{fault("<member><name>faultCode</name><value>1</value></member><member><name>faultString</name><value>x</value></member>"), "int faultCode"},
		{fault("<member><name>faultCode</name><value><int>4294967296</int></value></member><member><name>faultString</name><value>x</value></member>"), "int faultCode"},
	} {
		_, err := xmlrpc.ParseAnswer([]byte(c.document), xmlrpc.DefaultLimits())
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\nerror %v, want %q", c.document, err, c.want)
		}
	}
}

func nested(depth int) string {
	return param(strings.Repeat("<value><array><data>", depth) + strings.Repeat("</data></array></value>", depth))
}

// TestLimits checks both ways of reading at the limits of depth and values, and beyond them.
func TestLimits(t *testing.T) {
	limits := xmlrpc.Limits{MaxDepth: 64, MaxElements: 100}
	deep := func(depth int) string {
		return strings.Repeat(xmlrpc.ArrayStart, depth) + strings.Repeat(xmlrpc.ArrayEnd, depth)
	}
	list := func(item string, n int) string { return xmlrpc.ArrayStart + strings.Repeat(item, n) + xmlrpc.ArrayEnd }
	const none, one = "<value><nil/></value>", xmlrpc.IntStart + "1" + xmlrpc.IntEnd
	for name, c := range map[string]struct {
		value string
		want  error
	}{
		"depth 64":      {deep(64), nil},
		"depth 65":      {deep(65), xmlrpc.ErrLimit},
		"depth 1000000": {deep(1_000_000), xmlrpc.ErrLimit},
		"100 values":    {list(one, 99), nil},
		"101 values":    {list(one, 100), xmlrpc.ErrLimit},
		"101 with nils": {list(none, 100), xmlrpc.ErrLimit},
	} {
		call := []byte(xmlrpc.CallStart + "m" + xmlrpc.CallParams + xmlrpc.ParamStart + c.value + xmlrpc.ParamEnd +
			xmlrpc.CallEnd)
		if _, _, err := xmlrpc.ParseCall(call, limits); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
		_, r := xmlrpc.ReadCall(call, limits)
		r.Values()
		if err := r.End(); (err == nil) != (c.want == nil) {
			t.Errorf("%s: the quick reader ends with %v", name, err)
		}
	}
}

// TestMemoryIsASmallMultipleOfTheBody reads the worst documents for ParseCall: the maximum number
// of values in as few bytes as possible, texts of many pieces, and many attributes.
func TestMemoryIsASmallMultipleOfTheBody(t *testing.T) {
	attributes := func(n int) string { return "<value" + strings.Repeat(" a=''", n) + "/>" }
	many := needs.BySize(200_000, 2_000_000)
	for _, c := range []struct{ value, refusal string }{
		{"<array><data>" + strings.Repeat("<value/>", 2_000_000) + "</data></array>", "limit exceeded"},
		{strings.Repeat("x<!---->", many), ""},
		{strings.Repeat("<![CDATA[x]]>", many/2), ""},
		{"<int>1</int>" + strings.Repeat("<?p?>", many), ""},
		{"<array><data>" + attributes(many) + "</data></array>", "a tag of more than 4096 bytes"},
	} {
		body := []byte(param("<value>" + c.value + "</value>"))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, _, err := xmlrpc.ParseCall(body, xmlrpc.DefaultLimits())
		runtime.ReadMemStats(&after)
		if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%.40s: %v, want %q", c.value, err, c.refusal)
		}
		// TotalAlloc includes garbage.
		if got, most := after.TotalAlloc-before.TotalAlloc, uint64(16*len(body)); got > most {
			t.Errorf("%.40s: %d bytes for a body of %d, want at most %d", c.value, got, len(body), most)
		}
	}
}

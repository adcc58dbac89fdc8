package xmlrpc_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/xmlrpc"

	kolo "github.com/kolo/xmlrpc"

	"gossiprpc/internal/testfile"
)

// seeds adds captured documents of the original, documents written by kolo, and cases from the
// tables of other tests.
func seeds(f *testing.F, suffix string) {
	files, err := filepath.Glob("../wire/testdata/*" + suffix)
	if err != nil || len(files) == 0 {
		f.Fatal("no captures: ", err)
	}
	for _, file := range files {
		document := testfile.Read(f, file)
		f.Add(document)
	}
	for _, arg := range []any{1, true, 1.5, "a&b", []any{"x", 2}, map[string]any{"k": []any{1}}, kolo.Base64("AQID")} {
		document, err := kolo.EncodeMethodCall("m", arg)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(document)
		f.Add(
			[]byte(
				strings.NewReplacer("<methodCall><methodName>m</methodName>", "<methodResponse>", "methodCall", "methodResponse").
					Replace(string(document)),
			),
		)
	}
	f.Add([]byte("<?xml version='1.0' encoding='ISO-8859-1'?><methodCall><methodName>\xfc</methodName></methodCall>"))
	f.Add([]byte(param("<value>\r\n&#13;&lt;</value>")))
	f.Add([]byte(param("<value a='b'><ex:nil/></value>")))
	f.Add([]byte(param("<value a='&#065;'>a<!-- b -->\r<![CDATA[\n<&]]><?c d?></value><!-- e -->")))
	f.Add([]byte(nested(3)))
	all := xmlrpc.ArrayValue(
		xmlrpc.NilValue(), xmlrpc.BoolValue(true), xmlrpc.DoubleValue(0.1), xmlrpc.IntValue(1<<40),
		xmlrpc.Base64Value([]byte("bytes")), xmlrpc.DateTimeValue("20210506T10:00:00"), xmlrpc.StructValue(),
	)
	f.Add(xmlrpc.AppendCall(nil, "m", all))
	f.Add(xmlrpc.AppendAnswer(nil, all))
	f.Add(xmlrpc.AppendFault(nil, &xmlrpc.Fault{Code: 1, Text: "<class 'Exception'>:x"}))
}

func FuzzParseCall(f *testing.F) {
	seeds(f, ".call.xml")
	limits := xmlrpc.Limits{MaxDepth: 16, MaxElements: 1000}
	f.Fuzz(func(t *testing.T, document []byte) {
		method, args, err := xmlrpc.ParseCall(document, limits)
		quickMethod, r := xmlrpc.ReadCall(document, limits)
		quickArgs := r.Values()
		if r.End() == nil && len(quickMethod) <= 255 &&
			(err != nil || string(quickMethod) != method || same(args, quickArgs) != "") {
			t.Fatalf("read quickly %q, parsed %q, %v%s", quickMethod, method, err, same(args, quickArgs))
		}
		if err != nil {
			var syntax *xmlrpc.SyntaxError
			if !errors.As(err, &syntax) && !errors.Is(err, xmlrpc.ErrLimit) {
				t.Fatalf("an error of another kind: %v", err)
			}
			return
		}
		again, againArgs, err := xmlrpc.ParseCall(xmlrpc.AppendCall(nil, method, args...), limits)
		if err != nil || again != method || same(args, againArgs) != "" {
			t.Fatalf("written and read again: %q, %v%s", again, err, same(args, againArgs))
		}
	})
}

func FuzzParseAnswer(f *testing.F) {
	seeds(f, ".answer.xml")
	limits := xmlrpc.Limits{MaxDepth: 16, MaxElements: 1000}
	f.Fuzz(func(t *testing.T, document []byte) {
		v, err := xmlrpc.ParseAnswer(document, limits)
		var read xmlrpc.Value
		readErr := xmlrpc.ReadAnswer(document, limits, func(r *xmlrpc.Reader) {
			r.Param("answer")
			read = r.Value()
			r.EndParam()
		})
		if (readErr == nil) != (err == nil) || err == nil && same(v, read) != "" {
			t.Fatalf("ReadAnswer reads %v, %v; ParseAnswer %v, %v", read, readErr, v, err)
		}
		var syntax *xmlrpc.SyntaxError
		var fault *xmlrpc.Fault
		switch {
		case errors.As(err, &fault):
			err = kolo.Response(xmlrpc.AppendFault(nil, fault)).Err()
			if !errors.Is(err, kolo.FaultError{Code: fault.Code, String: fault.Text}) {
				t.Fatalf("kolo reads %v, ParseAnswer %v", err, fault)
			}
		case errors.As(err, &syntax), errors.Is(err, xmlrpc.ErrLimit):
		case err != nil:
			t.Fatalf("an error of another kind: %v", err)
		default:
			again, err := xmlrpc.ParseAnswer(xmlrpc.AppendAnswer(nil, v), limits)
			if err != nil || same(v, again) != "" {
				t.Fatalf("written and read again: %v%s", err, same(v, again))
			}
		}
	})
}

package xmlrpc

import (
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"
)

// ParseCall parses a methodCall document in any form. The result does not refer to body. Errors are
// *SyntaxError or wrap ErrLimit.
func ParseCall(body []byte, l Limits) (method string, args []Value, err error) {
	d := newDecoder(body, l)
	d.open("methodCall")
	d.open("methodName")
	if method = d.text(); len(method) > maxMethodName {
		d.fail("a method name of %d bytes, want at most %d", len(method), maxMethodName)
	}
	if first := methodIn(body); len(body) > unreckoned && first != method { // the server's limit depends on first
		d.fail("a call of more than %d bytes has method name %q first as %q", unreckoned, shorten(method), first)
	}
	if d.more("params") { // Python always writes params; kolo omits it if there are no arguments
		args = d.params()
		d.close("methodCall")
	}
	if err := d.end(); err != nil {
		return "", nil, err
	}
	return method, args, nil
}

// ParseAnswer parses a methodResponse document in any form. It returns a fault as a *Fault error.
// Other errors are *SyntaxError or wrap ErrLimit. The result does not refer to body.
func ParseAnswer(body []byte, l Limits) (Value, error) {
	d := newDecoder(body, l)
	d.open("methodResponse")
	var values []Value
	var fault *Fault
	switch name := d.child(); name {
	case "params":
		if values = d.params(); len(values) != 1 {
			d.fail("an answer with %d values, want 1", len(values))
		}
	case "fault":
		fault = d.fault()
	default:
		d.misplaced(name, "<params> or <fault>")
	}
	d.close("methodResponse")
	if err := d.end(); err != nil {
		return Value{}, err
	}
	if fault != nil {
		return Value{}, fault
	}
	return values[0], nil
}

// The methods below are called after an element's start tag. They read its content and its end tag.

func (d *decoder) params() (args []Value) {
	for d.more("param") {
		d.open("value")
		args = append(args, d.value(0))
		d.close("param")
	}
	return args
}

func (d *decoder) fault() *Fault {
	d.open("value")
	v := d.value(0)
	d.close("fault")
	code, _ := v.Member("faultCode")
	text, _ := v.Member("faultString")
	if code.Kind != Int || code.Int != int64(int32(code.Int)) || text.Kind != String {
		d.fail("a fault without an int faultCode and a string faultString")
	}
	return (&Fault{Code: int(code.Int), Text: text.Str}).bounded()
}

// value reads a value that is inside of depth arrays and structs.
func (d *decoder) value(depth int) (v Value) {
	if d.values++; d.values > d.limits.MaxElements {
		d.stop(fmt.Errorf("more than %d values: %w", d.limits.MaxElements, ErrLimit))
	}
	text, name := d.next()
	switch {
	case name == "": // a value without a type is a string, including its white space
		return StringValue(text)
	case strings.Trim(text, space) != "":
		d.fail("text %q beside <%s>", shorten(text), shorten(name))
	case name != "array" && name != "struct":
		var err error
		if v, err = scalar(name, d.text()); err != nil {
			d.fail("%v", err)
		}
	case depth >= d.limits.MaxDepth:
		d.stop(fmt.Errorf("arrays and structs more than %d deep: %w", d.limits.MaxDepth, ErrLimit))
	case name == "array":
		v = ArrayValue(d.items(depth + 1)...)
	default:
		v = StructValue(d.members(depth + 1)...)
	}
	d.close("value")
	return v
}

func (d *decoder) items(depth int) (items []Value) {
	if d.more("data") {
		for d.more("value") {
			items = append(items, d.value(depth))
		}
		d.close("array")
	}
	return items
}

func (d *decoder) members(depth int) (members []Member) {
	for d.more("member") {
		d.open("name")
		name := d.text()
		d.open("value")
		members = append(members, Member{name, d.value(depth)})
		d.close("member")
	}
	return members
}

// intBits has the size of each type of integers. As in Python, <int> may have 64 bits. A method that
// wants 32 bits can then name the argument that was too large.
var intBits = map[string]int{"i1": 8, "i2": 16, "i4": 64, "i8": 64, "int": 64, "biginteger": 64}

// scalar returns the value of an element that is neither an array nor a struct.
func scalar(name, text string) (Value, error) {
	if name == "string" {
		return StringValue(text), nil
	}
	text = strings.Trim(text, space)
	if bits, ok := intBits[name]; ok {
		n, err := strconv.ParseInt(text, 10, bits)
		if err != nil {
			return Value{}, fmt.Errorf("%q is no whole number of %d bits", shorten(text), bits)
		}
		return Value{Kind: Int, Int: n}, nil
	}
	switch name {
	case "boolean":
		if text != "0" && text != "1" {
			return Value{}, fmt.Errorf("boolean %q, want 0 or 1", shorten(text))
		}
		return BoolValue(text == "1"), nil
	case "double", "float", "bigdecimal":
		f, err := strconv.ParseFloat(text, 64)
		if err != nil || strings.ContainsAny(text, "xXpP_") {
			return Value{}, fmt.Errorf("%q is no double", shorten(text))
		}
		return DoubleValue(f), nil
	case "base64":
		b, err := base64.StdEncoding.DecodeString(blanks.Replace(text)) // it skips line ends itself
		if err != nil {
			return Value{}, fmt.Errorf("bad base64: %w", err)
		}
		return Base64Value(b), nil
	case "dateTime.iso8601":
		return DateTimeValue(text), nil
	case "nil":
		if text != "" {
			return Value{}, fmt.Errorf("text %q in nil", shorten(text))
		}
		return NilValue(), nil
	}
	return Value{}, fmt.Errorf("type <%s> is not known", shorten(name))
}

var blanks = strings.NewReplacer(" ", "", "\t", "")

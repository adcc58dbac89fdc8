package xmlrpc

import "slices"

// Kind is the type of a Value.
type Kind uint8

// The kinds. Nil is the zero Value's kind.
const (
	Nil Kind = iota
	Int
	Bool
	Double
	String
	DateTime
	Base64
	Array
	Struct

	prepared // an encoded answer: Bytes is the document, Items[0].Bytes the compressed one
)

var kindNames = [...]string{"nil", "int", "boolean", "double", "string", "dateTime", "base64", "array", "struct"}

// String returns the name of the kind for error messages.
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return "unknown"
}

// Value is an XML-RPC value. Only the fields for its Kind are used. A Value must not be changed
// after it has been passed on, because goroutines may share it.
type Value struct {
	Kind    Kind
	Int     int64    // Int; Bool as 0 or 1
	Float   float64  // Double
	Str     string   // String; DateTime as the text that was received
	Bytes   []byte   // Base64, decoded
	Items   []Value  // Array
	Members []Member // Struct, in the document's order
}

// Member is a named value in a struct.
type Member struct {
	Name  string
	Value Value
}

// NilValue returns a value of XML-RPC's nil extension, which is Python's None.
func NilValue() Value { return Value{} }

// IntValue returns an int. It is written as <int>, or as <i8> if it does not fit in 32 bits.
func IntValue(i int) Value { return Value{Kind: Int, Int: int64(i)} }

// BoolValue returns a boolean.
func BoolValue(b bool) Value {
	if b {
		return Value{Kind: Bool, Int: 1}
	}
	return Value{Kind: Bool}
}

// DoubleValue returns a double.
func DoubleValue(f float64) Value { return Value{Kind: Double, Float: f} }

// StringValue returns a string. Characters that XML cannot represent are written as U+FFFD.
func StringValue(s string) Value { return Value{Kind: String, Str: s} }

// DateTimeValue returns a dateTime.iso8601 with the given text, which is not checked.
func DateTimeValue(text string) Value { return Value{Kind: DateTime, Str: text} }

// Base64Value returns a byte string. It keeps the slice.
func Base64Value(b []byte) Value { return Value{Kind: Base64, Bytes: b} }

// ArrayValue returns an array. It keeps the slice.
func ArrayValue(items ...Value) Value { return Value{Kind: Array, Items: items} }

// Written returns an answer that is encoded already, in the form that AppendAnswer writes. It keeps
// the slice. The result must not be put into an array or a struct.
func Written(answer []byte) Value { return Value{Kind: prepared, Bytes: answer} }

// StructValue returns a struct with the members in the given order. It keeps the slice.
func StructValue(members ...Member) Value { return Value{Kind: Struct, Members: members} }

// Member returns the value of a struct's member. If several members have the name, the last one
// counts, as in Python.
func (v Value) Member(name string) (Value, bool) {
	for _, v0 := range slices.Backward(v.Members) {
		if v0.Name == name {
			return v0.Value, true
		}
	}
	return Value{}, false
}

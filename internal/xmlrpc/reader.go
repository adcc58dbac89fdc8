package xmlrpc

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// Reader reads a sequence of values for a caller that knows their types. After an error it returns
// zero values. End returns the first error.
//
// The quick kind of Reader works directly on the bytes of a document. It accepts only the canonical
// form, which nearly all processes send, and does not say what is wrong with other documents.
// [ReadValues] returns a Reader for Values, which [ParseCall] and [ParseAnswer] make from a document
// in any form. Its errors describe the problem. Both kinds read a canonical document alike.
//
// A Reader is not safe for concurrent use. It keeps nothing of the document.
type Reader struct {
	parsed *parsedCursor // nil: the Reader works on doc
	err    error         // first error; only if parsed is not nil

	doc    []byte // nil after an error
	pos    int
	depth  int
	values int
	limits Limits
}

var errNotCanonical = errors.New("not in canonical form")

// ReadCall returns a quick Reader for a call. The caller reads each argument between Param and
// EndParam, and then calls EndCall. method is empty if the document does not begin like a
// canonical call.
func ReadCall(document []byte, l Limits) (method []byte, r Reader) {
	r = Reader{doc: document, limits: l}
	r.skip(CallStart)
	method = r.plain()
	r.skip(CallParams)
	if r.doc == nil {
		method = nil
	}
	return method, r
}

// ReadAnswer calls read with a quick Reader for an answer, whose value is read like an argument. If that
// Reader fails, read runs again, on the parsed value. Errors are those of [ParseAnswer], or say what read
// has refused.
func ReadAnswer(document []byte, l Limits, read func(*Reader)) error {
	r := Reader{doc: document, limits: l}
	r.skip(answerHead)
	read(&r)
	if r.endsWith(answerTail) {
		return nil
	}
	v, err := ParseAnswer(document, l)
	if err != nil {
		return err
	}
	r = ReadValues(v)
	read(&r)
	if err := r.End(); err != nil {
		return fmt.Errorf("answer: %w", err)
	}
	return nil
}

// Param begins an argument. Error messages use its name.
func (r *Reader) Param(name string) {
	if r.parsed != nil {
		r.parsed.argument = name
		return
	}
	r.skip(ParamStart)
}

// EndParam ends an argument.
func (r *Reader) EndParam() {
	if r.parsed == nil {
		r.skip(ParamEnd)
	}
}

// EndCall returns do if all arguments have been read without an error. Otherwise it returns a
// function that answers with the error, or nil if the document must first be parsed into Values.
func (r *Reader) EndCall(do CallFunc) CallFunc {
	err := r.End()
	switch {
	case err == nil:
		return do
	case r.parsed == nil:
		return nil
	}
	return func(context.Context) (Value, error) { return Value{}, err }
}

// End returns the first error. Unread arguments are an error, too.
func (r *Reader) End() error {
	if r.parsed != nil {
		r.noMore()
		return r.err
	}
	if !r.endsWith(CallEnd) {
		return errNotCanonical
	}
	return nil
}

// endsWith reports whether the document is within the limits and has been read except for tail.
func (r *Reader) endsWith(tail string) bool {
	return r.skips(tail) && r.pos == len(r.doc) && r.values <= r.limits.MaxElements
}

// Refuse sets the error unless one is set already. The message names the last value that was read.
func (r *Reader) Refuse(err error) {
	r.doc = nil
	if r.parsed != nil && r.err == nil {
		r.err = fmt.Errorf("%s: %w", r.parsed.path(), err)
	}
}

// AtMost returns an upper bound for the number of values in the array or struct that has just
// begun, if each takes at least that many bytes. The bound can be as high as the rest of the document
// allows, so it does not suit arrays that are repeated.
func (r *Reader) AtMost(bytes int) int {
	if r.parsed != nil {
		return r.parsed.length()
	}
	return max(len(r.doc)-r.pos, 0) / bytes
}

// skip reads the given text, and refuses the document if something else follows.
func (r *Reader) skip(text string) {
	if !r.skips(text) {
		r.doc = nil
	}
}

// skips reports whether the given text follows, and reads it if so.
func (r *Reader) skips(text string) bool {
	end := r.pos + len(text)
	if end > len(r.doc) || string(r.doc[r.pos:end]) != text {
		return false
	}
	r.pos = end
	return true
}

// Array begins an array. The caller reads an item each time that InArray returns true.
func (r *Reader) Array() {
	if r.parsed == nil {
		r.deeper()
		r.skip(ArrayStart)
	} else if !r.enter(Array, anyLength) {
		r.Wrong("an array")
	}
}

// InArray reports whether the array has another item. If not, it ends the array.
func (r *Reader) InArray() bool {
	if r.parsed != nil {
		return r.nextItem()
	}
	if r.skips(ArrayEnd) {
		r.depth--
		return false
	}
	return r.doc != nil
}

// Tuple begins an array of exactly that many items. The caller reads them and calls EndTuple. Error
// messages call the items what.
func (r *Reader) Tuple(items int, what string) {
	if r.parsed == nil {
		r.Array()
	} else if !r.enter(Array, items) {
		r.Wrong(fmt.Sprintf("an array of %d %s", items, what))
	}
}

// EndTuple ends an array that Tuple has begun.
func (r *Reader) EndTuple() { r.end(ArrayEnd) }

// Struct begins a struct. The caller reads its members with Member or with NextMember.
func (r *Reader) Struct() {
	if r.parsed == nil {
		r.deeper()
		r.skip(StructStart)
	} else if !r.enter(Struct, anyLength) {
		r.Wrong("a struct")
	}
}

// Member begins the member with this name. The caller then reads its value and calls EndMember. If
// several members have the name, the last one counts, as in Python.
func (r *Reader) Member(name string) {
	if r.parsed != nil {
		r.findMember(name)
		return
	}
	r.skip(MemberStart)
	r.skip(name)
	r.skip(NameEnd)
}

// Has reports whether the struct has a member with this name. The quick Reader looks only at the next
// member. If the name comes later, that member stays unread, and the quick Reader fails.
func (r *Reader) Has(name string) bool {
	if r.parsed != nil {
		_, has := r.parsed.top().of.Member(name)
		return has && r.err == nil
	}
	at := r.pos
	has := r.skips(MemberStart) && r.skips(name) && r.skips(NameEnd)
	r.pos = at
	return has
}

// NextMember begins the next member and returns its name, which may be a slice of the document. The
// caller then reads its value and calls EndMember. If there is no other member, NextMember ends the
// struct.
func (r *Reader) NextMember() (name []byte, more bool) {
	if r.parsed != nil {
		return r.nextMember()
	}
	if !r.skips(MemberStart) {
		r.EndStruct()
		return nil, false
	}
	name = r.plain()
	r.skip(NameEnd)
	return name, r.doc != nil
}

// EndMember ends a member.
func (r *Reader) EndMember() {
	if r.parsed == nil {
		r.skip(MemberEnd)
	}
}

// EndStruct ends a struct whose members were read with Member. It ignores members that were not read.
func (r *Reader) EndStruct() { r.end(StructEnd) }

func (r *Reader) end(tags string) {
	if r.parsed != nil {
		r.leave()
		return
	}
	r.skip(tags)
	r.depth--
}

func (r *Reader) deeper() {
	r.values++
	if r.depth++; r.depth > r.limits.MaxDepth {
		r.doc = nil
	}
}

// Int reads an int of 32 bits.
func (r *Reader) Int() int32 {
	if r.parsed != nil {
		return r.intValue()
	}
	r.values++
	r.skip(IntStart)
	negative := r.skips("-")
	start := r.pos
	var n int64
	for ; r.pos < len(r.doc) && r.pos < start+len("2147483648"); r.pos++ {
		digit := r.doc[r.pos] - '0'
		if digit > 9 {
			break
		}
		n = 10*n + int64(digit)
	}
	if negative {
		n = -n
	}
	if r.pos == start || n != int64(int32(n)) {
		r.doc = nil
	}
	r.skip(IntEnd)
	return int32(n)
}

// Text reads a string. The result may be a slice of the document.
func (r *Reader) Text() []byte {
	if r.parsed != nil {
		return r.textValue()
	}
	r.values++
	r.skip(TextStart)
	text := r.plain()
	r.skip(TextEnd)
	return text
}

// Nil reads the next value if it is nil, and reports whether it was.
func (r *Reader) Nil() bool {
	if r.parsed != nil {
		return r.nilValue()
	}
	if !r.skips(nilValue) {
		return false
	}
	r.values++
	return true
}

// Values reads all remaining arguments, of any type.
func (r *Reader) Values() (args []Value) {
	if r.parsed != nil {
		top := r.parsed.top()
		args, top.at = top.of.Items[top.at+1:], len(top.of.Items)-1
		return args
	}
	for r.skips(ParamStart) {
		args = append(args, r.Value())
		r.EndParam()
	}
	return args
}

// Value reads a value of any type.
func (r *Reader) Value() (v Value) {
	switch {
	case r.parsed != nil:
		if next := r.next(); next != nil {
			v = *next
		}
	case r.values >= r.limits.MaxElements:
		r.doc = nil
	case r.Nil():
	case r.skips(ArrayStart):
		r.deeper()
		for v.Kind = Array; r.InArray(); {
			v.Items = append(v.Items, r.Value())
		}
	case r.skips(StructStart):
		r.deeper()
		v.Kind = Struct
		for name, more := r.NextMember(); more; name, more = r.NextMember() {
			v.Members = append(v.Members, Member{string(name), r.Value()})
			r.EndMember()
		}
	default:
		v = r.scalar()
	}
	return v
}

// scalar reads <value><TYPE>TEXT</TYPE></value>.
func (r *Reader) scalar() Value {
	r.values++
	r.skip("<value><")
	name := string(r.plain())
	r.skip(">")
	v, err := scalar(name, string(r.plain()))
	if err != nil || !r.skips("</") || !r.skips(name) || !r.skips("></value>\n") {
		r.doc = nil
	}
	return v
}

// plainText has the bytes that need no escaping and no decoding in texts. These are tab, newline
// and the printable ASCII characters except "<", ">" and "&". Without ">", a text cannot have the forbidden "]]>".
var plainText = func() (is [256]bool) {
	for c := ' '; c <= '~'; c++ {
		is[c] = !strings.ContainsRune("<>&", c)
	}
	is['\t'], is['\n'] = true, true
	return is
}()

// plain reads plain text up to the first other byte. The caller checks what follows.
func (r *Reader) plain() []byte {
	start := r.pos
	for r.pos < len(r.doc) && plainText[r.doc[r.pos]] {
		r.pos++
	}
	if r.doc == nil {
		return nil
	}
	return r.doc[start:r.pos]
}

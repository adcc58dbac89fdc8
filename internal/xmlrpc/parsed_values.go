package xmlrpc

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// ErrValue is wrapped by every error about a value that has the wrong type or is out of range.
var ErrValue = errors.New("bad value")

// ReadValues returns a Reader for the arguments of a call, or for an answer.
func ReadValues(args ...Value) Reader {
	all := ArrayValue(args...)
	return Reader{parsed: &parsedCursor{within: []containerPosition{{of: &all, at: -1}}}}
}

// parsedCursor is the position of a Reader in parsed Values.
type parsedCursor struct {
	argument string
	within   []containerPosition // the arguments, followed by the arrays and structs that the Reader is in
}

// containerPosition is a position in an array or a struct.
type containerPosition struct {
	of *Value
	at int // index of the current item or member; -1 before the first
}

func (p *parsedCursor) top() *containerPosition { return &p.within[len(p.within)-1] }

// length returns the number of values in the array or struct.
func (p *parsedCursor) length() int { return max(len(p.top().of.Items), len(p.top().of.Members)) }

// path returns the position of the last value that was read, such as states[node1:5000][appState].
func (p *parsedCursor) path() string {
	var path strings.Builder
	path.WriteString(p.argument)
	for _, in := range p.within[1:] {
		switch {
		case in.at < 0:
		case in.of.Kind == Struct:
			path.WriteString("[" + shorten(in.of.Members[in.at].Name) + "]")
		default:
			path.WriteString("[" + strconv.Itoa(in.at) + "]")
		}
	}
	return path.String()
}

// last returns the value that was read last.
func (p *parsedCursor) last() *Value {
	top := p.top()
	if top.of.Kind == Struct {
		return &top.of.Members[top.at].Value
	}
	return &top.of.Items[top.at]
}

// next returns the next value, or nil after an error.
func (r *Reader) next() *Value {
	if r.err != nil {
		return nil
	}
	if top := r.parsed.top(); top.of.Kind == Array {
		if top.at+1 == len(top.of.Items) {
			r.err = fmt.Errorf("%w: argument %d, %s, is missing", ErrValue, top.at+2, r.parsed.argument)
			return nil
		}
		top.at++
	}
	return r.parsed.last()
}

// noMore sets an error if there are unread arguments.
func (r *Reader) noMore() {
	if top := r.parsed.top(); r.err == nil && top.at+1 != len(top.of.Items) {
		r.err = fmt.Errorf("%w: %d arguments, want %d", ErrValue, len(top.of.Items), top.at+1)
	}
}

// Wrong refuses the last value that was read. want describes what is allowed.
func (r *Reader) Wrong(want string) {
	switch {
	case r.parsed == nil:
		r.doc = nil
	case r.err == nil:
		r.err = WrongValue(r.parsed.path(), *r.parsed.last(), want)
	}
}

// WrongValue returns an error about the value v. what says where the value was, and want what is
// allowed.
func WrongValue(what string, v Value, want string) error {
	return fmt.Errorf("%w: %s is %s, want %s", ErrValue, what, v.show(), want)
}

// show returns a short description of v with its type, for error messages.
func (v *Value) show() string {
	switch v.Kind {
	case Int, Bool:
		return v.Kind.String() + " " + strconv.FormatInt(v.Int, 10)
	case Double:
		return "double " + strconv.FormatFloat(v.Float, 'g', -1, 64)
	case String, DateTime:
		if len(v.Str) > 60 {
			return fmt.Sprintf("%s %q of %d bytes", v.Kind, v.Str[:60]+"...", len(v.Str))
		}
		return fmt.Sprintf("%s %q", v.Kind, v.Str)
	case Array:
		return fmt.Sprintf("array of %d", len(v.Items))
	case Struct:
		return fmt.Sprintf("struct of %d", len(v.Members))
	default:
		return v.Kind.String()
	}
}

const anyLength = -1

// enter begins an array or a struct, and reports whether the next value is one. length is the required
// number of items, or anyLength.
func (r *Reader) enter(kind Kind, length int) bool {
	v := r.next()
	if v == nil || v.Kind != kind || length != anyLength && length != len(v.Items) {
		return false
	}
	r.parsed.within = append(r.parsed.within, containerPosition{of: v, at: -1})
	return true
}

func (r *Reader) leave() {
	if r.err == nil {
		r.parsed.within = r.parsed.within[:len(r.parsed.within)-1]
	}
}

func (r *Reader) nextItem() bool {
	if r.err == nil && r.parsed.top().at+1 < r.parsed.length() {
		return true
	}
	r.leave()
	return false
}

func (r *Reader) nextMember() (name []byte, more bool) {
	if !r.nextItem() {
		return nil, false
	}
	top := r.parsed.top()
	top.at++
	return []byte(top.of.Members[top.at].Name), true
}

func (r *Reader) findMember(name string) {
	if r.err != nil {
		return
	}
	top := r.parsed.top()
	for top.at = len(top.of.Members) - 1; top.at >= 0; top.at-- {
		if top.of.Members[top.at].Name == name {
			return
		}
	}
	r.err = fmt.Errorf("%w: %s has no member %s", ErrValue, r.parsed.path(), name)
}

func (r *Reader) intValue() int32 {
	if v := r.next(); v != nil && v.Kind == Int && v.Int == int64(int32(v.Int)) {
		return int32(v.Int)
	}
	r.Wrong("an int of 32 bits")
	return 0
}

func (r *Reader) textValue() []byte {
	if v := r.next(); v != nil && v.Kind == String {
		return []byte(v.Str)
	}
	r.Wrong("a string")
	return nil
}

func (r *Reader) nilValue() bool {
	at := r.parsed.top().at
	if v := r.next(); v != nil && v.Kind == Nil {
		return true
	}
	r.parsed.top().at = at
	return false
}

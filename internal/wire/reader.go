package wire

import (
	"fmt"
	"slices"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// reader reads the project's types from calls and answers. Each type has one method or function,
// which works for all forms of a document.
type reader struct{ *xmlrpc.Reader }

// Minimum encoded sizes, in bytes, of an int, a text, and a member without its value.
const (
	intFrame    = len(xmlrpc.IntStart + xmlrpc.IntEnd)
	textFrame   = len(xmlrpc.TextStart + xmlrpc.TextEnd)
	memberFrame = len(xmlrpc.MemberStart + xmlrpc.NameEnd + xmlrpc.MemberEnd)
)

// atMost returns an upper bound for the number of entries that follow, if each takes at least so
// many bytes.
func (r reader) atMost(bytes int) int { return min(r.AtMost(bytes), maxEntries) }

// room reports whether a list with that many entries may have another one. If not, it refuses the call.
func (r reader) room(entries int) bool {
	if entries == maxEntries {
		r.Refuse(fmt.Errorf("%w: more than %d entries", xmlrpc.ErrValue, maxEntries))
	}
	return entries < maxEntries
}

func (r reader) known(text []byte) gossip.Address {
	if a := knownNames.address(text); a != nil {
		return *a
	}
	_, err := parseAddress(string(text))
	r.Refuse(err)
	return ""
}

func (r reader) address() gossip.Address { return r.known(r.Text()) }

func (r reader) addresses() []gossip.Address {
	r.Array()
	list := make([]gossip.Address, 0, r.atMost(textFrame))
	for r.InArray() && r.room(len(list)) {
		list = append(list, r.address())
	}
	return list
}

// entry begins the next member of a struct whose member names are addresses. read is the number of
// members that have been read.
func (r reader) entry(read int) (a gossip.Address, more bool) {
	name, more := r.NextMember()
	if !more || !r.room(read) {
		return "", false
	}
	return r.known(name), true
}

func (r reader) text() string { return string(r.Text()) }

func (r reader) boolean() bool {
	v := r.Value()
	if v.Kind != xmlrpc.Bool {
		r.Wrong("a boolean")
	}
	return v.Int == 1
}

// member reads the value of a struct's member.
func (r reader) member[T any](name string, read func(reader) T) T {
	r.Member(name)
	t := read(r)
	r.EndMember()
	return t
}

// optional is like member, but returns the zero value if the member is missing.
func (r reader) optional[T any](name string, read func(reader) T) (t T) {
	if r.Has(name) {
		t = r.member(name, read)
	}
	return t
}

func (r reader) intMember(name string) int32 { return r.member(name, reader.Int) }

func (r reader) textMember(name string) []byte { return r.member(name, reader.Text) }

func (r reader) boolMember(name string) bool { return r.member(name, reader.boolean) }

// argument reads an argument. Error messages use its name.
func (r reader) argument[T any](name string, read func(reader) T) T {
	r.Param(name)
	t := read(r)
	r.EndParam()
	return t
}

// sender reads the address of the calling node.
func (r reader) sender() gossip.Address { return r.argument("address", reader.address) }

// printable checks a text that is shown to people and relayed to other nodes, and returns it.
func (r reader) printable(text []byte, most int) string {
	if string(text) == gossip.StatusNormal { // nearly always
		return gossip.StatusNormal
	}
	if !isPrintable(text, most) {
		r.Wrong(fmt.Sprintf("printable ASCII, at most %d characters", most))
		return ""
	}
	return string(text)
}

// lastFirst reverses entries that are not strictly sorted by address. The constructors keep the
// first of several entries for an address. So the last one that was sent wins, as in a Python dict.
func lastFirst[T any](entries []T, address func(*T) gossip.Address) []T {
	for i := 1; i < len(entries); i++ {
		if address(&entries[i-1]) >= address(&entries[i]) {
			slices.Reverse(entries)
			break
		}
	}
	return entries
}

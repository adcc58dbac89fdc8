package wire

import (
	"context"
	"fmt"
	"hash/maphash"
	"strconv"
	"strings"
	"sync/atomic"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// MemberListCache caches the last member list that the provider sent. Nodes ask for the list once a round,
// and an unchanged large list need not be sent again.
//
// This is an extension. The caller sends the mark of its cached list. The answer is a text: its
// first line is the mark of the current list, and the other lines are the addresses in join order.
// They are left out if the caller's list is current. If the caller's list is the beginning of the
// current one, which is usual while nodes join, the first line ends in " +" and only the new
// addresses follow.
//
// While the cached list has at most [gossip.MaxPlain] members, the original's method is used. The
// zero value is an empty cache. Lists is safe for concurrent use.
type MemberListCache struct{ cached atomic.Pointer[memberList] }

type memberList struct {
	of   string // the provider
	mark string
	list []gossip.Address
}

// Members returns all nodes that joined, in join order. The list is read-only.
func (l *MemberListCache) Members(ctx context.Context, p Provider) ([]gossip.Address, error) {
	mark, last := l.last(p.HostPort)
	method := getMapping + terse.suffix
	if len(last) > gossip.MaxPlain && !p.Client.Lacks(p.HostPort, method) {
		ctx := xmlrpc.WithAgent(ctx, agentWithIPv6)
		text, err := ask(ctx, p.Client, p.HostPort, method, "list", reader.text, xmlrpc.StringValue(mark))
		if err == nil {
			if mark, last, err = parseList(text, mark, last); err != nil {
				return nil, fmt.Errorf("call %s on %s: answer: %w", method, p.HostPort, err)
			}
			l.cached.Store(&memberList{p.HostPort, mark, last})
			return last, nil
		}
		if !p.Client.NoteLack(p.HostPort, method, err) {
			return nil, err
		}
	}
	list, err := p.Members(ctx)
	if err == nil {
		l.cached.Store(&memberList{p.HostPort, "", list})
	}
	return list, err
}

func (l *MemberListCache) last(of string) (mark string, list []gossip.Address) {
	if c := l.cached.Load(); c != nil && c.of == of {
		return c.mark, c.list
	}
	return "", nil
}

var markSeed = maphash.MakeSeed()

// markOf returns the mark of a list: its length and a hash. The hash has a random seed, so that
// other processes cannot construct two lists with the same mark.
func markOf(list []gossip.Address) string {
	var h maphash.Hash
	h.SetSeed(markSeed)
	for _, a := range list {
		_, _ = h.WriteString(string(a)) // never fails
		_ = h.WriteByte('\n')
	}
	return strconv.Itoa(len(list)) + "." + strconv.FormatUint(h.Sum64(), 16)
}

// begun returns n if list[:n] has the given mark, or 0 if there is no such n.
func begun(list []gossip.Address, mark string) int {
	length, _, _ := strings.Cut(mark, ".")
	n, err := strconv.Atoi(length)
	if err != nil || n < 1 || n > len(list) || markOf(list[:n]) != mark {
		return 0
	}
	return n
}

func markArgument(r reader) string { return r.argument("mark", reader.text) }

// markedList returns the provider's method. Concurrent callers that need the whole list share one
// answer.
func markedList(members func(context.Context) ([]gossip.Address, error)) xmlrpc.Method {
	whole := xmlrpc.Share(asked(members, appendList), nil)
	return method(markArgument, func(ctx context.Context, has string) (xmlrpc.Value, error) {
		list, err := members(ctx)
		if err != nil {
			return xmlrpc.Value{}, err
		}
		switch n := begun(list, has); n {
		case 0:
			return whole.Call(ctx, nil)
		case len(list):
			return xmlrpc.StringValue(has + "\n"), nil
		default:
			text := append([]byte(markOf(list)), " +\n"...)
			return xmlrpc.StringValue(string(appendLines(text, list[n:]))), nil
		}
	})
}

func appendList(dst []byte, list []gossip.Address) []byte {
	dst = append(dst, xmlrpc.TextStart...)
	dst = append(append(dst, markOf(list)...), '\n')
	return append(appendLines(dst, list), xmlrpc.TextEnd...)
}

// appendLines writes one address a line. Addresses never need escaping.
func appendLines(dst []byte, list []gossip.Address) []byte {
	for _, a := range list {
		dst = append(append(dst, a...), '\n')
	}
	return dst
}

// parseList parses the answer to a caller whose cached list is last, with the mark has.
func parseList(text, has string, last []gossip.Address) (mark string, list []gossip.Address, err error) {
	mark, rest, ended := strings.Cut(text, "\n")
	switch {
	case !ended || mark == "":
		return "", nil, fmt.Errorf("%w: the list has no mark", xmlrpc.ErrValue)
	case rest == "" && mark == has:
		return mark, last, nil
	}
	list = []gossip.Address{} // not nil, even without members
	begun, more := strings.CutSuffix(mark, " +")
	if more {
		mark, list = begun, append(list, last...)
	}
	for line := range strings.Lines(rest) {
		address, ended := strings.CutSuffix(line, "\n")
		a := knownNames.address([]byte(address))
		switch {
		case len(list) == maxEntries:
			return "", nil, fmt.Errorf("%w: the list has more than %d members", xmlrpc.ErrValue, maxEntries)
		case a == nil || !ended:
			return "", nil, xmlrpc.WrongValue(fmt.Sprintf("line %d of the list", len(list)+2), xmlrpc.StringValue(address), "an address and a newline")
		}
		list = append(list, *a)
	}
	return mark, list, nil
}

package gossip

import (
	"bytes"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// AppendBrief writes d as text. Each entry has a line, which gives only what differs from the line
// above:
//
//	NAME [HEARTBEAT [GENERATION [VERSION]]]
//
// The numbers are differences, and 0 if they are missing. NAME is a letter and the end of the address:
// the letter says how many characters to take from the address above, from a for none to z for 25. A
// name without a port has the port above. Addresses that differ in a number take about five bytes.
func (d Digest) AppendBrief(dst []byte) []byte {
	var above DigestEntry
	for _, e := range d {
		dst = appendName(dst, above.Address, e.Address)
		by := [...]int64{
			int64(e.Heartbeat) - int64(above.Heartbeat),
			int64(e.Generation) - int64(above.Generation),
			int64(e.AppVersion) - int64(above.AppVersion),
		}
		given := len(by)
		for given > 0 && by[given-1] == 0 {
			given--
		}
		for _, n := range by[:given] {
			dst = strconv.AppendInt(append(dst, ' '), n, 10)
		}
		dst = append(dst, '\n')
		above = e
	}
	return dst
}

const maxShared = 'z' - 'a'

func appendName(dst []byte, above, a Address) []byte {
	shared := 0
	for shared < min(len(above), len(a), maxShared) && above[shared] == a[shared] {
		shared++
	}
	end := string(a[shared:])
	if colon := strings.LastIndexByte(end, ':'); colon >= 0 && end[colon:] == portOf(above) {
		end = end[:colon]
	}
	return append(append(dst, 'a'+byte(shared)), end...)
}

// portOf returns the port of an address with its colon.
func portOf(a Address) string { return string(a[max(strings.LastIndexByte(string(a), ':'), 0):]) }

// ParseBrief reads the output of [Digest.AppendBrief]. address checks the text of an address. It must
// not keep the text.
func ParseBrief(text []byte, address func([]byte) (Address, error)) (Digest, error) {
	d := make(Digest, 0, bytes.Count(text, []byte{'\n'}))
	var above DigestEntry
	var name []byte
	for len(text) > 0 {
		line, rest, ended := bytes.Cut(text, []byte{'\n'})
		if !ended {
			return nil, fmt.Errorf("line %d, %.60q: want a newline at the end", len(d)+1, line)
		}
		text = rest
		first, numbers, _ := bytes.Cut(line, []byte{' '})
		if len(first) == 0 || first[0] < 'a' || int(first[0]-'a') > min(len(above.Address), maxShared) {
			return nil, fmt.Errorf("line %d, %.60q: want a letter for the characters to take from the address above", len(d)+1, line)
		}
		name = append(append(name[:0], above.Address[:first[0]-'a']...), first[1:]...)
		if bytes.IndexByte(name, ':') < 0 || name[len(name)-1] == ']' {
			name = append(name, portOf(above.Address)...)
		}
		e := above
		var err error
		if e.Address, err = address(name); err != nil {
			return nil, fmt.Errorf("line %d, %.60q: %w", len(d)+1, line, err)
		}
		if e.Address <= above.Address {
			return nil, fmt.Errorf("line %d, %s: want each node once, sorted", len(d)+1, e.Address)
		}
		if !add(numbers, &e.Heartbeat, &e.Generation, &e.AppVersion) {
			return nil, fmt.Errorf("line %d, %.60q: want NAME [HEARTBEAT [GENERATION [VERSION]]]", len(d)+1, line)
		}
		d, above = append(d, e), e
	}
	return d, nil
}

// add adds the numbers in text, which are separated by spaces, to the given ones. It returns false if
// there are too many, or if a sum has more than 32 bits.
func add(text []byte, to ...*int32) bool {
	for _, n := range to {
		if len(text) == 0 {
			return true
		}
		first, rest, more := bytes.Cut(text, []byte{' '})
		by, err := strconv.ParseInt(string(first), 10, 34)
		sum := int64(*n) + by
		if err != nil || sum < math.MinInt32 || sum > math.MaxInt32 || more && len(rest) == 0 {
			return false
		}
		*n, text = int32(sum), rest
	}
	return len(text) == 0
}

package gossip

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// MaxColumns limits the nodes that the rows of a [Matrix] are about.
const MaxColumns = 1024

// AgeUnit is the precision of [Row.Age]. Senders round to it.
const AgeUnit = 10 * time.Millisecond

// AppendRows writes the columns and rows of m as text. The first line has the columns, separated by
// spaces. It is empty if they are the addresses of the digest. Then each row has a line:
//
//	AGE                          the same opinions as the row above
//	AGE BEHIND SUSPECTED [SAID]  opinions as bit sets in base64; no SAID: about all columns
//	AGE -                        no row
//	AGE left                     the endpoint has left
//
// AGE counts hundredths of a second. While all nodes agree, a row takes about four bytes.
func (m Matrix) AppendRows(dst []byte) []byte {
	if !m.columnsOfDigest() {
		for i, a := range m.Columns {
			if i > 0 {
				dst = append(dst, ' ')
			}
			dst = append(dst, a...)
		}
	}
	dst = append(dst, '\n')
	all := allBits(len(m.Columns))
	var above Row
	for _, row := range m.Rows {
		dst = strconv.AppendInt(dst, int64(min(row.Age, MaxAge)/AgeUnit), 10)
		switch {
		case row.Left:
			dst = append(dst, " left"...)
		case row.Said == nil:
			dst = append(dst, " -"...)
		case row.Behind == 0 && above.Said != nil && bytes.Equal(row.Said, above.Said) && bytes.Equal(row.Suspected, above.Suspected):
		default:
			dst = strconv.AppendInt(append(dst, ' '), int64(row.Behind), 10)
			dst = base64.RawURLEncoding.AppendEncode(append(dst, ' '), row.Suspected)
			if !bytes.Equal(row.Said, all) {
				dst = base64.RawURLEncoding.AppendEncode(append(dst, ' '), row.Said)
			}
		}
		dst = append(dst, '\n')
		if row.Said != nil {
			above = row
		}
	}
	return dst
}

func (m Matrix) columnsOfDigest() bool {
	return slices.EqualFunc(m.Columns, m.Digest, func(a Address, e DigestEntry) bool { return a == e.Address })
}

func allBits(n int) Bits {
	all := NewBits(n)
	for i := range n {
		all.Add(i)
	}
	return all
}

// ParseRows reads the output of [Matrix.AppendRows] for a digest.
func ParseRows(d Digest, text string) (Matrix, error) {
	m := Matrix{Digest: d}
	first, rest, _ := strings.Cut(text, "\n")
	if err := m.parseColumns(first); err != nil {
		return Matrix{}, err
	}
	if lines := strings.Count(rest, "\n"); lines != len(d) {
		return Matrix{}, fmt.Errorf("%d rows for a digest of %d nodes", lines, len(d))
	}
	all := allBits(len(m.Columns))
	m.Rows = make([]Row, 0, len(d))
	above := Row{}
	for line := range strings.Lines(rest) {
		row, err := parseRow(strings.TrimSuffix(line, "\n"), above, all)
		if err != nil {
			return Matrix{}, fmt.Errorf("row %d, %.60q: %w", len(m.Rows)+1, line, err)
		}
		if m.Rows = append(m.Rows, row); row.Said != nil {
			above = row
		}
	}
	return m, nil
}

func (m *Matrix) parseColumns(line string) error {
	if line == "" {
		if len(m.Digest) > MaxColumns {
			return fmt.Errorf("rows about %d nodes: want at most %d", len(m.Digest), MaxColumns)
		}
		m.Columns = make([]Address, len(m.Digest))
		for i, e := range m.Digest {
			m.Columns[i] = e.Address
		}
		return nil
	}
	if n := strings.Count(line, " ") + 1; n > MaxColumns {
		return fmt.Errorf("rows about %d nodes: want at most %d", n, MaxColumns)
	}
	for name := range strings.SplitSeq(line, " ") {
		a, err := ParseAddress(name)
		if err != nil {
			return err
		}
		if n := len(m.Columns); n > 0 && m.Columns[n-1] >= a {
			return fmt.Errorf("column %s: want each node once, sorted", a)
		}
		m.Columns = append(m.Columns, a)
	}
	return nil
}

// MaxAge limits [Row.Age]: nodes forget silent names after a day. News can be older if the node was
// paused. It is then sent with this age. A voter also gives this age to a member that it has declared failed.
const MaxAge = 48 * time.Hour

func parseRow(line string, above Row, all Bits) (Row, error) {
	fields := strings.Split(line, " ")
	age, err := strconv.ParseUint(fields[0], 10, 32)
	if err != nil || time.Duration(age)*AgeUnit > MaxAge {
		return Row{}, fmt.Errorf("age %.20q: want 0 to %d", fields[0], MaxAge/AgeUnit)
	}
	row := Row{Age: time.Duration(age) * AgeUnit}
	switch {
	case len(fields) == 1 && above.Said != nil:
		row.Said, row.Suspected = above.Said, above.Suspected
	case len(fields) == 2 && fields[1] == "-":
	case len(fields) == 2 && fields[1] == "left":
		row.Left = true
	case len(fields) == 3 || len(fields) == 4:
		behind, err := strconv.ParseUint(fields[1], 10, 31)
		if err != nil {
			return Row{}, fmt.Errorf("%.20q heartbeats behind: want 0 or more", fields[1])
		}
		row.Behind, row.Said = int32(behind), all
		if row.Suspected, err = parseBits(fields[2], len(all)); err != nil {
			return Row{}, err
		}
		if len(fields) == 4 {
			row.Said, err = parseBits(fields[3], len(all))
		}
		return row, err
	default:
		return Row{}, fmt.Errorf("want AGE, AGE - or AGE BEHIND SUSPECTED")
	}
	return row, nil
}

func parseBits(text string, size int) (Bits, error) {
	bits, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(bits) != size {
		return nil, fmt.Errorf("bits %.20q: want %d bytes in base64", text, size)
	}
	return bits, nil
}

package recording

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"time"
)

var errShort = errors.New("it ends too early")

// These limit the lists that are read, because an entry takes up to 72 times as much memory as it does of the file.
const (
	// maxList limits one list. It is four times the longest list that a call may have.
	maxList = 1 << 16
	// maxEntries limits all lists of a record. The verdicts of half of a monitor's nodes on the other half fit.
	maxEntries = 5_000_000
)

// coder writes values to a buffer or reads them from it, so that the format is described once for
// both. It takes a pointer to each value, and changes the value only when it reads: written values
// may be shared with other goroutines.
type coder struct {
	reading bool
	buf     []byte
	at      int    // how much of buf has been written or read
	entries uint64 // of all lists that have been read from buf
	err     error  // the first error; nothing is read after it

	// names has the numbers of names that occurred before. It is nil for effects, whose encoding
	// must not depend on earlier records.
	names *nameTable
	first bool           // format version 1, whose answers have no Rival
	zone  *time.Location // for times that are read
}

func (c *coder) fail(err error) {
	if c.err == nil {
		c.err, c.at = err, len(c.buf)
	}
}

// space makes room for n more bytes. The buffer grows only here: storing a new slice for each value
// would keep the garbage collector's write barrier busy.
func (c *coder) space(n int) []byte {
	if c.at+n > len(c.buf) {
		c.buf = append(c.buf, make([]byte, len(c.buf)+n)...)
	}
	return c.buf[c.at:]
}

// next returns the next n bytes to read, or nil if there are fewer.
func (c *coder) next(n uint64) []byte {
	if n > uint64(len(c.buf)-c.at) {
		c.fail(errShort)
		return nil
	}
	c.at += int(n)
	return c.buf[c.at-int(n) : c.at]
}

func (c *coder) byte(v *byte) {
	if !c.reading {
		c.space(1)[0] = *v
		c.at++
	} else if b := c.next(1); b != nil {
		*v = b[0]
	}
}

// bools codes booleans as the bits of one byte. A boolean that was added later is false in old records.
func (c *coder) bools(all ...*bool) {
	b := byte(0)
	for i, v := range all {
		if *v {
			b |= 1 << i
		}
	}
	c.byte(&b)
	if b>>len(all) != 0 {
		c.fail(errors.New("neither true nor false"))
	}
	if c.reading {
		for i, v := range all {
			*v = b>>i&1 == 1
		}
	}
}

func (c *coder) float(v *float64) {
	bits := math.Float64bits(*v)
	c.uint(&bits)
	if c.reading {
		*v = math.Float64frombits(bits)
	}
}

func (c *coder) four(v *uint32) {
	if !c.reading {
		binary.LittleEndian.PutUint32(c.space(4), *v)
		c.at += 4
	} else if b := c.next(4); b != nil {
		*v = binary.LittleEndian.Uint32(b)
	}
}

func (c *coder) uint(v *uint64) {
	if !c.reading {
		c.at += binary.PutUvarint(c.space(binary.MaxVarintLen64), *v)
		return
	}
	read, n := binary.Uvarint(c.buf[c.at:])
	if n <= 0 {
		c.fail(errShort)
		return
	}
	*v = read
	c.at += n
}

// number codes a signed integer.
func (c *coder) number[T ~int32 | ~int64](v *T) {
	if !c.reading {
		c.at += binary.PutVarint(c.space(binary.MaxVarintLen64), int64(*v))
		return
	}
	read, n := binary.Varint(c.buf[c.at:])
	if n <= 0 {
		c.fail(errShort)
		return
	}
	c.at += n
	c.narrow(v, read)
}

// narrow sets v to a number that has been read, and fails if the number is too large for v.
func (c *coder) narrow[T ~int32 | ~int64](v *T, read int64) {
	if *v = T(read); int64(*v) != read {
		c.fail(errors.New("a number has more than 32 bits"))
	}
}

func (c *coder) text(s *string) {
	length := uint64(len(*s))
	c.uint(&length)
	if !c.reading {
		c.at += copy(c.space(len(*s)), *s)
	} else if b := c.next(length); b != nil {
		*s = string(b)
	}
}

// instant codes a wall-clock time. A time that is read gets the recorded process's zone, like times
// from the wire.
func (c *coder) instant(t *time.Time) {
	seconds, nanoseconds := t.Unix(), uint64(t.Nanosecond())
	c.number(&seconds)
	c.uint(&nanoseconds)
	if !c.reading {
		return
	}
	if nanoseconds >= uint64(time.Second) {
		c.fail(errors.New("a time has more than a second of nanoseconds"))
		return
	}
	*t = time.Unix(seconds, int64(nanoseconds)).In(c.zone)
}

func list[T any, L ~[]T](c *coder, l *L, element func(*coder, *T)) {
	length := uint64(0)
	if *l != nil {
		length = uint64(len(*l)) + 1
	}
	c.uint(&length)
	if c.reading && length > 0 {
		if err := c.reserve(length - 1); err != nil {
			c.fail(err)
			return
		}
		*l = make(L, length-1)
	}
	c.names.begin()
	for i := range *l {
		if element(c, &(*l)[i]); c.err != nil {
			return
		}
	}
}

// reserve counts the entries of a list that is about to be read. It returns an error if there are too many.
func (c *coder) reserve(entries uint64) error {
	switch c.entries += entries; {
	case entries > uint64(len(c.buf)-c.at): // each has a byte at least
		return errShort
	case entries > maxList:
		return fmt.Errorf("a list has %d entries, want at most %d", entries, maxList)
	case c.entries > maxEntries:
		return fmt.Errorf("its lists have over %d entries", maxEntries)
	}
	return nil
}

// kind codes the type of v as one byte, its index in all. When reading, it sets v to that type's
// zero value.
func (c *coder) kind[T any](all []T, v *T) {
	b := byte(0)
	if !c.reading {
		b = c.kindOf(all, *v)
	}
	c.byte(&b)
	if !c.reading {
		return
	}
	if int(b) >= len(all) {
		c.fail(fmt.Errorf("%d is no %s", b, reflect.TypeFor[T]().Name()))
		return
	}
	*v = all[b]
}

// kindOf returns the index of v's type in all. It fails if the format does not have that type.
func (c *coder) kindOf[T any](all []T, v T) byte {
	for i := range all {
		if reflect.TypeOf(all[i]) == reflect.TypeOf(v) {
			return byte(i)
		}
	}
	c.fail(fmt.Errorf("the format has no %s of type %T", strings.ToLower(reflect.TypeFor[T]().Name()), v))
	return 0
}

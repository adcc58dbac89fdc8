package recording

import (
	"bytes"
	"errors"
	"io"
)

// FileOn creates a File on any Disk.
func FileOn(d Disk) *File { return newFile(func() (disk, error) { return d, nil }) }

// Disk is the file that a File writes to.
type Disk = disk

// MaxWaiting is how many bytes a File buffers at most while its disk is slow.
const MaxWaiting = maxWaiting

// AppendPayload appends a record with this payload to an undamaged file. It returns other files
// unchanged.
func AppendPayload(file, payload []byte) []byte {
	r, err := NewReader(bytes.NewReader(file))
	for err == nil {
		_, _, err = r.frames.next()
	}
	if !errors.Is(err, io.EOF) {
		return file
	}
	file, _ = appendFrame(file, payload, r.frames.chain)
	return file
}

package usernode

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"unicode"
)

// Unbuffered is a variable that makes Python print at once. Otherwise the last output of a killed
// program is lost.
const Unbuffered = "PYTHONUNBUFFERED=1"

// MaxLog is the largest size of a program's log in bytes, so that a program that prints without end does
// not fill the disk.
const MaxLog = 1 << 30

// Shell returns the program and the arguments that run a node's command on this machine. No file that
// it writes grows beyond [MaxLog]. The shell counts blocks of 512 bytes.
func Shell(command string) (path string, args []string) {
	return "sh", []string{"-c", fmt.Sprintf("ulimit -f %d\n%s", MaxLog/512, command)}
}

const (
	lastLines = 8       // number of lines that LastWords returns
	lastBytes = 4 << 10 // LastWords reads no more of a log
)

// LastWords returns the last lines that a program has written to its log after an offset, indented.
// It leaves out characters that would control a terminal.
func LastWords(log string, offset int64) string {
	lines, err := LastLines(log, offset)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist): // the copy of a log is created with its first byte
		return "    its output cannot be read: " + err.Error()
	case len(lines) == 0:
		return "    it has printed nothing"
	}
	return fmt.Sprintf("    its last output (all is in %s):\n    %s", log, strings.Join(lines, "\n    "))
}

// LastLines is like [LastWords], but returns the lines alone.
func LastLines(log string, offset int64) ([]string, error) {
	output, err := tail(log, offset)
	if err != nil {
		return nil, err
	}
	text := strings.TrimSpace(strings.Map(visible, string(output)))
	if text == "" {
		return nil, nil
	}
	lines := strings.Split(text, "\n")
	return lines[max(0, len(lines)-lastLines):], nil
}

// tail returns the end of a file, but nothing before the offset.
func tail(path string, offset int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.NewSectionReader(f, max(offset, info.Size()-lastBytes), lastBytes))
}

// visible drops control characters, for strings.Map.
func visible(r rune) rune {
	if r == '\n' || r == '\t' || unicode.IsPrint(r) {
		return r
	}
	return -1
}

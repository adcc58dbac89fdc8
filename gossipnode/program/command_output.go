package program

import (
	"io"
	"os"
	"os/exec"
	"sync"
	"time"
)

const (
	// outputDelay is how long output is still collected after a command has ended.
	outputDelay = time.Second
	// hurriedDelay replaces outputDelay while the node stops, because further commands may wait for their turn.
	hurriedDelay = 20 * time.Millisecond
)

// capture runs a command, and returns the beginning of its output. Jobs that the command leaves in the background share
// that output. It stays open for them, because their next write to a closed pipe would kill them.
func capture(cmd *exec.Cmd, hurry <-chan struct{}) (string, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return "", err
	}
	var out firstBytesWriter
	read := make(chan struct{})
	go func() {
		defer close(read)
		_, _ = io.Copy(&out, r) // only handOver makes it fail
	}()
	cmd.Stdout, cmd.Stderr = w, w
	err = cmd.Run()
	w.Close()
	if !awaitOutput(read, hurry) && handOver(r, read) != nil {
		go discard(r)
		return out.String(), err
	}
	r.Close()
	return out.String(), err
}

// awaitOutput reports whether read is closed within the delay.
func awaitOutput(read, hurry <-chan struct{}) bool {
	for limit := time.After(outputDelay); ; {
		select {
		case <-read:
			return true
		case <-hurry:
			limit, hurry = time.After(hurriedDelay), nil
		case <-limit:
			return false
		}
	}
}

// discard reads a pipe to its end, and closes it.
func discard(pipe *os.File) {
	defer pipe.Close()
	_, _ = io.Copy(io.Discard, pipe) // an error is an end too
}

// firstBytesWriter keeps the first bytes that are written to it.
type firstBytesWriter struct {
	mu   sync.Mutex
	text []byte
}

func (h *firstBytesWriter) Write(p []byte) (int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.text = append(h.text, p[:min(len(p), commandOutput-len(h.text))]...)
	return len(p), nil
}

func (h *firstBytesWriter) String() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return string(h.text)
}

//go:build !linux

package grade

import (
	"errors"
	"io"
	"os/exec"
	"time"

	"gossiprpc/harness/internal/backend/usernode"
)

const maxFile = usernode.MaxLog

func stranger(int) int { return 0 }

func isolate(*exec.Cmd, isolation) {}

func (gradingRequest) supervise(string, io.Reader) error { return errors.ErrUnsupported }

func confined(_ string, _, _ int, command string) string { return command }

// Confine returns an error: only Linux can confine programs.
func Confine([]string) error { return errors.ErrUnsupported }

func threadsOf(int) int { return 0 }

func (gradingRequest) memory() int64 { return 0 }

func (gradingRequest) processorTime() time.Duration { return 0 }

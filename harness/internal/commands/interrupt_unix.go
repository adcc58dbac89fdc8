//go:build unix

package commands

import (
	"errors"
	"slices"

	"golang.org/x/sys/unix"
)

// outputIsBroken reports whether standard output or standard error is a pipe without a reader.
func outputIsBroken() bool {
	outputs := []unix.PollFd{{Fd: 1, Events: unix.POLLOUT}, {Fd: 2, Events: unix.POLLOUT}}
	if _, err := unix.Poll(outputs, 0); errors.Is(err, unix.EINTR) {
		return outputIsBroken()
	}
	return slices.ContainsFunc(outputs, func(o unix.PollFd) bool { return o.Revents&(unix.POLLERR|unix.POLLHUP) != 0 })
}

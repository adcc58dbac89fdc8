//go:build !linux

package relay

import (
	"errors"
	"syscall"
)

func setBacklog(syscall.Conn, int) error { return errors.ErrUnsupported }

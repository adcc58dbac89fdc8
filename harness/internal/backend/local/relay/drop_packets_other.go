//go:build !linux

package relay

import (
	"errors"
	"syscall"
)

func silence(syscall.Conn, bool) error { return errors.ErrUnsupported }

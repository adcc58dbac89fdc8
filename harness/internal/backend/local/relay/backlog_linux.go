package relay

import (
	"errors"
	"syscall"
)

// setBacklog makes a bound socket listen, with room for backlog+1 connections that are not accepted yet. A negative
// backlog makes it refuse connections. The socket keeps its port either way.
func setBacklog(socket syscall.Conn, backlog int) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	control := raw.Control(func(fd uintptr) {
		if backlog < 0 {
			err = syscall.Shutdown(int(fd), syscall.SHUT_RD)
		} else {
			err = syscall.Listen(int(fd), backlog)
		}
	})
	return errors.Join(control, err)
}

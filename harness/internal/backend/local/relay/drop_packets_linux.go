package relay

import (
	"errors"
	"syscall"

	"golang.org/x/sys/unix"
)

// silence makes the kernel drop all packets for a socket, or ends that. A listener then answers no connection
// request, and a connection acknowledges no data.
func silence(socket syscall.Conn, on bool) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	verdict := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: 1<<32 - 1} // K is the number of bytes to keep
	if on {
		verdict.K = 0
	}
	control := raw.Control(func(fd uintptr) {
		err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER,
			&unix.SockFprog{Len: 1, Filter: &verdict})
	})
	return errors.Join(control, err)
}

package xmlrpc_test

import (
	"bufio"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
	"testing"
)

// hangingListener returns an address where dials hang until open is called. Its backlog is full of
// connections that nobody accepts. With port 0 the system chooses a free port.
func hangingListener(t *testing.T, at netip.AddrPort) (hostport string, open func()) {
	t.Helper()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	if err := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: at.Addr().As4(), Port: int(at.Port())}); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Listen(fd, 0); err != nil {
		t.Fatal(err)
	}
	file := os.NewFile(uintptr(fd), "listener")
	l, err := net.FileListener(file)
	if err != nil {
		t.Fatal(err)
	}
	_ = file.Close()
	hostport = l.Addr().String()
	filler, err := net.Dial("tcp", hostport)
	if err != nil {
		t.Fatal(err)
	}
	var conns sync.WaitGroup
	t.Cleanup(func() { _ = l.Close(); _ = filler.Close(); conns.Wait() })
	return hostport, func() {
		_ = filler.Close()
		conns.Go(func() {
			for {
				conn, err := l.Accept()
				if err != nil {
					return
				}
				conns.Go(func() {
					defer conn.Close()
					for in := bufio.NewReader(conn); ; {
						if _, _, err := readRequest(in); err != nil {
							return
						}
						answer(conn, "HTTP/1.1", "")
					}
				})
			}
		})
	}
}

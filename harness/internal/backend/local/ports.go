package local

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"runtime"
	"strconv"
	"sync"
	"syscall"
)

// Ports are chosen from below the range for outgoing connections, which begins at 32768 on Linux
// and at 49152 elsewhere. So the port of a killed process is still free when the process is
// restarted.
const (
	firstPort = 12000
	lastPort  = 32000
)

// A port is free until its process has started, and again after a kill. To keep other harnesses on the machine away
// from it, a program claims a whole block of ports, by binding the block's first port over UDP.
const (
	blockSize = 50
	// maxClaims limits the blocks of one program. It gives up the oldest, so that a long batch leaves ports to others.
	maxClaims = 10
)

// portPool hands out ports in turn. A cluster therefore does not take the port of a killed node of
// another cluster in this program, whose peers still call it.
type portPool struct {
	mu     sync.Mutex
	next   int // counted from firstPort
	claims []net.PacketConn
}

var ownPorts = portPool{next: blockSize * rand.IntN((lastPort-firstPort)/blockSize)}

// FreePorts returns n ports of 127.0.0.1 that are currently free.
func FreePorts(ctx context.Context, n int) ([]int, error) { return ownPorts.take(ctx, n) }

func (p *portPool) take(ctx context.Context, n int) (ports []int, _ error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for end := p.next + lastPort - firstPort; len(ports) < n; p.next++ {
		switch port := firstPort + p.next%(lastPort-firstPort); {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case p.next >= end:
			return nil, fmt.Errorf("no %d free ports between %d and %d", n, firstPort, lastPort)
		case p.next%blockSize == 0:
			if !p.claim(ctx, port) {
				p.next += blockSize - 1
			}
		case canListen(ctx, port):
			ports = append(ports, port)
		}
	}
	return ports, nil
}

// claim claims the block that begins at a port, and reports whether it was free.
func (p *portPool) claim(ctx context.Context, port int) bool {
	c, err := new(net.ListenConfig).ListenPacket(ctx, "udp", hostport(port))
	if err != nil {
		return false
	}
	if p.claims = append(p.claims, c); len(p.claims) > maxClaims {
		_ = p.claims[0].Close() // nothing was sent
		p.claims = p.claims[1:]
	}
	return true
}

func canListen(ctx context.Context, port int) bool {
	// A child that is forked meanwhile would keep the listener open until its exec. On macOS, Listen takes this lock too,
	// which could deadlock.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", hostport(port))
	return err == nil && l.Close() == nil
}

func hostport(port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

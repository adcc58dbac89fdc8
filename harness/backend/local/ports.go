package local

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"sync/atomic"
)

// Ports are chosen from below the range for outgoing connections, which begins at 32768 on Linux
// and at 49152 elsewhere. So the port of a killed process is still free when the process is
// restarted.
const (
	firstPort = 12000
	lastPort  = 32000
)

// Ports are tried in turn, from a random start. A cluster therefore does not take the port of a killed node of
// another cluster in this program, whose peers still call it.
var (
	portOffset = rand.Int64N(lastPort - firstPort)
	portsTried atomic.Int64
)

// FreePorts returns n ports of 127.0.0.1 that are currently free.
func FreePorts(ctx context.Context, n int) ([]int, error) {
	var ports []int
	var listen net.ListenConfig
	for tried := 0; len(ports) < n; tried++ {
		if tried > lastPort-firstPort {
			return nil, fmt.Errorf("no %d free ports between %d and %d", n, firstPort, lastPort)
		}
		port := firstPort + int((portOffset+portsTried.Add(1))%(lastPort-firstPort))
		l, err := listen.Listen(ctx, "tcp", hostport(port))
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err != nil {
			continue
		}
		if err := l.Close(); err != nil {
			return nil, err
		}
		ports = append(ports, port)
	}
	return ports, nil
}

func hostport(port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

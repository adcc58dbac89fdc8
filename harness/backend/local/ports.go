package local

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
)

// Ports are chosen from below the range for outgoing connections, which begins at 32768 on Linux
// and at 49152 elsewhere. So the port of a killed process is still free when the process is
// restarted.
const (
	firstPort = 12000
	lastPort  = 32000
)

// FreePorts returns n ports of 127.0.0.1 that are currently free.
func FreePorts(ctx context.Context, n int) ([]int, error) {
	var ports []int
	var listen net.ListenConfig
	for port, tried := firstPort+rand.IntN(lastPort-firstPort), 0; len(ports) < n; port, tried = port+1, tried+1 {
		if tried > lastPort-firstPort {
			return nil, fmt.Errorf("no %d free ports between %d and %d", n, firstPort, lastPort)
		}
		if port > lastPort {
			port = firstPort
		}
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

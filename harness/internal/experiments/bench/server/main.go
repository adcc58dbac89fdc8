// Command server is this project's server, with methods that do nothing. Package bench calls it. It
// prints its port, and ends when its standard input does.
//
// With a heartbeat interval as its argument the command is the baseline for a node: see bare. It then reads a line of
// ports, and runs until it is killed.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"strings"
	"time"

	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// idleNode is a node that ignores what it receives.
type idleNode struct{}

func (idleNode) Call(context.Context, machine.Request) (machine.Answer, error) {
	return machine.Answer{}, nil
}

func run() error {
	listener, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Println(listener.Addr().(*net.TCPAddr).Port)
	if len(os.Args) > 1 {
		heartbeat, errArg := time.ParseDuration(os.Args[1])
		ports, errIn := bufio.NewReader(os.Stdin).ReadString('\n')
		if err := errors.Join(errArg, errIn); err != nil {
			return err
		}
		return bare(context.Background(), listener, heartbeat, strings.Fields(ports))
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		_, _ = bufio.NewReader(os.Stdin).WriteTo(io.Discard)
		cancel()
	}()
	s, err := xmlrpc.NewServer(wire.NodeMethods(idleNode{}), xmlrpc.DefaultServerOptions())
	if err != nil {
		return err
	}
	return s.Serve(ctx, listener)
}

func main() {
	if err := run(); err != nil {
		log.Fatal("server: ", err)
	}
}

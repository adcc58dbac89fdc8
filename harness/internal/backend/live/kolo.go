package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	kolo "github.com/kolo/xmlrpc"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// The queries in this file use kolo/xmlrpc and spell out the names of methods and members, as a foreign
// program would. So each run tests the wire format with code that shares nothing with the servers.
// Answers that grow with the square of the number of nodes are read by internal/wire, which is faster.

// AliveDead returns the live and the failed nodes by the monitor's verdict.
func (s *Servers) AliveDead(ctx context.Context) (live, dead []gossip.Address, err error) {
	var nodes struct {
		Live []gossip.Address `xmlrpc:"live"`
		Dead []gossip.Address `xmlrpc:"dead"`
	}
	if err := ask(ctx, s.Monitor.Client, s.Monitor.HostPort, "showAliveDeadNode", &nodes); err != nil {
		return nil, nil, err
	}
	return nodes.Live, nodes.Dead, nil
}

// Mapping returns each node's index in the join order.
func (s *Servers) Mapping(ctx context.Context) (map[gossip.Address]int, error) {
	var byName map[string]int // kolo panics on other types of keys
	if err := ask(ctx, s.Monitor.Client, s.Monitor.HostPort, "getMapping", &byName); err != nil {
		return nil, err
	}
	mapping := make(map[gossip.Address]int, len(byName))
	for name, index := range byName {
		mapping[gossip.Address(name)] = index
	}
	return mapping, nil
}

// members returns the nodes that have registered with the provider.
func (s *Servers) members(ctx context.Context) (members []gossip.Address, err error) {
	if err := ask(ctx, s.Provider.Client, s.Provider.HostPort, "getMapping", &members); err != nil {
		return nil, err
	}
	return members, nil
}

// Awaits returns the reason why a node is not settled, or "" if it is. The error wraps
// [wire.ErrCannotTell] if the node answers with a fault.
func Awaits(ctx context.Context, n wire.Node) (reason string, err error) {
	err = ask(ctx, n.Client, n.HostPort, "getAwaits", &reason)
	if errors.As(err, new(kolo.FaultError)) {
		err = fmt.Errorf("%w: %w", wire.ErrCannotTell, err)
	}
	return reason, err
}

// ask calls a method without arguments, and stores its answer in the value that into points to. It does not
// use kolo's own client, which leaks goroutines.
func ask(ctx context.Context, transport http.RoundTripper, hostport, method string, into any) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("call %s on %s: %w", method, hostport, err)
		}
	}()
	request, err := kolo.NewRequest("http://"+hostport+"/RPC2", method, nil)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, xmlrpc.DefaultClientOptions().Timeout)
	defer cancel()
	client := http.Client{Transport: transport}
	response, err := client.Do(request.WithContext(ctx))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("HTTP status %s", response.Status)
	}
	body, err := io.ReadAll(http.MaxBytesReader(nil, response.Body, xmlrpc.DefaultMaxBody))
	if err != nil {
		return fmt.Errorf("read answer: %w", err)
	}
	answer := kolo.Response(body)
	if err := answer.Err(); err != nil {
		return err
	}
	return answer.Unmarshal(into)
}

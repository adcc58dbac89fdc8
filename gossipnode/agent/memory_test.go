package agent

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/xmlrpc"
)

// dialHalfAnswer connects to a server in memory that stalls halfway through an answer. Such an answer uses up the
// smallest budget, and the default budget has room for many.
func dialHalfAnswer(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	go func() { // an error here means that the client has hung up
		_, _ = server.Read(make([]byte, 4096))
		fmt.Fprint(server, "HTTP/1.1 200 OK\r\nContent-Length: 20000\r\n\r\n"+strings.Repeat(" ", 10000))
		_, _ = io.Copy(io.Discard, server)
	}()
	return client, nil
}

func TestCallsShareTheServersMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limits := xmlrpc.DefaultServerOptions()
		limits.Memory = xmlrpc.NewMemory(xmlrpc.MinMemory)
		a, err := New(Config{
			Self: "a:1", Seed: "b:1", Monitor: "m:1", Provider: "p:1", Timing: protocol.DefaultTiming(),
			Server: limits, Dial: dialHalfAnswer, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		defer a.servers.Close()
		defer a.peers.Close()
		first := make(chan error)
		go func() {
			_, err := a.servers.Call(t.Context(), "m:1", "first")
			first <- err
		}()
		synctest.Wait()
		_, second := a.peers.Call(t.Context(), "b:1", "second")
		for want, err := range map[string]error{"no answer within": <-first, "too many calls at once": second} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	})
}

package xmlrpc_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"testing"
	"time"

	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// quiet returns the default options without a log.
func quiet() xmlrpc.ServerOptions {
	o := xmlrpc.DefaultServerOptions()
	o.Logger = slog.New(slog.DiscardHandler)
	return o
}

// client returns a client with the default options as modified by change. It is closed when the
// test ends.
func client(t *testing.T, change func(*xmlrpc.ClientOptions)) *xmlrpc.Client {
	t.Helper()
	o := xmlrpc.DefaultClientOptions()
	if change != nil {
		change(&o)
	}
	return xmlrpctest.NewClient(t, o)
}

// methods returns the methods that most tests call.
func methods() xmlrpc.Methods {
	return xmlrpc.Methods{
		"echo": xmlrpc.Func(func(_ context.Context, args []xmlrpc.Value) (xmlrpc.Value, error) {
			return xmlrpc.ArrayValue(args...), nil
		}),
		"none": xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) { return xmlrpc.NilValue(), nil }),
		"fail": xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) {
			return xmlrpc.Value{}, errors.New("no <way>")
		}),
		"fault": xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) {
			return xmlrpc.Value{}, &xmlrpc.Fault{Code: 42, Text: "own text"}
		}),
		"panic": xmlrpc.Func(func(context.Context, []xmlrpc.Value) (xmlrpc.Value, error) { panic("boom") }),
	}
}

// raw sends request and reads until the server closes the connection, for at most ten seconds.
func raw(t *testing.T, hostport, request string) string {
	t.Helper()
	conn, err := net.Dial("tcp", hostport)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.WriteString(conn, request); err != nil {
		t.Fatal(err)
	}
	answer, err := io.ReadAll(conn)
	if err != nil {
		t.Fatalf("%v after %q", err, answer)
	}
	return string(answer)
}

package wire

import (
	"context"

	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
)

// Handler handles calls from other processes. Call must be safe for concurrent use. It must not
// wait for outgoing calls, because the caller is waiting for the answer. A [host.Host] is a
// Handler.
type Handler interface {
	Call(ctx context.Context, r machine.Request) (machine.Answer, error)
}

// takes returns a method that passes a request to h and answers with nil.
func takes(h Handler, read func(reader) machine.Request) xmlrpc.Method {
	return method(read, func(ctx context.Context, r machine.Request) (v xmlrpc.Value, err error) {
		_, err = h.Call(ctx, r)
		return v, err
	})
}

// method returns a server method that reads its arguments with read and passes them to do.
func method[T any](read func(reader) T, do func(context.Context, T) (xmlrpc.Value, error)) xmlrpc.Method {
	return func(r *xmlrpc.Reader) xmlrpc.CallFunc {
		t := read(reader{r})
		return r.EndCall(func(ctx context.Context) (xmlrpc.Value, error) { return do(ctx, t) })
	}
}

// asked returns a method without arguments. It gets its answer from ask and encodes it with write.
func asked[T any](ask func(context.Context) (T, error), write func([]byte, T) []byte) xmlrpc.Method {
	return askedValue(ask, func(t T) xmlrpc.Value {
		document := write([]byte(xmlrpc.AnswerStart), t)
		return xmlrpc.Written(append(document, xmlrpc.AnswerEnd...))
	})
}

func askedValue[T any](ask func(context.Context) (T, error), encode func(T) xmlrpc.Value) xmlrpc.Method {
	nothing := func(reader) (none struct{}) { return none }
	return method(nothing, func(ctx context.Context, _ struct{}) (xmlrpc.Value, error) {
		t, err := ask(ctx)
		if err != nil {
			return xmlrpc.Value{}, err
		}
		return encode(t), nil
	})
}

// ask makes a call and reads its answer. Error messages call the answer what.
func ask[T any](
	ctx context.Context, c *xmlrpc.Client, hostport, method, what string, read func(reader) T, args ...xmlrpc.Value,
) (T, error) {
	var answer, none T
	err := c.Ask(ctx, hostport, method, func(r *xmlrpc.Reader) { answer = reader{r}.argument(what, read) }, args...)
	if err != nil {
		return none, err
	}
	return answer, nil
}

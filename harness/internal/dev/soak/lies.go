package soak

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// lie is one kind of call that the liar makes. Forgeries use another process's name. All
// other lies use the liar's own name, or none.
type lie struct {
	name string
	// forged marks a forgery, which must be refused with a fault.
	forged bool
	// to is the process to call: a node, the monitor or the provider. If to is empty,
	// any of them is called.
	to  string
	say func(ctx context.Context, l *liar, to string) error
}

// anyNode stands for a random node.
const anyNode = "node"

// lies are the kinds of lies that are drawn. Each is one call, or a few calls at once.
// Their sizes exceed the receiver's limit where there is one.
var lies = []lie{
	{
		"a row in an observer's name, all suspected", true, harness.Monitor,
		func(ctx context.Context, l *liar, to string) error {
			var row gossip.FaultVector
			for _, a := range l.addresses() {
				row = append(row, gossip.Suspicion{Address: a, Suspected: true})
			}
			return l.call(ctx, to, machine.Suspects{Node: l.victim(), Vector: row, Generation: 1})
		},
	},
	{"a heartbeat in a node's name", true, harness.Monitor, func(ctx context.Context, l *liar, to string) error {
		return l.call(ctx, to, machine.Heartbeat{Node: l.victim()})
	}},
	{"a registration in a node's name", true, harness.Monitor, func(ctx context.Context, l *liar, to string) error {
		return l.call(ctx, to, machine.Register{Node: l.victim()})
	}},
	{"a state map in a node's name", true, harness.Monitor, func(ctx context.Context, l *liar, to string) error {
		return l.call(ctx, to, machine.States{Node: l.victim(), Messages: math.MaxInt32})
	}},
	{"empty gossip in a node's name", true, anyNode, func(ctx context.Context, l *liar, to string) error {
		return l.call(ctx, to, machine.Message{From: l.victim(), Message: gossip.Gossip{}})
	}},
	{"a SYN in a node's name", true, anyNode, func(ctx context.Context, l *liar, to string) error {
		return l.call(ctx, to, machine.Message{From: l.victim(), Message: gossip.Syn{ClusterID: gossip.ClusterID}})
	}},
	{"a join request in a node's name", true, harness.Provider, func(ctx context.Context, l *liar, to string) error {
		return l.call(ctx, to, machine.Join{Node: l.victim()})
	}},
	{"a SYN from a host that never answers", false, anyNode, func(ctx context.Context, l *liar, to string) error {
		syn := gossip.Syn{ClusterID: gossip.ClusterID, Digest: l.news()}
		return l.call(ctx, to, machine.Message{From: l.silent(), Message: syn})
	}},
	{"invented names at the provider", false, harness.Provider, func(ctx context.Context, l *liar, to string) error {
		return l.call(ctx, to, machine.Join{Node: l.ghost()})
	}},
	{"invented names at the monitor", false, harness.Monitor, func(ctx context.Context, l *liar, to string) error {
		return l.call(ctx, to, machine.Register{Node: l.ghost()})
	}},
	{"a status of 15 MB, gzipped", false, anyNode, func(ctx context.Context, l *liar, to string) error {
		return l.post(ctx, to, l.hugeStatus)
	}},
	{"261,000 numbers, eight times at once", false, "", func(ctx context.Context, l *liar, to string) error {
		return together(8, func() error { return l.post(ctx, to, l.manyValues) })
	}},
	{"an unknown method of a megabyte", false, "", func(ctx context.Context, l *liar, to string) error {
		return l.post(ctx, to, l.hugeMethod)
	}},
	{"text that is not XML-RPC", false, "", func(ctx context.Context, l *liar, to string) error {
		return l.post(ctx, to, requestBody{text: []byte("<methodCall><methodName>acceptSyn</methodName><params>")})
	}},
	{"a request as a web form sends it", false, "", func(ctx context.Context, l *liar, to string) error {
		return l.post(ctx, to, requestBody{text: l.hugeMethod.text[:64], form: true})
	}},
	{"32 headers that do not end", false, "", func(ctx context.Context, l *liar, to string) error {
		return l.hold(ctx, to, 32, headBegun+"X: ")
	}},
	{"32 bodies that do not end", false, "", func(ctx context.Context, l *liar, to string) error {
		return l.hold(ctx, to, 32, headBegun+"Content-Type: text/xml\r\nContent-Length: 15000000\r\n\r\n<")
	}},
}

// headBegun is the beginning of a call's HTTP header.
const headBegun = "POST /RPC2 HTTP/1.1\r\nHost: a\r\n"

// requestBody is the body of a request.
type requestBody struct {
	text   []byte
	packed bool // with gzip
	form   bool // as the form of a web page would send it
}

func (l *liar) prepare() error {
	huge := xmlrpc.StringValue(strings.Repeat("s", 15*mb))
	many := slices.Repeat([]xmlrpc.Value{xmlrpc.IntValue(1)}, 261_000)
	own := xmlrpc.StringValue(string(l.silent()))
	member := func(name string, v xmlrpc.Value) xmlrpc.Value {
		return xmlrpc.StructValue(xmlrpc.Member{Name: name, Value: v})
	}
	states := member(string(l.silent()), member("appState", member("App_status", huge)))
	var err error
	if l.hugeStatus, err = packed(xmlrpc.AppendCall(nil, "acceptAck", xmlrpc.ArrayValue(), states, own)); err != nil {
		return err
	}
	if l.manyValues, err = packed(xmlrpc.AppendCall(nil, "acceptSyn", xmlrpc.ArrayValue(many...), own)); err != nil {
		return err
	}
	l.hugeMethod = requestBody{text: []byte("<methodCall><methodName>" + strings.Repeat(">", mb))}
	return nil
}

func packed(text []byte) (requestBody, error) {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err := z.Write(text)
	err = errors.Join(err, z.Close())
	return requestBody{text: b.Bytes(), packed: true}, err
}

// call makes a call to the named process.
func (l *liar) call(ctx context.Context, to string, r machine.Request) error {
	_, err := wire.Do(ctx, l.client, gossip.Address(l.of.HostPort(to)), r)
	return err
}

// post sends a document. Any answer counts as success.
func (l *liar) post(ctx context.Context, to string, d requestBody) error {
	at := "http://" + l.of.HostPort(to) + "/RPC2"
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, at, bytes.NewReader(d.text))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "text/xml")
	if d.form {
		r.Header.Set("Content-Type", "text/plain")
		r.Header.Set("Origin", "http://elsewhere.example")
	}
	if d.packed {
		r.Header.Set("Content-Encoding", "gzip")
	}
	answer, err := l.http.Do(r)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	_, err = io.Copy(io.Discard, answer.Body)
	return err
}

// together calls do n times concurrently and returns their errors.
func together(n int, do func() error) error {
	errs := make([]error, n)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() { errs[i] = do() })
	}
	all.Wait()
	return errors.Join(errs...)
}

// holdFor is how long connections are held open, which is about as long as a server allows.
const holdFor = 4 * time.Second

// hold opens n connections and sends only the beginning of a call on each.
func (l *liar) hold(ctx context.Context, to string, n int, beginning string) error {
	return together(n, func() error {
		c, err := l.dialer.DialContext(ctx, "tcp", l.of.HostPort(to))
		if err != nil {
			return err
		}
		defer c.Close()
		if err := c.SetDeadline(time.Now().Add(holdFor)); err != nil {
			return err
		}
		if _, err := io.WriteString(c, beginning); err != nil {
			return err
		}
		_, err = io.Copy(io.Discard, c)
		if e, ok := err.(net.Error); ok && e.Timeout() { //nolint:errorlint // as the connection returns it
			return nil // the server has not closed the connection
		}
		return err
	})
}

// ghost returns one of the names that the liar invents. All of them are on the liar's own
// host, so the liar may speak for them.
func (l *liar) ghost() gossip.Address {
	return gossip.Address(fmt.Sprintf("%s:%d", liarHost, 1000+l.random.IntN(ghosts)))
}

// ghosts is the number of invented names. The cluster trusts a caller that it has admitted, so each of them
// counts as a dead node.
const ghosts = liarsNames - 1 // the other one is the host that never answers

// victim returns the address of a random node.
func (l *liar) victim() gossip.Address { return l.addresses()[l.random.IntN(len(l.nodes))] }

func (l *liar) addresses() []gossip.Address {
	var all []gossip.Address
	for _, name := range l.nodes {
		all = append(all, gossip.Address(l.of.HostPort(name)))
	}
	return all
}

// news returns a digest with an invented node.
func (l *liar) news() gossip.Digest {
	return gossip.Digest{{Address: l.ghost(), Generation: int32(time.Now().Unix()), Heartbeat: 1 << 20}}
}

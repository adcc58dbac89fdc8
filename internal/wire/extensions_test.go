package wire

import (
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

// unknownMethod has the faults with which servers answer the call of a method that they lack.
var unknownMethod = map[string]xmlrpc.Fault{
	"Python":            {Code: 1, Text: `<class 'Exception'>:method "NAME" is not supported`},
	"Python 2":          {Code: 1, Text: `<type 'exceptions.Exception'>:method "NAME" is not supported`},
	"Python's getattr":  {Code: 1, Text: `<class 'AttributeError'>:'Node' object has no attribute 'NAME'`},
	"Python by hand":    {Code: 1, Text: `<class 'Exception'>:Unknown method: NAME`},
	"Ruby":              {Code: 1, Text: "Method NAME missing or wrong number of parameters!"},
	"the standard code": {Code: -32601, Text: "server error. requested method not found"},
	"no text":           {},
}

// extension is a call of an extension, and the method that replaces it. Without one, the call ends with the fault.
type extension struct {
	method, fallback string
	call             func(ctx context.Context, c *xmlrpc.Client, to string) error
}

func extensions() []extension {
	large := matrix(gossip.MaxPlain+1, false)
	var states gossip.StateMap
	var vector gossip.FaultVector
	for _, a := range large.Columns {
		states = append(states, gossip.EndpointState{Address: a, Status: gossip.StatusNormal})
		vector = append(vector, gossip.Suspicion{Address: a})
	}
	request := func(method, fallback string, r machine.Request) extension {
		return extension{method, fallback, func(ctx context.Context, c *xmlrpc.Client, to string) error {
			_, err := Do(ctx, c, gossip.Address(to), r)
			return err
		}}
	}
	short := func(method string, r machine.Request) extension { return request(method+terse.suffix, method, r) }
	message := func(m gossip.Message) machine.Request { return machine.Message{From: "n:1", Message: m} }
	return []extension{
		short(acceptSyn, message(gossip.Syn{Digest: large.Digest})),
		short(acceptAck, message(gossip.Ack{States: states})),
		short(acceptAck2, message(gossip.Ack2{States: states})),
		short(receiveGossip, message(gossip.Gossip{Digest: large.Digest})),
		short(sendEpStateMap, machine.States{Node: "n:1", Map: states}),
		short(updateSuspectMatrix, machine.Suspects{Node: "n:1", Vector: vector}),
		request(receiveMatrix, receiveGossip, message(matrix(2, false))),
		{getMapping + terse.suffix, getMapping, func(ctx context.Context, c *xmlrpc.Client, to string) error {
			var cache MemberListCache
			cache.cached.Store(&memberList{of: to, list: large.Columns})
			_, err := cache.Members(ctx, Provider{Client: c, HostPort: to})
			return err
		}},
		request(reportAll+terse.suffix, "", machine.Report{Node: "n:1"}),
		request(reportTraffic, "", machine.Traffic{Node: "n:1"}),
		request(reportSettings, "", settingsOf("n:1")),
		request(getProtocol, "", machine.Protocol{}),
		request(receiveProbe, "", message(gossip.Probe{})),
		request(receiveOpaque, "", message(gossip.Opaque{})),
		request(summary, "", message(gossip.Summary{})),
	}
}

// foreignServer serves only the method known, and calls refuse for all others. called returns the methods so far.
func foreignServer(
	t *testing.T, known string, refuse func(w http.ResponseWriter, method string),
) (c *xmlrpc.Client, hostport string, called func() string) {
	t.Helper()
	var mu sync.Mutex
	var methods []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var call struct {
			Method string `xml:"methodName"`
		}
		if err := xml.NewDecoder(r.Body).Decode(&call); err != nil {
			w.WriteHeader(http.StatusNotImplemented) // the short form has no body
			return
		}
		mu.Lock()
		defer mu.Unlock()
		if methods = append(methods, call.Method); call.Method != known {
			refuse(w, call.Method)
			return
		}
		fmt.Fprint(w, xmlrpc.AnswerStart+"<value><array><data></data></array></value>"+xmlrpc.AnswerEnd)
	}))
	t.Cleanup(server.Close)
	c = xmlrpctest.NewClient(t, xmlrpc.DefaultClientOptions())
	return c, server.Listener.Addr().String(), func() string {
		mu.Lock()
		defer mu.Unlock()
		return strings.Join(methods, " ")
	}
}

func withFault(f xmlrpc.Fault) func(http.ResponseWriter, string) {
	return func(w http.ResponseWriter, method string) {
		named := &xmlrpc.Fault{Code: f.Code, Text: strings.ReplaceAll(f.Text, "NAME", method)}
		fmt.Fprintf(w, "%s", xmlrpc.AppendFault(nil, named))
	}
}

func TestExtensionsFallBackForAnyServer(t *testing.T) {
	for name, fault := range unknownMethod {
		for _, e := range extensions() {
			c, to, called := foreignServer(t, e.fallback, withFault(fault))
			err := errors.Join(e.call(t.Context(), c, to), e.call(t.Context(), c, to))
			if e.fallback != "" {
				if want := e.method + " " + e.fallback + " " + e.fallback; err != nil || called() != want {
					t.Errorf("%s: called %s, %v; want %s", name, called(), err, want)
				}
				continue
			}
			// The node's state machine looks for these words in the faults of its peers.
			toPeer := slices.Contains([]string{receiveProbe, receiveOpaque, summary}, e.method)
			if f, ok := errors.AsType[*xmlrpc.Fault](err); !ok || toPeer && !strings.Contains(f.Text, "is not supported") {
				t.Errorf("%s, %s: %v, want a fault that the node understands", name, e.method, err)
			}
		}
	}
}

// After an outage, a node registers or asks for the monitor's list. A Go monitor may have replaced a Python one by then.
func TestAMonitorGetsAnUnknownReportOncePerOutage(t *testing.T) {
	for _, e := range extensions() {
		if !strings.HasPrefix(e.method, "report") {
			continue
		}
		for _, afterOutage := range []machine.Request{machine.Register{Node: "n:1"}, machine.Mapping{}} {
			c, to, called := foreignServer(t, "", withFault(unknownMethod["Python"]))
			for want := 1; want <= 2; want++ {
				_, err := Do(t.Context(), c, gossip.Address(to), afterOutage)
				err = errors.Join(err, e.call(t.Context(), c, to), e.call(t.Context(), c, to))
				if strings.Count(called(), e.method) != want {
					t.Errorf("called %s, %v; want %s %d times", called(), err, e.method, want)
				}
			}
		}
	}
}

func TestQueriesFallBackForAnyServer(t *testing.T) {
	for name, fault := range unknownMethod {
		c, to, _ := foreignServer(t, "", withFault(fault))
		n := Node{Client: c, HostPort: to}
		_, err := n.MetaValues(t.Context(), nil) // falls back to getMeta
		if err := errors.Join(err, n.ChangeMeta(t.Context(), MetaChange{To: gossip.Address(to)})); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// An HTTP error may come from a proxy and pass, so the client tries the extension again.
func TestExtensionsFallBackAfterAnHTTPError(t *testing.T) {
	for status, fallsBack := range map[int]bool{400: true, 404: true, 405: true, 500: true, 501: true, 403: false, 503: false} {
		for _, e := range extensions() {
			c, to, called := foreignServer(t, e.fallback, func(w http.ResponseWriter, _ string) { w.WriteHeader(status) })
			err := e.call(t.Context(), c, to)
			// After a fault, the node itself replaces a report or leaves it out.
			want := fallsBack && (e.fallback != "" || strings.HasPrefix(e.method, "report"))
			if (err == nil || errors.As(err, new(*xmlrpc.Fault))) != want || c.Lacks(to, e.method) {
				t.Errorf("status %d: called %s, %v; want a fallback for this call: %t", status, called(), err, want)
			}
		}
	}
}

func TestOurOwnRefusalCausesNoFallback(t *testing.T) {
	for _, text := range []string{"the node has not joined yet", `method "NAME" failed`, "no room for method:5000"} {
		refusal := xmlrpc.AsFault(errors.New(text))
		for _, e := range extensions() {
			c, to, called := foreignServer(t, e.fallback, withFault(*refusal))
			err := errors.Join(e.call(t.Context(), c, to), e.call(t.Context(), c, to))
			if err == nil || strings.Contains(err.Error(), "not supported") || called() != e.method+" "+e.method {
				t.Errorf("%s: called %s, %v; want %s twice, and the refusal", text, called(), err, e.method)
			}
		}
	}
}

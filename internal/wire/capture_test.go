package wire

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/testfile"
	"gossiprpc/internal/xmlrpc"
	"gossiprpc/internal/xmlrpc/xmlrpctest"
)

func capture(t *testing.T, name string) []byte {
	t.Helper()
	return testfile.Read(t, filepath.Join("testdata", name))
}

func captured(t *testing.T, call string) (method string, args []xmlrpc.Value) {
	t.Helper()
	method, args, err := xmlrpc.ParseCall(capture(t, call+".call.xml"), xmlrpc.DefaultLimits())
	if err != nil {
		t.Fatal(call, err)
	}
	return method, args
}

// TestCapturedCalls checks that Python reads a captured call and our copy of it alike.
func TestCapturedCalls(t *testing.T) {
	python := xmlrpctest.NewPythonReferee(t)
	files, err := filepath.Glob("testdata/*.call.xml")
	if err != nil || len(files) != 13 {
		t.Fatalf("%d captured calls, %v", len(files), err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".call.xml")
		method, args := captured(t, name)
		ours := xmlrpc.AppendCall(nil, method)
		if len(args) > 0 {
			r, err := decode(calls[method], args...)
			if err != nil {
				t.Fatal(name, err)
			}
			ours = written(plain, r)
		}
		wantMethod, want, err := python.Load(t, capture(t, name+".call.xml"))
		if err != nil {
			t.Fatal(err)
		}
		gotMethod, got, err := python.Load(t, ours)
		if diff := sameInAnyOrder(want, got); err != nil || gotMethod != wantMethod || diff != "" {
			t.Errorf("%s: %s, %v%s", name, gotMethod, err, diff)
		}
	}
}

// TestCapturedAnswers sends every captured call to a server. It checks that the call reaches the
// handler and that the answer has the same bytes as the captured one.
func TestCapturedAnswers(t *testing.T) {
	r := &recorder{
		protocol: 4,
		members:  []gossip.Address{"node1:5000", "node2:5000", "gossiprpc_node_3:5000", "gossiprpc_node_4:5000"},
		mapping:  map[gossip.Address]int{"node1:5000": 0, "gossiprpc_node_3:5000": 2, "node2:5000": 1},
		matrix:   [][]int{{0, 0, 0}, {0, 0, 0}, {0, 0, 0}},
		live:     []gossip.Address{"node1:5000", "node2:5000", "gossiprpc_node_3:5000"},
	}
	servers := map[string]xmlrpc.Methods{
		"monitor":  MonitorMethods(r),
		"provider": ProviderMethods(r),
		"node":     NodeMethods(r),
	}
	files, err := filepath.Glob("testdata/*.answer.xml")
	if err != nil || len(files) != 13 {
		t.Fatalf("%d captured answers, %v", len(files), err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".answer.xml")
		server, _, _ := strings.Cut(name, ".")
		method, args := captured(t, name)
		v, err := servers[server][method].Call(t.Context(), args)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if got, want := string(xmlrpc.AppendAnswer(nil, v)), string(capture(t, name+".answer.xml")); strings.TrimSpace(
			got,
		) != strings.TrimSpace(
			want,
		) {
			t.Errorf("%s answers\n%s\nthe original\n%s", name, got, want)
		}
	}
	if len(r.told) != 9 {
		t.Errorf("the handlers were told %q", r.told)
	}
}

// TestCapturedMeaning checks all fields of one captured call.
func TestCapturedMeaning(t *testing.T) {
	_, args := captured(t, "node.acceptAck2")
	r, err := decode(plain.ack2, args...)
	m, _ := r.(machine.Message)
	if err != nil || m.From != "node2:5000" {
		t.Fatal(m.From, err)
	}
	at := func(second, micro int) time.Time {
		return time.Date(2026, 11, 22, 16, 5, second, micro*1000, time.Local)
	}
	want := gossip.Ack2{States: gossip.StateMap{
		{
			Address:    "node1:5000",
			AppVersion: 1,
			Generation: 57600,
			Heartbeat:  4,
			Status:     "Normal",
			Updated:    at(30, 223476),
		},
		{
			Address:    "node2:5000",
			AppVersion: 1,
			Generation: 57600,
			Heartbeat:  4,
			Status:     "Normal",
			Updated:    at(26, 351337),
		},
	}}
	if diff := same(gossip.Message(want), m.Message); diff != "" {
		t.Error(diff)
	}
	_, args = captured(t, "node.acceptSyn")
	r, err = decode(plain.syn, args...)
	if err != nil {
		t.Fatal(err)
	}
	if e, ok := r.(machine.Message).Message.(gossip.Syn).Digest.Get("gossiprpc_node_4:5000"); !ok ||
		e != (gossip.DigestEntry{Address: "gossiprpc_node_4:5000", AppVersion: 1, Generation: 57600, Heartbeat: 3}) {
		t.Errorf("%+v", r)
	}
}

// TestSendToPython sends our messages over a socket to a Python server like the original's.
func TestSendToPython(t *testing.T) {
	hostport := xmlrpctest.StartServer(t, "original")
	_, c := serve(t, nil)
	for _, name := range []string{"node.acceptSyn", "node.acceptAck", "node.acceptAck2", "node.receiveGossip"} {
		method, args := captured(t, name)
		read, err := decode(calls[method], args...)
		if err != nil {
			t.Fatal(err)
		}
		m := read.(machine.Message)
		if _, err := Do(t.Context(), c, gossip.Address(hostport), m); err != nil {
			t.Fatal(err)
		}
		got, err := c.Call(t.Context(), hostport, "last")
		if err != nil {
			t.Fatal(err)
		}
		if diff := same(xmlrpctest.Sorted(xmlrpc.ArrayValue(args...)), xmlrpctest.Sorted(got)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
	_, err := Monitor{c, hostport}.Mapping(t.Context())
	var fault *xmlrpc.Fault
	if !errors.As(err, &fault) || fault.Text != "<class 'Exception'>:method \"getMapping\" is not supported" {
		t.Errorf("%v", err)
	}
}

// TestPythonCallsNode calls our methods with Python's ServerProxy.
func TestPythonCallsNode(t *testing.T) {
	python := xmlrpctest.NewPythonReferee(t)
	r := &recorder{}
	hostport, _ := serve(t, NodeMethods(r))
	for _, name := range []string{"node.acceptSyn", "node.acceptAck", "node.acceptAck2", "node.receiveGossip"} {
		method, args := captured(t, name)
		v, err := python.Call(t, "http://"+hostport, method, args...)
		if err != nil || v.Kind != xmlrpc.Nil {
			t.Fatal(name, v, err)
		}
		again := parsed(plain, machine.Message{From: r.from, Message: r.message})
		if diff := sameInAnyOrder(args, again); err != nil || diff != "" {
			t.Errorf("%s: %v%s", name, err, diff)
		}
	}
}

// sameInAnyOrder is like same for two lists of arguments, and ignores the order of members in structs.
func sameInAnyOrder(a, b []xmlrpc.Value) string {
	return same(xmlrpctest.Sorted(xmlrpc.ArrayValue(a...)), xmlrpctest.Sorted(xmlrpc.ArrayValue(b...)))
}

package host_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/wire/size"
	"gossiprpc/internal/xmlrpc"
)

// callOldPeer sends m to a server that refuses IPv6 addresses in the words of release 1.0.0.
func callOldPeer(t *testing.T, m machine.Message) (rig, gossip.Address) {
	t.Helper()
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := xmlrpc.AppendAnswer(nil, xmlrpc.Value{})
		call, errRead := io.ReadAll(r.Body)
		if bytes.Contains(call, []byte("[")) {
			refusal := errors.New("want name:port, with a host name in place of an IPv6 address")
			answer = xmlrpc.AppendFault(nil, xmlrpc.AsFault(refusal))
		}
		if _, err := w.Write(answer); err != nil || errRead != nil {
			t.Error(errRead, err)
		}
	}))
	t.Cleanup(old.Close)
	to := gossip.Address(old.Listener.Addr().String())
	return run(t, &script{step: func(ev machine.Event) []machine.Effect {
		switch ev.(type) {
		case machine.Start:
			return []machine.Effect{machine.Call{ID: 1, To: to, Request: m, Timeout: patience}}
		case machine.Called:
			return []machine.Effect{machine.Reply{}}
		}
		return nil
	}}), to
}

func TestOldPeerGetsGossipWithoutIPv6(t *testing.T) {
	digest := gossip.Digest{{Address: "[::1]:1"}, {Address: "a:1"}}
	r, _ := callOldPeer(t, machine.Message{From: "a:1", Message: gossip.Gossip{Digest: digest}})
	once := size.OfMessage("a:1", gossip.Gossip{Digest: digest}) // replay refuses a record with more
	if e := await[machine.Ended](t, r); e.Error != nil || e.Sent != int64(once) {
		t.Errorf("%+v after %d bytes, want no error after %d", e.Error, e.Sent, once)
	}
}

func TestOldPeerAcksByRefusing(t *testing.T) {
	r, old := callOldPeer(t, machine.Message{From: "[::1]:1", Message: gossip.Probe{Type: gossip.Ping, Number: 7}})
	want := machine.Message{From: old, Message: gossip.Probe{Type: gossip.PingAck, Number: 7}}
	if diff := cmp.Diff(machine.Request(want), await[machine.Called](t, r).Request); diff != "" {
		t.Error(diff)
	}
}

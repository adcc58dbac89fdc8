package main

import (
	"errors"
	"io"
	"log"
	"net"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"
)

// listen returns a network on a free port, and its address. The port that TCP gets may be taken for UDP.
func listen(t *testing.T) (*network, memberlist.Address) {
	t.Helper()
	config := memberlist.NetTransportConfig{BindAddrs: []string{"127.0.0.1"}, Logger: log.New(io.Discard, "", 0)}
	for {
		transport, err := memberlist.NewNetTransport(&config)
		if err == nil {
			t.Cleanup(func() { _ = transport.Shutdown() })
			port := strconv.Itoa(transport.GetAutoBindPort())
			return newNetwork(transport), memberlist.Address{Addr: net.JoinHostPort("127.0.0.1", port)}
		}
		if t.Context().Err() != nil {
			t.Fatal(err)
		}
	}
}

// TestPackets checks which packets arrive. Loopback keeps their order, so a packet is lost if a later one
// arrives first.
func TestPackets(t *testing.T) {
	a, _ := listen(t)
	b, to := listen(t)
	for i, c := range []struct {
		linkFaults
		lost bool
	}{
		{linkFaults{}, false},
		{linkFaults{To: []string{"127.0.0.1:1", to.Addr}}, true},
		{linkFaults{From: []string{to.Addr}}, false}, // the other direction is cut
		{linkFaults{To: []string{"127.0.0.1:1"}}, false},
		{linkFaults{Loss: 1}, true},
	} {
		a.set(c.linkFaults)
		if sent, err := a.WriteToAddress([]byte("first"), to); err != nil || sent.IsZero() {
			t.Fatalf("%d: sent at %v, %v; want a time, from which memberlist measures the round trip", i, sent, err)
		}
		a.set(linkFaults{})
		if _, err := a.WriteToAddress([]byte("last"), to); err != nil {
			t.Fatal(err)
		}
		got := string((<-b.PacketCh()).Buf)
		if lost := got == "last"; lost != c.lost {
			t.Errorf("%d: %+v: %s arrived first, want lost: %t", i, c.linkFaults, got, c.lost)
		}
		if got == "first" {
			<-b.PacketCh()
		}
	}
}

// TestStreams checks that a cut of either direction holds up a stream, and loss does not.
func TestStreams(t *testing.T) {
	a, _ := listen(t)
	b, to := listen(t)
	open := func(n *network, patience time.Duration) error {
		conn, err := n.DialAddressTimeout(to, patience)
		if err == nil {
			_ = conn.Close()
			_ = (<-b.StreamCh()).Close()
		}
		return err
	}
	a.set(linkFaults{Loss: 1, To: []string{"127.0.0.1:1"}})
	if err := open(a, time.Minute); err != nil {
		t.Errorf("with loss: %v", err)
	}
	for _, l := range []linkFaults{{To: []string{to.Addr}}, {From: []string{to.Addr}}} {
		a.set(l)
		if err := open(a, time.Millisecond); !errors.Is(err, errCut) {
			t.Errorf("%+v: %v, want %v", l, err, errCut)
		}
		synctest.Test(t, func(t *testing.T) { // its clock jumps if the stream waits for ever
			a := newNetwork(a.NetTransport)
			a.set(l)
			opened := make(chan error)
			go func() { opened <- open(a, time.Minute) }()
			synctest.Wait()
			a.set(linkFaults{From: l.To, To: l.From}) // still cut
			synctest.Wait()
			a.set(linkFaults{})
			if err := <-opened; err != nil {
				t.Errorf("%+v, after the cut: %v", l, err)
			}
		})
	}
}

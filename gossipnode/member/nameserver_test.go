package member_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"gossiprpc/gossipnode/member"
	"gossiprpc/internal/needs"
)

// TestNameServerFails runs members on loopback, because only TCP needs a name server. Each must find a crash without
// the name server, also if it has never called the dead member. TestKeepNames in package xmlrpc lets the time pass.
func TestNameServerFails(t *testing.T) {
	needs.Minutes(t) // so that mutants do not meet it: their tests have a low priority, and no second try
	needs.Processes(t)
	const count = 12
	var down atomic.Bool
	system := net.DefaultResolver
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		if down.Load() {
			return nil, errors.New("the name server is down")
		}
		near, far := net.Pipe()
		go answerLoopback(t, far)
		return near, nil
	}}
	t.Cleanup(func() { net.DefaultResolver = system })

	var all []*member.Cluster
	var seeds []string
	for i := range count {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		name := fmt.Sprintf("m%02d.test:%d", i, l.Addr().(*net.TCPAddr).Port)
		all = append(all, join(t, member.Config{Name: name, Seeds: seeds, Listener: l, Logger: slog.New(logs)}))
		seeds = []string{all[0].Name()}
	}
	pass(3 * fail) // in real time: nothing shows from outside that the cluster is calm
	down.Store(true)
	dead := all[count-1]
	crash(t, dead)
	stall := time.Now().Add(3 * fail)
	for _, c := range all[:count-1] {
		for e := next(t, c); e.Name != dead.Name() || e.State != member.Failed; e = next(t, c) {
			if e.Name != dead.Name() && !e.Alive() {
				t.Errorf("%s has the running %s as %v", c.Name(), e.Name, e.State)
			}
		}
	}
	if time.Now().After(stall) {
		t.Error("some members have waited for Stall, so their calls were not refused")
	}
}

// answerLoopback answers one DNS query, as over TCP. Each name has the address 127.0.0.1.
func answerLoopback(t *testing.T, conn net.Conn) {
	defer conn.Close()
	var size uint16
	err := binary.Read(conn, binary.BigEndian, &size)
	query, errQuery := io.ReadAll(io.LimitReader(conn, int64(size)))
	if err != nil || errQuery != nil {
		return // the lookup was cancelled
	}
	var m dnsmessage.Message
	if err := m.Unpack(query); err != nil {
		t.Error(err)
		return
	}
	m.Response, m.Authoritative = true, true
	if q := m.Questions[0]; q.Type == dnsmessage.TypeA {
		m.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class},
			Body:   &dnsmessage.AResource{A: [4]byte{127, 0, 0, 1}},
		}}
	}
	answer, err := m.Pack()
	if err != nil {
		t.Error(err)
		return
	}
	_, _ = conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(answer))), answer...)) // as above
}

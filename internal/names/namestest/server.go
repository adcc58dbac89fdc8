// Package namestest has a name server for tests of code that uses the system's resolver.
package namestest

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

// delay is how long an answer takes. Lookups that begin together then share one answer, as on a real network.
const delay = 2 * time.Millisecond

// Server is a name server in memory. Like that of Kubernetes, it shuffles the addresses in each answer.
type Server struct {
	// Down makes all queries fail.
	Down  atomic.Bool
	hosts sync.Map // from a name to its []string of addresses, or to its dnsmessage.RCode
	// answers counts the shuffled answers. It is the seed of the next one.
	answers atomic.Uint64
}

// Install makes a new server, which knows only localhost, answer all queries of this process. Call it before the
// tests start: lookups outlive their callers, so a later change of [net.DefaultResolver] would be a data race.
func Install() *Server {
	s := new(Server)
	s.Set("localhost", "127.0.0.1")
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: s.dial}
	return s
}

// Set replaces the IPv4 addresses of a host.
func (s *Server) Set(host string, addrs ...string) { s.hosts.Store(host, addrs) }

// Fail makes the server answer SERVFAIL for a host.
func (s *Server) Fail(host string) { s.hosts.Store(host, dnsmessage.RCodeServerFailure) }

func (s *Server) dial(context.Context, string, string) (net.Conn, error) {
	if s.Down.Load() {
		return nil, errors.New("the name server is down")
	}
	near, far := net.Pipe()
	time.AfterFunc(delay, func() {
		defer far.Close()
		_ = s.serve(far) // the lookup reports the closed connection
	})
	return near, nil
}

// serve answers one query, in the format of DNS over TCP.
func (s *Server) serve(conn net.Conn) error {
	var size uint16
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return err
	}
	query, err := io.ReadAll(io.LimitReader(conn, int64(size)))
	var m dnsmessage.Message
	if err := errors.Join(err, m.Unpack(query)); err != nil {
		return err
	}
	m.Response, m.Authoritative = true, true
	m.Answers, m.RCode = s.records(m.Questions[0])
	answer, err := m.Pack()
	if err != nil {
		return err
	}
	_, err = conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(answer))), answer...))
	return err
}

func (s *Server) records(q dnsmessage.Question) (all []dnsmessage.Resource, code dnsmessage.RCode) {
	found, known := s.hosts.Load(strings.TrimSuffix(q.Name.String(), "."))
	if !known {
		return nil, dnsmessage.RCodeNameError
	}
	if code, fails := found.(dnsmessage.RCode); fails {
		return nil, code
	}
	if addrs := found.([]string); q.Type == dnsmessage.TypeA {
		for _, i := range rand.New(rand.NewPCG(s.answers.Add(1), 0)).Perm(len(addrs)) {
			all = append(all, dnsmessage.Resource{
				Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class},
				Body:   &dnsmessage.AResource{A: netip.MustParseAddr(addrs[i]).As4()},
			})
		}
	}
	return all, dnsmessage.RCodeSuccess
}

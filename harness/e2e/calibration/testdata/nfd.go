package main

import (
	"encoding/binary"
	"time"

	"gossiprpc/gossipnode/door"
)

// chen returns NFD-S of Chen, Toueg and Aguilera: trust a peer until its newest heartbeat's sending
// time + eta + delta.
// Each name but "nfd" has one defect:
//
//	once       declares a peer only the first time
//	unheard    never declares a peer that it has not heard
//	forget     takes a verdict back after "keep", so the dead come back
//	bystander  declares the next peer on its list too, until that one's next heartbeat
//	stuck      the same, as long as the dead peer is dead
//	wrap       has a counter of 8 bits, so it holds all for dead after 256 heartbeats
//	grudge     clears a peer only after that peer's restart
//
// "single-minded" drops a verdict that is due within two heartbeat intervals of its last one.
func chen(name string) door.Kind {
	return door.Kind{
		Name:       name,
		Parameters: map[string]any{"delta": 6500 * time.Millisecond, "keep": 30 * time.Second},
		Bound:      func(s door.Settings, _ int) time.Duration { return s.Heartbeat + s.Duration("delta") },
		New: func(n door.Node) door.Detector {
			return &nfd{Node: n, bug: name, of: map[door.Address]*peer{},
				next: n.Started.Add(n.Random.N(n.Heartbeat))}
		},
	}
}

type peer struct {
	fresh                  time.Time
	down, heard, told, off bool
	blamed                 bool
	count                  byte
	life                   uint64
}

type nfd struct {
	door.Node
	bug   string
	peers []door.Address
	of    map[door.Address]*peer
	next  time.Time
	last  time.Time // of the last verdict
	count byte
}

func (d *nfd) Deadline() time.Time {
	t := d.next
	for _, p := range d.of {
		if !p.down && p.fresh.Before(t) {
			t = p.fresh
		}
	}
	return t
}

func (d *nfd) Step(now time.Time, event door.Event) (out []door.Effect) {
	wait := d.Heartbeat + d.Duration("delta")
	switch e := event.(type) {
	case door.Members:
		d.peers = e.Peers
		for _, a := range e.New {
			d.of[a] = &peer{fresh: now.Add(wait)}
		}
	case door.Tick:
		if !now.Before(d.next) {
			d.next = now.Add(d.Heartbeat)
			d.count++
			body := binary.BigEndian.AppendUint64(nil, uint64(now.UnixNano()))
			body = append(binary.BigEndian.AppendUint64(body, uint64(d.Started.UnixNano())), d.count)
			for _, a := range d.peers {
				out = append(out, door.Send{To: a, Body: body})
			}
		}
		for i, a := range d.peers {
			p := d.of[a]
			if d.bug == "forget" && p.down && !p.off && now.Sub(p.fresh) > d.Duration("keep") {
				p.off = true
				out = append(out, door.Clear{Peer: a})
			}
			if p.down || now.Before(p.fresh) {
				continue
			}
			p.down = true
			if d.bug == "once" && p.told || d.bug == "unheard" && !p.heard {
				continue
			}
			if d.bug == "single-minded" && p.heard && now.Sub(d.last) < 2*d.Heartbeat {
				continue
			}
			p.told, d.last = true, now
			out = append(out, door.Note{Peer: a, Text: "its freshness point has passed"}, door.Declare{Peer: a})
			if d.bug == "bystander" || d.bug == "stuck" {
				out = append(out, door.Declare{Peer: d.peers[(i+1)%len(d.peers)]})
			}
		}
	case door.Received:
		p := d.of[e.From]
		life, count := binary.BigEndian.Uint64(e.Body[8:]), e.Body[16]
		if d.bug == "wrap" && life == p.life && count <= p.count {
			return nil
		}
		if d.bug == "grudge" && life == p.life && p.down {
			return nil
		}
		p.life, p.count = life, count
		if t := time.Unix(0, int64(binary.BigEndian.Uint64(e.Body))).Add(wait); t.After(now) && t.After(p.fresh) {
			p.fresh, p.down, p.heard, p.off = t, false, true, false
			for i, a := range d.peers {
				if d.bug == "stuck" && d.of[a].down && d.peers[(i+1)%len(d.peers)] == e.From {
					return nil
				}
			}
			out = append(out, door.Clear{Peer: e.From})
		}
	}
	return out
}

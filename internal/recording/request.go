package recording

import (
	"errors"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// requests and messages have one value of each type. The index of a type is its code in the format.
var (
	requests = []machine.Request{
		nil,
		machine.Message{},
		machine.Register{},
		machine.Heartbeat{},
		machine.States{},
		machine.Suspects{},
		machine.Traffic{},
		machine.Mapping{},
		machine.Join{},
		machine.Members{},
		machine.Protocol{},
		machine.Report{},
		machine.Settings{},
		machine.Misdirected{},
		machine.Knock{},
		unregisteredHeartbeat{},
		repeatedRegistration{},
	}
	messages = []gossip.Message{
		nil,
		gossip.Syn{},
		gossip.Ack{},
		gossip.Ack2{},
		gossip.Gossip{},
		gossip.Matrix{},
		gossip.Probe{},
		gossip.Opaque{},
		gossip.Summary{},
	}
)

// These are requests with a [machine.Origin]. The format tells that by their type.
type (
	unregisteredHeartbeat struct{ machine.Heartbeat }
	repeatedRegistration  struct{ machine.Register }
)

func (c *coder) request(r *machine.Request) {
	if beat, ok := (*r).(machine.Heartbeat); ok && beat.Age != 0 {
		*r = unregisteredHeartbeat{beat}
	} else if again, ok := (*r).(machine.Register); ok && again.Age != 0 {
		*r = repeatedRegistration{again}
	}
	c.kind(requests, r)
	switch v := (*r).(type) {
	case unregisteredHeartbeat:
		c.address(&v.Node)
		c.number(&v.Age)
		c.number(&v.Generation)
		*r = v.Heartbeat
	case repeatedRegistration:
		c.address(&v.Node)
		c.number(&v.Age)
		c.number(&v.Generation)
		*r = v.Register
	case machine.Message:
		c.address(&v.From)
		c.message(&v.Message)
		*r = v
	case machine.Misdirected:
		c.address(&v.Message.From)
		c.message(&v.Message.Message)
		c.address(&v.To)
		*r = v
	case machine.Register:
		c.address(&v.Node)
		*r = v
	case machine.Heartbeat:
		c.address(&v.Node)
		*r = v
	case machine.States:
		c.states(&v)
		*r = v
	case machine.Suspects:
		c.suspects(&v)
		*r = v
	case machine.Traffic:
		c.traffic(&v)
		*r = v
	case machine.Settings:
		c.address(&v.Node)
		c.number(&v.Protocol)
		c.number(&v.Heartbeat)
		c.number(&v.Gossip)
		c.number(&v.Fail)
		c.bools(&v.Connected)
		phi := v.Phi != 0
		c.bools(&v.Answered, &phi)
		c.name(&v.Process)
		c.name(&v.Rival)
		if phi {
			c.float(&v.Phi)
		}
		*r = v
	case machine.Report:
		c.report(&v)
		*r = v
	case machine.Join:
		c.address(&v.Node)
		*r = v
	}
}

func (c *coder) states(s *machine.States) {
	c.address(&s.Node)
	list(c, &s.Map, (*coder).state)
	c.number(&s.Messages)
}

func (c *coder) suspects(s *machine.Suspects) {
	c.address(&s.Node)
	list(c, &s.Vector, (*coder).suspicion)
	c.number(&s.Generation)
}

func (c *coder) traffic(t *machine.Traffic) {
	c.address(&t.Node)
	c.number(&t.Bytes)
}

// report codes the number of the report's parts, and then each part as a request.
func (c *coder) report(r *machine.Report) {
	parts := r.Parts()
	length := int64(len(parts))
	c.number(&length)
	for i := range length {
		var part machine.Request
		if !c.reading {
			part = parts[i]
		}
		c.kind(requests, &part)
		switch part := part.(type) {
		case machine.Heartbeat:
			c.address(&part.Node)
			r.Node = part.Node
		case machine.Suspects:
			c.suspects(&part)
			r.Suspects = &part
		case machine.States:
			c.states(&part)
			r.States = &part
		case machine.Traffic:
			c.traffic(&part)
			r.Traffic = &part
		default:
			c.fail(errors.New("the part of a report is unknown"))
			return
		}
	}
}

func (c *coder) message(m *gossip.Message) {
	c.kind(messages, m)
	switch v := (*m).(type) {
	case gossip.Syn:
		c.number(&v.ClusterID)
		list(c, &v.Digest, (*coder).digestEntry)
		*m = v
	case gossip.Ack:
		list(c, &v.Wanted, (*coder).listed)
		list(c, &v.States, (*coder).state)
		*m = v
	case gossip.Ack2:
		list(c, &v.States, (*coder).state)
		*m = v
	case gossip.Gossip:
		list(c, &v.Digest, (*coder).digestEntry)
		*m = v
	case gossip.Matrix:
		list(c, &v.Digest, (*coder).digestEntry)
		rows := string(v.AppendRows(nil))
		c.text(&rows)
		if c.reading && c.err == nil {
			matrix, err := gossip.ParseRows(v.Digest, rows)
			if err != nil {
				c.fail(err)
			}
			*m = matrix
		}
	case gossip.Opaque:
		c.number(&v.Protocol)
		c.number(&v.Generation)
		c.number(&v.Heartbeat)
		c.number(&v.Mark)
		list(c, &v.Members, (*coder).listed)
		c.text(&v.Body)
		*m = v
	case gossip.Summary:
		c.four(&v.Mark)
		c.address(&v.Listener)
		c.number(&v.Generation)
		*m = v
	case gossip.Probe:
		c.probe(&v)
		*m = v
	}
}

func (c *coder) probe(p *gossip.Probe) {
	c.name((*string)(&p.Type))
	c.number(&p.Number)
	c.address(&p.Target)
	list(c, &p.Updates, (*coder).update)
	c.number(&p.Generation)
	c.number(&p.Heartbeat)
}

func (c *coder) update(update *gossip.Update) {
	u := update.Encoded()
	c.listed(&u.Member)
	c.byte((*byte)(&u.Status))
	if u.Status > gossip.Dead {
		c.fail(errors.New("the status of a member is unknown"))
	}
	c.uint(&u.Incarnation)
	c.address(&u.From)
	if c.reading {
		*update = u.Decoded()
	}
}

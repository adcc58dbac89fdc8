package member

import (
	"context"
	"time"

	"gossiprpc/gossipnode/agreement"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// Gossip does not carry metadata, because originals and nodes of earlier versions would not understand it. So a
// member asks another one for its metadata when that one has joined or returned. The same call asks for all other
// metadata that is missing. The program gets each event after the answer.

// greeters is the number of goroutines that ask. With one, a silent member would hold up all questions.
const greeters = 2

// question is news of a member whose metadata is missing.
type question struct {
	Member     // as the program will get it
	generation int32
	began      time.Time
	next       time.Time // when to ask
	answered   bool      // Meta is set, but is not final: see answer
}

// heard takes a verdict of the node, which waits for it.
func (c *Cluster) heard(e agreement.Event) {
	if e.Kind == agreement.Full || e.Kind == agreement.Forgotten {
		c.log.Warn(e.String(), "member", c.name)
	}
	if state, ok := states[e.Kind]; ok {
		c.members.note(Member{Name: string(e.Node), State: state, Since: e.At}, e.Generation)
	}
}

// greet asks for metadata until the membership ends.
func (c *Cluster) greet() {
	timing := c.config.timing()
	for c.running.Err() == nil {
		q, wanted := c.members.nextQuestion(timing.Fail)
		if q != nil {
			c.ask(q, wanted)
			continue
		}
		c.idle(c.members.asks, len(wanted) > 0)
	}
}

// idle waits for a signal, or until the membership ends. With retry it waits for a gossip interval at most.
func (c *Cluster) idle(signal <-chan struct{}, retry bool) {
	var due <-chan time.Time
	if retry {
		due = time.After(c.config.timing().Gossip)
	}
	select {
	case <-signal:
	case <-due:
	case <-c.running.Done():
	}
}

func (c *Cluster) ask(q *question, wanted gossip.Digest) {
	timing, asked := c.config.timing(), time.Now()
	ctx, cancel := context.WithTimeout(c.running, timing.Fail)
	defer cancel()
	metas, err := c.agent.MetasOf(ctx, gossip.Address(q.Name), wanted)
	if err != nil {
		c.log.Debug("no metadata yet", "member", c.name, "peer", q.Name, "err", err)
		c.members.unanswered(q, timing)
		return
	}
	c.members.answer(q, asked, metas.Own)
	c.members.relayed(wanted, metas.Others)
}

// nextQuestion returns a question that is due, or nil, and the members of all open questions. It does not return
// the same question again within the timeout.
func (t *table) nextQuestion(timeout time.Duration) (due *question, wanted gossip.Digest) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	for name, e := range t.members { // in random order, so that members ask different peers
		if q := e.question; q != nil {
			wanted = append(wanted, gossip.DigestEntry{Address: gossip.Address(name), Generation: q.generation})
			if due == nil && !q.next.After(now) {
				due, q.next = q, now.Add(timeout)
			}
		}
	}
	return due, gossip.NewDigest(wanted)
}

// unanswered schedules a question again. After Fail the program gets the event with the last known metadata.
func (t *table) unanswered(q *question, timing protocol.Timing) {
	t.mu.Lock()
	defer t.mu.Unlock()
	q.next = time.Now().Add(timing.Gossip)
	if e := t.members[q.Name]; e != nil && e.question == q && time.Since(q.began) >= timing.Fail {
		t.change(e, q.Member)
	}
}

// answer records the metadata that a member has told of itself, unless there is later news of it. Gossip cannot
// tell two processes apart that started in the same second. So the answer is final only if it was asked for a
// second after the news.
func (t *table) answer(q *question, asked time.Time, meta string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	q.next = q.began.Add(time.Second)
	if e := t.members[q.Name]; e != nil && e.question == q {
		t.setMeta(e, meta, !asked.Before(q.next))
	}
}

// relayed records the final metadata that a peer has of the wanted members.
func (t *table) relayed(wanted gossip.Digest, metas map[gossip.Address]string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, w := range wanted {
		meta, known := metas[w.Address]
		e := t.members[string(w.Address)]
		if known && e != nil && e.question != nil && e.question.generation == w.Generation {
			t.setMeta(e, meta, true)
		}
	}
}

func (t *table) setMeta(e *entry, meta string, final bool) {
	q := e.question
	if q.answered && meta != q.Meta { // the member has restarted
		q.State, q.Since, e.toldVersion = Returned, time.Now(), 0
	}
	q.Meta, q.answered = meta, true
	t.change(e, q.Member)
	e.first, e.final, e.generation = meta, final, q.generation
	if final {
		e.question = nil
	}
}

// knownMeta returns the final metadata of a member in the given generation.
func (t *table) knownMeta(member gossip.Address, generation int32) (string, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.members[string(member)]; e != nil && e.final && e.generation == generation {
		return e.first, true
	}
	return "", false
}

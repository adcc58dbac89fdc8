package judge

import (
	"fmt"
	"time"
)

// Version is what a digest says of a node.
type Version struct{ Generation, Heartbeat int32 }

func (v Version) older(than Version) bool {
	return v.Generation < than.Generation || v.Generation == than.Generation && v.Heartbeat < than.Heartbeat
}

func (v Version) String() string { return fmt.Sprintf("[1, %d, %d]", v.Generation, v.Heartbeat) }

// versions returns what the program's digests have said of a node after a time.
func (t Transcript) versions(of string, after time.Duration) (all []timestamped[Version]) {
	for _, r := range t.rounds(after) {
		if e, ok := r.digest.Get(t.Addresses[of]); ok {
			all = append(all, timestamped[Version]{r.time, Version{e.Generation, e.Heartbeat}})
		}
	}
	return all
}

// Rises judges whether the program's heartbeat has risen in its own digests.
func Rises(t Transcript) *Complaint {
	c := &Complaint{
		Expected: "the node's own heartbeat rises in its digests", Came: "no digest with the node",
		Hint:  "A node adds 1 to its own heartbeat in each heartbeat interval.",
		About: []string{"acceptSyn", "receiveGossip"}, Outgoing: true,
	}
	if sent := t.versions(Node, 0); len(sent) > 0 {
		if sent[0].what.older(sent[len(sent)-1].what) {
			return nil
		}
		c.Came = fmt.Sprintf("%v in the last digest, and %v in the first", sent[len(sent)-1].what, sent[0].what)
	}
	return c
}

// News is a version of a node that the program has been told.
type News struct {
	Of      string
	Version Version
	What    string        // describes the news, such as "a higher heartbeat"
	Told    time.Duration // when the call with the news had ended
	Rule    string        // what a node does with such news
}

// Adopts judges whether the program passes news on in its own digests.
func Adopts(n News) Judge {
	return func(t Transcript) *Complaint {
		sent := t.versions(n.Of, n.Told)
		if len(sent) > 0 && !sent[len(sent)-1].what.older(n.Version) {
			return nil
		}
		c := &Complaint{
			Expected: fmt.Sprintf("the node's digests soon say %s: %v, after it was told %s", n.Of, n.Version, n.What),
			Came:     "digests without " + n.Of, Hint: n.Rule, About: []string{"acceptSyn", "receiveGossip"},
		}
		if len(sent) > 0 {
			c.Came = fmt.Sprintf("digests that say %s: %v", n.Of, sent[len(sent)-1].what)
		}
		if call, _ := t.received(Seed, "receiveGossip"); call.Refused != "" {
			c.Came, c.Hint = "the node's receiveGossip has failed: "+call.Refused, hintFor(call.Refused)
		}
		return c
	}
}

// later is how many digests must be right after old news.
const later = 2

// Keeps judges whether the program ignores news that are older than a version that it knows.
func Keeps(n News, known Version) Judge {
	return func(t Transcript) *Complaint {
		c := &Complaint{
			Expected: fmt.Sprintf("the node's digests still say %s: %v, after it was told %s", n.Of, known, n.What),
			Hint:     n.Rule, About: []string{"acceptSyn", "receiveGossip"},
		}
		sent := t.versions(n.Of, n.Told)
		// The first digest may have been under way since before the node knew that version.
		for _, v := range sent[min(1, len(sent)):] {
			if v.what.older(known) {
				c.Came, c.Final = fmt.Sprintf("a digest that says %s: %v", n.Of, v.what), true
				return c
			}
		}
		if len(sent) >= later {
			return nil
		}
		c.Came = count(len(sent), "digest") + " with " + n.Of
		return c
	}
}

package judge

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/internal/gossip"
)

// Greets judges whether the program has sent its seed a SYN.
func Greets(t Transcript) *Complaint {
	own := t.Addresses[Node]
	syns := told[gossip.Syn](t, Seed, 0)
	if len(syns) == 0 {
		return &Complaint{
			Expected: fmt.Sprintf("%s at the seed, %s", nodeMethods["acceptSyn"], t.Addresses[Seed]),
			Came:     t.instead(Seed),
			Hint:     "After it has registered, a node greets the address in {seed}.",
		}
	}
	if _, ok := syns[0].what.Digest.Get(own); !ok {
		return &Complaint{
			Expected: fmt.Sprintf("a SYN whose digest has the node itself: {%q: [1, generation, heartbeat]}", own),
			Came:     "a digest of " + t.list(addresses(syns[0].what)), Final: true, About: []string{"acceptSyn"},
			Hint: "A node tells its own generation and heartbeat in each digest, under its own address.",
		}
	}
	return nil
}

// AnswersAck judges whether the program has answered the seed's ACK with an ACK2.
func AnswersAck(t Transcript) *Complaint {
	ack, asked := t.received(Seed, "acceptAck")
	if !asked {
		return &Complaint{Expected: "the seed's ACK arrives", Came: "it is under way"}
	}
	acks2 := told[gossip.Ack2](t, Seed, ack.At)
	if len(acks2) == 0 {
		return t.unanswered(ack, "acceptAck2", "The seed's acceptAck asked for the node's own state. "+
			"A node answers it by a call of acceptAck2 at the address in the last argument.")
	}
	if _, ok := acks2[0].what.States.Get(t.Addresses[Node]); !ok {
		return &Complaint{
			Expected: "an ACK2 with the state that the seed asked for: the node's own",
			Came:     "states of " + t.list(addresses(acks2[0].what)), Final: true,
			About: []string{"acceptAck", "acceptAck2"},
			Hint:  "The first argument of acceptAck lists the addresses whose states the peer wants. ACK2 has those states.",
		}
	}
	return t.faulty(ack)
}

// AnswersSyn judges whether the program has answered a stranger's SYN with an ACK.
func AnswersSyn(stranger string) Judge {
	return func(t Transcript) *Complaint {
		syn, asked := t.received(stranger, "acceptSyn")
		if !asked {
			return &Complaint{Expected: "the SYN of " + stranger + " arrives", Came: "it is under way"}
		}
		acks := told[gossip.Ack](t, stranger, syn.At)
		if len(acks) == 0 {
			return t.unanswered(syn, "acceptAck",
				"A node answers acceptSyn by a call of acceptAck at the address in the last argument.")
		}
		about := []string{"acceptSyn", "acceptAck"}
		ack := acks[0].what
		// The node may have greeted the stranger itself, and know its state by now.
		if _, known := t.received(stranger, "acceptAck"); !known && !slices.Contains(ack.Wanted, t.Addresses[stranger]) {
			return &Complaint{
				Expected: fmt.Sprintf("an ACK that asks for the state of %s, which the node does not know yet", stranger),
				Came:     "an ACK that asks for " + t.list(ack.Wanted), Final: true, About: about,
				Hint: "The first argument of acceptAck lists each address of the SYN's digest that is unknown, or newer there.",
			}
		}
		if _, ok := ack.States.Get(t.Addresses[Node]); !ok {
			return &Complaint{
				Expected: "an ACK with the node's own state",
				Came:     "states of " + t.list(addresses(ack)), Final: true, About: about,
				Hint: "The second argument of acceptAck has the states that the digest of the SYN lacks, or has older.",
			}
		}
		return t.faulty(syn)
	}
}

// unanswered returns a complaint about a peer's call that did not lead to the answering call.
func (t Transcript) unanswered(call Message, want, hint string) *Complaint {
	c := &Complaint{
		Expected: fmt.Sprintf("%s at %s", nodeMethods[want], call.From), Came: t.instead(call.From), Hint: hint,
		About: []string{call.Method, want},
	}
	if call.Open {
		c.Came = fmt.Sprintf("the node's %s has not returned yet", call.Method)
		c.Hint = hangs
	}
	if call.Refused != "" {
		c.Came = fmt.Sprintf("the node's %s has failed: %s", call.Method, call.Refused)
		c.Hint = hintFor(call.Refused)
	}
	if call.Returned != "" {
		c.Came = fmt.Sprintf("the node's %s has returned %s", call.Method, call.Returned)
		c.Hint = "The answer is a call of its own, not the value that the method returns. " + hint
	}
	return c
}

// faulty returns a complaint if the program has answered a peer's call with a fault, though it has
// done what the call asked for.
func (t Transcript) faulty(call Message) *Complaint {
	c := &Complaint{Expected: fmt.Sprintf("the node's %s returns nil", call.Method), About: []string{call.Method}}
	switch {
	case call.Open:
		c.Came = "it has not returned yet"
		c.Hint = "Does the method wait for a lock that the answer to its own call needs?"
	case call.Refused != "":
		c.Came, c.Hint = "it has failed: "+call.Refused, hintFor(call.Refused)
	default:
		return nil
	}
	return c
}

// hangs is the hint for a program that accepts a call and does not answer it.
const hangs = "Does the program serve calls in a thread of its own? Does the method wait for a lock that is never free?"

// hintFor explains a fault that the program has answered with.
func hintFor(fault string) string {
	switch {
	case strings.Contains(fault, "marshal None"):
		return "Python returns None only if the server is made with allow_none=True."
	case strings.Contains(fault, "not supported"):
		return "The program's server lacks this method. Has it been registered under exactly this name?"
	case strings.Contains(fault, "refused"):
		return "Nothing listened there. The program must serve XML-RPC on {port} before it greets its seed."
	case strings.Contains(fault, "no answer within"):
		return hangs
	case strings.Contains(fault, "HTTP status"):
		return "The program's server must answer a POST to /RPC2."
	}
	return "The method has raised an error, whose text is above."
}

// addresses returns the nodes that a message has news of.
func addresses(m gossip.Message) (all []gossip.Address) {
	for _, e := range gossip.DigestIn(m) {
		all = append(all, e.Address)
	}
	return all
}

// list names some nodes.
func (t Transcript) list(all []gossip.Address) string {
	const most = 10
	if len(all) == 0 {
		return "nobody"
	}
	var names []string
	for _, a := range all[:min(len(all), most)] {
		names = append(names, t.named(a))
	}
	if len(all) > most {
		names = append(names, fmt.Sprintf("%d more", len(all)-most))
	}
	return strings.Join(names, ", ")
}

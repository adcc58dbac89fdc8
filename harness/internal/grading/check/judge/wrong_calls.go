package judge

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gossiprpc/internal/gossip"
)

// Methods returns the calls that a process answers, as explanations show them, by the name of the
// method. All peers have the same.
func Methods(process string) map[string]string {
	switch process {
	case Monitor:
		return monitorMethods
	case Provider:
		return providerMethods
	}
	return nodeMethods
}

var (
	monitorMethods = map[string]string{
		"setMapping":          "setMapping(address)",
		"setheartbeatTime":    "setheartbeatTime(address)",
		"sendEpStateMap":      "sendEpStateMap(address, state map, message count)",
		"receiveStateMap":     "receiveStateMap(address, state map, message count)",
		"updateSuspectMatrix": "updateSuspectMatrix(address, fault vector, generation)",
		"getMapping":          "getMapping()",
	}
	providerMethods = map[string]string{
		"setMapping": "setMapping(address)",
		"getMapping": "getMapping()",
	}
	nodeMethods = map[string]string{
		"acceptSyn":     "acceptSyn({_clusterId: 1, _gDigestList: digest}, address)",
		"acceptAck":     "acceptAck([addresses wanted], state map, address)",
		"acceptAck2":    "acceptAck2(state map, address)",
		"receiveGossip": "receiveGossip(digest, address)",
	}
)

// Misuse returns a complaint about the first call of the program that is wrong in any step: it has a
// wrong form, or another node's address. It excuses calls of methods that only this project knows.
func Misuse(t Transcript) *Complaint {
	for _, m := range t.Messages {
		if m.From != Node {
			continue
		}
		if c := refused(m); c != nil {
			return c
		}
		if m.Request == nil {
			continue
		}
		if own := t.Addresses[Node]; m.Request.Sender() != "" && m.Request.Sender() != own {
			return wrongName(m, own)
		}
	}
	return nil
}

func wrongName(m Message, own gossip.Address) *Complaint {
	return &Complaint{
		Expected: fmt.Sprintf("the program calls itself %s, which is {name} in the command", own),
		Came:     fmt.Sprintf("in %s to %s it calls itself %s", m.Method, the(m.To), m.Request.Sender()),
		Hint: "Other nodes call a node at the address that it sends. Take the address from {name}, and send exactly this " +
			"text everywhere.",
		About: []string{m.Method}, Final: true,
	}
}

// refused returns a complaint about a call that its receiver has refused, or nil.
func refused(m Message) *Complaint {
	if m.Refused == "" {
		return nil
	}
	form, known := Methods(m.To)[m.Method]
	if known || m.Method == "" {
		c := &Complaint{
			Expected: "a call that " + the(m.To) + " can read", Came: "it refuses the call: " + m.Refused, Final: true,
			Hint: "Does the program use an XML-RPC library? It must POST to /RPC2, with Content-Type text/xml and a Content-Length.",
		}
		if known {
			c.Expected, c.About = form, []string{m.Method}
			c.Hint = "Compare the arguments with the table of methods in docs/API.md: their number, order and types."
		}
		return c
	}
	if meant := misspelt(m.To, m.Method); meant != "" {
		return &Complaint{
			Expected: meant, Came: fmt.Sprintf("a call of %s, which %s does not have", m.Method, the(m.To)),
			Hint: "The names of methods are case-sensitive, and each process has its own.", About: []string{m.Method}, Final: true,
		}
	}
	return nil
}

// misspelt returns the method that a call was probably meant for, or "".
func misspelt(to, method string) string {
	for _, process := range []string{to, Monitor, Provider, Seed} {
		methods := Methods(process)
		for _, name := range slices.Sorted(maps.Keys(methods)) {
			if strings.EqualFold(name, method) || strings.EqualFold(name, strings.ReplaceAll(method, "_", "")) {
				if process != to {
					return methods[name] + " at the " + strings.TrimRight(process, "1")
				}
				return methods[name]
			}
		}
	}
	return ""
}

// Package catalog lists all failure detectors that a node can run: the gossip protocols of package protocol, SWIM, the
// library's detector, and plug-ins that are written against package door. It has their names, parameters and time
// bounds. Package process runs them.
package catalog

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
)

// builtIn returns the protocols that users can choose, apart from the plug-ins.
func builtIn() []protocol.Spec { return append(protocol.All(), pinging) }

// known returns the protocols that a provider can name.
func known() []protocol.Spec {
	added.RLock()
	defer added.RUnlock()
	return append(builtIn(), added.specs...)
}

// every returns the protocols that have a name.
func every() []protocol.Spec { return append(known(), barePinging, library) }

// Choices returns the names that [ByName] accepts: those of the gossip protocols, swim, and the added ones.
// The library is not among them, because it runs only without a monitor.
func Choices() []string { return names(known()) }

// ByName returns the protocol with the given name, ignoring case. Parameters may follow the name, as in
// classic:cleanup=3.
func ByName(name string) (protocol.Spec, bool) {
	s, err := Parse(name)
	return s, err == nil
}

// Parse is like [ByName], but its error says what is wrong.
func Parse(name string) (protocol.Spec, error) {
	parts := strings.Split(name, ":")
	for _, s := range every() {
		if strings.EqualFold(s.Name, parts[0]) {
			return With(s, parts[1:]...)
		}
	}
	return protocol.Spec{}, fmt.Errorf("protocol %q: want one of %s", name, strings.Join(Choices(), ", "))
}

// ByNumber returns the protocol with the provider's number n.
func ByNumber(n gossip.ProtocolNumber) (protocol.Spec, error) {
	for _, s := range append(known(), barePinging) {
		if s.Number == n {
			return s, checkNumber(s)
		}
	}
	return protocol.Spec{}, fmt.Errorf("protocol number %d is unknown, want 1 to %d, or the program that has this detector",
		n, len(builtIn()))
}

// Listed returns an error unless s is the same protocol that [ByName] returns for its name. Processes tell each other
// only a protocol's name or number, so a cluster cannot run an unregistered or modified Spec.
func Listed(s protocol.Spec) error {
	listed, err := Parse(s.Name)
	if err == nil && identity(listed) != identity(s) {
		err = fmt.Errorf("protocol %q: it differs from the protocol of this name", s.Name)
	}
	if err != nil {
		return fmt.Errorf("%w; docs/ADD-A-PROTOCOL.md says how to add one", err)
	}
	return checkNumber(s)
}

// checkNumber returns an error if two protocols have the number of s. Nodes learn only the number from the provider,
// so they would run the wrong protocol.
func checkNumber(s protocol.Spec) error {
	same := slices.DeleteFunc(every(), func(o protocol.Spec) bool { return o.Number != s.Number })
	if len(same) > 1 {
		return fmt.Errorf("the protocols %s have the same wire number %d: give each Spec its own Number",
			strings.Join(names(same), " and "), s.Number)
	}
	return nil
}

// identity returns a text that differs between protocols that behave differently.
func identity(s protocol.Spec) string {
	return fmt.Sprintf("%d %d %t %t %p %p %p %p %p", s.Number, s.Ring, s.Slots, StyleOf(s) == SWIM, s.Offset, s.Period, s.Spread,
		s.Hearsay, Kind(s))
}

func names(of []protocol.Spec) (names []string) {
	for _, s := range of {
		names = append(names, s.Name)
	}
	return names
}

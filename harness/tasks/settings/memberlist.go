package settings

import (
	"fmt"
	"slices"

	"gossiprpc/gossipnode/protocol"
)

// Memberlist is the value of NODE that starts members of hashicorp/memberlist.
const Memberlist = "memberlist"

// needMonitor lists the targets that need a monitor, which members of memberlist lack. So do those in gossipOnly.
var needMonitor = []string{"demo", "lab", "scenario:all", "scenario:extra"}

// runMemberlist makes SWIM the protocol, which memberlist runs. It returns an error if a target or another
// setting does not go with memberlist.
func (v *Values) runMemberlist(target string) error {
	switch {
	case slices.Contains(needMonitor, target) || slices.Contains(gossipOnly, target):
		return fmt.Errorf("members of memberlist have no monitor, which %s needs; want one scenario, such as single",
			target)
	case v.Given("PROTOCOL") && !v.Protocol.Pings:
		return fmt.Errorf("memberlist runs SWIM, not %s; want no PROTOCOL", v.Protocol.Name)
	case v.Given("MIX"):
		return fmt.Errorf("members of memberlist do not mix with other nodes, want no MIX")
	case v.Backend == "sim" || v.Backend == "swarm":
		return fmt.Errorf("memberlist does not run with BACKEND=%s; want BACKEND=local, docker, kubernetes or ssh",
			v.Backend)
	case v.NodeImage != "":
		return fmt.Errorf("memberlist needs no image of its own, want no NODE_IMAGE")
	}
	v.Protocol, _ = protocol.ByName("swim")
	return nil
}

package config

import (
	"fmt"
	"time"

	"github.com/alecthomas/kong"
)

// IntervalVars returns the variables by which help texts quote the default intervals and the profiles. The arguments
// are of the type protocol.Timing, which belongs to a higher layer.
func IntervalVars(usual, lan struct{ Heartbeat, Gossip, Fail time.Duration }) kong.Vars {
	return kong.Vars{
		"heartbeat": usual.Heartbeat.String(), "gossip": usual.Gossip.String(), "fail": usual.Fail.String(),
		"profiles": fmt.Sprintf("original (%v, %v, %v) or lan (%v, %v, %v)",
			usual.Heartbeat, usual.Gossip, usual.Fail, lan.Heartbeat, lan.Gossip, lan.Fail),
	}
}

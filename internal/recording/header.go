package recording

import (
	"encoding/json"
	"fmt"
	"time"

	"gossiprpc/internal/gossip"
)

// Kind is the kind of process that a recording is from.
type Kind string

// The kinds of process.
const (
	Node     Kind = "node"
	Monitor  Kind = "monitor"
	Provider Kind = "provider"
)

// Edition numbers the rules of the machines. It rises when their effects change, including printed text, so that a
// replay can tell other rules from a damaged record. A replay takes the timer events from the record, so it can miss a
// change that only sets a timer earlier.
const Edition = 12

// Header describes the process that a recording is from.
type Header struct {
	Kind Kind           `json:"kind"`
	Self gossip.Address `json:"self"`
	// Settings are the machine's Config, with the seed of its random source. The same machine can
	// be made from them again.
	Settings json.RawMessage `json:"settings"`
	Version  string          `json:"version"` // of the program
	// Edition is the program's [Edition]. It is 0 in the oldest records.
	Edition int `json:"edition,omitempty"`
	// Started is when the recording began. A node that joins its provider in that second uses it,
	// in Unix seconds, as its generation.
	Started time.Time `json:"started"`
	// Zone and Offset are the time zone's name and its seconds east of Greenwich at that time.
	Zone   string `json:"zone"`
	Offset int    `json:"offset"`
}

// NewHeader returns the header of a process with these settings. They must be encodable as JSON.
func NewHeader(k Kind, self gossip.Address, settings any, version string, now time.Time) (Header, error) {
	text, err := json.Marshal(settings)
	if err != nil {
		return Header{}, fmt.Errorf("settings of %s: %w", self, err)
	}
	zone, offset := now.Zone()
	return Header{
		Kind: k, Self: self, Settings: text, Version: version, Edition: Edition,
		Started: now.Round(0), Zone: zone, Offset: offset,
	}, nil
}

// Package statesfile writes and reads the files of the original's `collect`. states.json has the
// last state map of every node, and ip_mapping.json has the join order. Both are JSON objects with
// ordered members, like a Python dict.
package statesfile

import (
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"time"

	"gossiprpc/internal/gossip"
)

// Node is a node's entry in the two files.
type Node struct {
	Address gossip.Address
	States  gossip.StateMap // last reported state map; nil: none yet
}

// Encode returns both files for nodes in join order. Times are written in the given time zone.
func Encode(nodes []Node, zone *time.Location) (states, mapping []byte, err error) {
	all, order := object{}, object{}
	for i, n := range nodes {
		order.add(n.Address, i)
		if n.States != nil {
			all.add(n.Address, statesOf(n.States, zone))
		}
	}
	if states, err = json.Marshal(all); err != nil {
		return nil, nil, fmt.Errorf("states.json: %w", err)
	}
	if mapping, err = json.Marshal(order); err != nil {
		return nil, nil, fmt.Errorf("ip_mapping.json: %w", err)
	}
	return states, mapping, nil
}

// Generations reads states.json. For each node it returns the generations of the endpoints in the
// node's last report. It returns an error for an incomplete file, which a reader can see while the
// monitor is writing.
func Generations(states []byte) (map[gossip.Address]map[gossip.Address]int64, error) {
	var all map[gossip.Address]map[gossip.Address]endpoint
	if err := json.Unmarshal(states, &all); err != nil {
		return nil, fmt.Errorf("states.json: %w", err)
	}
	out := make(map[gossip.Address]map[gossip.Address]int64, len(all))
	for node, endpoints := range all {
		out[node] = make(map[gossip.Address]int64, len(endpoints))
		for a, e := range endpoints {
			out[node][a] = int64(e.HeartBeat.Generation)
		}
	}
	return out, nil
}

// Digests reads states.json, and returns the versions in each node's last report.
func Digests(states []byte) (map[gossip.Address]gossip.Digest, error) {
	var all map[gossip.Address]map[gossip.Address]endpoint
	if err := json.Unmarshal(states, &all); err != nil {
		return nil, fmt.Errorf("states.json: %w", err)
	}
	out := make(map[gossip.Address]gossip.Digest, len(all))
	for node, endpoints := range all {
		for _, a := range slices.Sorted(maps.Keys(endpoints)) {
			h := endpoints[a].HeartBeat
			out[node] = append(out[node], gossip.DigestEntry{Address: a, Generation: h.Generation, Heartbeat: h.Value})
		}
	}
	return out, nil
}

// object is a JSON object with ordered members.
type object []member

type member struct {
	name  gossip.Address
	value any
}

func (o *object) add(name gossip.Address, value any) { *o = append(*o, member{name, value}) }

// MarshalJSONTo writes the members in order.
func (o object) MarshalJSONTo(to *jsontext.Encoder) error {
	err := to.WriteToken(jsontext.BeginObject)
	for _, m := range o {
		err = cmp.Or(err, to.WriteToken(jsontext.String(string(m.name))), jsonv2.MarshalEncode(to, m.value))
	}
	return cmp.Or(err, to.WriteToken(jsontext.EndObject))
}

// endpoint is a state in the original's JSON format.
type endpoint struct {
	HeartBeat struct {
		Value      int32 `json:"heartBeatValue"`
		Generation int32 `json:"generation"`
	} `json:"heartBeat"`
	AppState struct {
		Address gossip.Address `json:"IP_Port"`
		Version int32          `json:"App_version"`
		Status  string         `json:"App_status"`
	} `json:"appState"`
	Updated string `json:"last_updated_time"`
}

func statesOf(m gossip.StateMap, zone *time.Location) object {
	o := object{}
	for _, s := range m {
		var e endpoint
		e.HeartBeat.Value, e.HeartBeat.Generation = s.Heartbeat, s.Generation
		e.AppState.Address, e.AppState.Version, e.AppState.Status = s.Address, s.AppVersion, s.Status
		e.Updated = s.Updated.In(zone).Format("2006-01-02 15:04:05.000000")
		o.add(s.Address, e)
	}
	return o
}

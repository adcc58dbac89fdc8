package replay

import (
	"encoding/json"
	"fmt"

	"gossiprpc/gossipnode/process"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/monitor/core"
	"gossiprpc/provider/registry"
)

// machines has a constructor for the machine of each kind of process.
var machines = map[recording.Kind]func(settings json.RawMessage) (machine.Machine, error){
	recording.Node:     builder(process.New),
	recording.Monitor:  builder(core.New),
	recording.Provider: builder(registry.NewProvider),
}

func builder[C any, M machine.Machine](build func(C) (M, error)) func(json.RawMessage) (machine.Machine, error) {
	return func(settings json.RawMessage) (machine.Machine, error) {
		var c C
		if err := json.Unmarshal(settings, &c); err != nil {
			return nil, fmt.Errorf("settings: %w", err)
		}
		return build(c)
	}
}

// rebuild returns the machine that was recorded, in its initial state.
func (l *life) rebuild() (machine.Machine, error) {
	build, ok := machines[l.header.Kind]
	if !ok {
		return nil, fmt.Errorf("%s: a process of kind %q is unknown", l.file, l.header.Kind)
	}
	m, err := build(l.header.Settings)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", l.file, err)
	}
	return m, nil
}

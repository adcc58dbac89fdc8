package audit

import (
	"encoding/json"
	"time"

	"gossiprpc/harness/internal/script/rules"
	"gossiprpc/internal/machine"
	"gossiprpc/provider/registry"
)

// watchedProvider is a provider's state machine that passes its registrations and lists to the rules.
type watchedProvider struct {
	*registry.Provider
	rules *rules.Provider
	began time.Time
}

func watchProvider(checker *rules.Checker, settings json.RawMessage, began time.Time) (machine.Machine, error) {
	var c registry.Config
	if err := json.Unmarshal(settings, &c); err != nil {
		return nil, err
	}
	p, err := registry.NewProvider(c)
	if err != nil {
		return nil, err
	}
	return watchedProvider{p, checker.Provider(), began}, nil
}

// Step implements [machine.Machine].
func (p watchedProvider) Step(now time.Time, ev machine.Event) []machine.Effect {
	effects := p.Provider.Step(now, ev)
	called, _ := ev.(machine.Called)
	for _, e := range effects {
		reply, ok := e.(machine.Reply)
		if !ok || reply.Fault != "" {
			continue
		}
		switch r := called.Request.(type) {
		case machine.Join:
			p.rules.Register(r.Node)
		case machine.Members:
			p.rules.List(now.Sub(p.began), reply.Answer.Addresses)
		}
	}
	return effects
}

package scenario

import (
	"testing"

	"gossiprpc/harness/internal/script/syntax"
)

func TestNetworkFaultsAreForeseen(t *testing.T) {
	foreseen := func(o Options, script string) bool {
		return (&setup{options: o, script: syntax.Parse([]byte(script))}).mayDisturbNetwork()
	}
	for _, name := range []string{"single", "simultaneous", "revive", "demo"} {
		text, err := Scenarios.ReadFile("scenarios/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		if foreseen(Options{}, string(text)) {
			t.Errorf("%s prepares for network faults, and has none", name)
		}
		if !foreseen(Options{Power: true}, string(text)) || !foreseen(Options{Loss: 0.1}, string(text)) {
			t.Errorf("%s does not prepare for power cuts or loss from the settings", name)
		}
	}
	for _, script := range []string{
		"", "partition node1", "cut node1 node2", "loss 5%", "[docker] unplug node1", "heal", "mend",
		"repeat 2 cut node1 node2", "machines 2",
	} {
		if !foreseen(Options{}, script) {
			t.Errorf("%q does not prepare for network faults", script)
		}
	}
}

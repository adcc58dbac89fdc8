package process

import (
	"encoding/json"
	"fmt"
	"strings"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// prompt is the Python original's prompt. It begins with a newline and has none at the end.
const prompt = "\n1.connect\n2.stop\n3.collect"

// digestFile is the file that collect writes.
const digestFile = "digestList.json"

func (p *Machine) prompt() {
	if p.config.Console {
		p.emit(machine.Print{Text: prompt})
		p.printed.atPrompt = true
	}
}

// typed handles a typed line: one of the original's commands, or its number.
func (p *Machine) typed(line string) {
	p.printed.atPrompt = false // the typed line has ended with a newline
	if name, ok := strings.CutPrefix(line, "forget "); ok && p.votes == VotesQuietly && p.node != nil {
		p.feed(protocol.Forget{Node: gossip.Address(name).Canonical()})
		line = ""
	}
	switch line {
	case "":
	case "1", "connect", "1.connect":
		p.startRounds()
	case "2", "stop", "2.stop":
		p.emit(machine.Exit{})
		return
	case "3", "collect", "3.collect":
		p.collect()
	case "leave":
		p.leave()
		return
	default:
		p.print("unknown word %q, want connect, stop or collect (or 1, 2, 3)\n", line)
	}
	p.prompt()
}

func (p *Machine) print(format string, args ...any) {
	p.emit(machine.Print{Text: fmt.Sprintf(format, args...)})
}

// startRounds starts the rounds now, or as soon as the provider has admitted the node.
func (p *Machine) startRounds() {
	p.connect = true
	if p.node != nil {
		p.feed(protocol.Connect{})
	}
}

// collect writes the original's digestList.json, which maps each address to [app version,
// generation, heartbeat].
func (p *Machine) collect() {
	if p.node == nil {
		p.print("nothing to collect yet: the node waits for the provider\n")
		return
	}
	list := map[gossip.Address][3]int32{}
	for _, e := range p.node.Digest() {
		list[e.Address] = [3]int32{e.AppVersion, e.Generation, e.Heartbeat}
	}
	text, err := json.Marshal(list)
	if err != nil {
		p.log(machine.Warn, "digest not written", field("err", err.Error()))
		return
	}
	p.lastID++
	p.emit(machine.Write{ID: p.lastID, File: digestFile, Data: text})
}

// written handles the outcome of collect.
func (p *Machine) written(e machine.Written) {
	if e.Error != "" {
		p.log(machine.Warn, "digest not written", field("err", e.Error))
	}
}

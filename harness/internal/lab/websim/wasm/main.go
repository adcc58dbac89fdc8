//go:build js && wasm

// Command wasm runs a steered cluster in the worker of a web page. It defines three
// functions on globalThis:
//
//   - simulationAct(json) performs an act. It returns "", or the error as JSON.
//   - simulationAdvance(seconds) lets time pass. It returns the new events, one per line.
//   - simulationPlays() reports whether a script runs.
package main

import (
	"encoding/json"
	"syscall/js"
	"time"

	"gossiprpc/harness/internal/lab/websim"
	"gossiprpc/internal/viewer"
)

func main() {
	var lines []byte
	var damaged error
	cluster := websim.New(func(at time.Duration, e viewer.Event) {
		more, err := viewer.AppendLine(lines, at, e)
		if err != nil {
			damaged = err
			return
		}
		lines = more
	})
	js.Global().Set("simulationAct", js.FuncOf(func(_ js.Value, args []js.Value) any {
		err := cluster.Act([]byte(args[0].String()))
		if err == nil {
			return ""
		}
		wrong, err := json.Marshal(websim.Explain(err))
		if err != nil {
			panic(err)
		}
		return string(wrong)
	}))
	js.Global().Set("simulationPlays", js.FuncOf(func(js.Value, []js.Value) any { return cluster.Playing() }))
	js.Global().Set("simulationAdvance", js.FuncOf(func(_ js.Value, args []js.Value) any {
		cluster.Advance(time.Duration(args[0].Float() * float64(time.Second)).Round(time.Microsecond))
		if damaged != nil {
			panic(damaged) // the worker tells the page that the simulation has ended
		}
		text := string(lines)
		lines = lines[:0]
		return text
	}))
	select {}
}

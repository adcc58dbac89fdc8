// Command embed runs a script in the simulator, from another module.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

func main() {
	if err := script(); err != nil {
		log.Fatal(err)
	}
}

// script plays a scenario.
func script() error {
	runs, err := os.MkdirTemp("", "runs")
	if err != nil {
		return err
	}
	defer os.RemoveAll(runs)
	o := scenario.DefaultOptions()
	o.Backend, o.Runs, o.Seed = sim.Backend{}, runs, 7
	out, err := scenario.Run(context.Background(), o, "one-dies.txt", []byte(`
cluster 8 rr
await joined
kill node8
menu 1
await results
expect victims node8
`))
	if err != nil {
		return err
	}
	fmt.Println("scenario:", out.Verdict, out.Cases[0].Victims)
	return nil
}

package program_test

import (
	"fmt"
	"os"

	"gossiprpc/gossipnode/door/textbook"
	"gossiprpc/harness/program"
)

// This example adds the detector "mine" to gossiprpc, and runs a test case with it. A real program leaves the arguments
// to its user: its main function is os.Exit(program.Main(mine)).
func ExampleMain() {
	mine := textbook.AllToAll
	mine.Name = "mine"

	runs, err := os.MkdirTemp("", "runs")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer os.RemoveAll(runs)
	os.Args = []string{"gossiprpc", "scenario", "single", "--protocol=mine", "--backend=sim", "--seed=1", "--runs", runs}
	stdout := os.Stdout
	os.Stdout = os.Stderr // the report names the run's folder, which differs each time
	code := program.Main(mine)
	os.Stdout = stdout
	fmt.Println("exit code", code)
	// Output: exit code 0
}

package tasks

import (
	"context"
	"fmt"
	"io"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/rerun"
	"gossiprpc/harness/tasks/terminal"
)

// keptCluster is the cluster of a script that has ended, with the script's verdict. The protocol's rules are
// checked only later, because that needs the complete records.
type keptCluster struct {
	harness.Cluster
	verdict harness.Verdict
	reasons []string
	page    string // address of the web UI; "": there is none
}

// located is a cluster that knows where its processes run.
type located interface {
	HostPort(name string) string
	Locate(name string) (container, log string)
}

// hold implements --keep-cluster. It says how to look into the cluster, and returns after Ctrl-C.
func (k keptCluster) hold(ctx context.Context, screen *terminal.Screen) {
	fmt.Fprintf(screen, "\nThe script has ended: %s so far. The final result follows after Ctrl-C.\n",
		PaintVerdict(screen, k.verdict))
	for _, reason := range k.reasons {
		fmt.Fprintln(screen, screen.Fill("  "+reason, 4))
	}
	if k.page != "" {
		fmt.Fprintf(screen, "\nWeb UI: %s\n", k.page)
	}
	if c, ok := k.Cluster.(located); ok {
		printProcesses(screen, c, slices.Concat([]string{harness.Monitor, harness.Provider}, k.Nodes()))
	}
	fmt.Fprintln(screen, "\nThe cluster keeps running until you press Ctrl-C.")
	<-ctx.Done()
	fmt.Fprintln(screen, "\nremoving the cluster")
}

// printProcesses prints the commands that look into containers, or else the address and the log of each process.
func printProcesses(out io.Writer, c located, names []string) {
	names = slices.DeleteFunc(names, func(name string) bool { return c.HostPort(name) == "" })
	if container, _ := c.Locate(names[0]); container != "" {
		fmt.Fprintf(out, "\nOpen a shell in any of the containers:\n  docker exec -u root -it %s bash\n", container)
	}
	fmt.Fprintln(out, "\nLogs (standard output is in the .out file next to each):")
	for _, name := range names {
		if container, log := c.Locate(name); container != "" {
			fmt.Fprintf(out, "  docker exec %s cat %s\n", container, rerun.Word(log))
		} else {
			fmt.Fprintf(out, "  %-8s  %s  %s\n", name, c.HostPort(name), nearby(log))
		}
	}
}

package commands

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/terminal"
)

// keptCluster is the cluster of a script that has ended, with the script's verdict. The protocol's rules are
// checked only later, because that needs the complete records.
type keptCluster struct {
	harness.Cluster
	verdict harness.Verdict
	reasons []string
	page    string // address of the web UI; "": there is none
	backend string
	script  []byte
}

// clusterWithLocations is a cluster that knows where its processes run.
type clusterWithLocations interface {
	HostPort(name string) string
	Locate(name string) (container, log string)
	MenuFiles() (results, output, input string)
	ByHand(node string) (pid int, start []string)
}

var expectsRules = regexp.MustCompile(`(?m)^[^#\n]*\bexpect\s+rules\b`)

// hold implements --keep-cluster. It says how to look into the cluster, and returns after Ctrl-C.
func (k keptCluster) hold(ctx context.Context, screen *terminal.Screen) {
	fmt.Fprintf(screen, "\nThe script has ended: %s so far. The final result follows after Ctrl-C.\n",
		PaintVerdict(screen, k.verdict))
	for _, reason := range k.reasons {
		fmt.Fprintln(screen, screen.Fill("  "+reason, 4))
	}
	if expectsRules.Match(k.script) {
		fmt.Fprintln(screen, "The rules are not checked yet: their records are complete only after Ctrl-C.")
	}
	if k.page != "" {
		fmt.Fprintf(screen, "\nWeb UI: %s\n", k.page)
	}
	if c, ok := k.Cluster.(clusterWithLocations); ok {
		printProcesses(screen, c, slices.Concat([]string{harness.Monitor, harness.Provider}, k.Nodes()))
		printMenu(screen, c, k.backend)
		printActions(screen, c, k.Nodes(), k.backend)
	}
	fmt.Fprintln(screen, "\nThe cluster keeps running until you press Ctrl-C.")
	<-ctx.Done()
	if k.backend == "compose" {
		fmt.Fprintln(screen, "\nending the programs that the harness has started; the containers stay")
		return
	}
	fmt.Fprintln(screen, "\nremoving the cluster")
}

// printProcesses prints the commands that look into containers, or else the address and the log of each process.
func printProcesses(out io.Writer, c clusterWithLocations, names []string) {
	names = slices.DeleteFunc(names, func(name string) bool { return c.HostPort(name) == "" })
	if container, _ := c.Locate(names[0]); container != "" {
		fmt.Fprintf(out, "\nOpen a shell in any of the containers:\n  docker exec -u root -it %s bash\n", container)
	}
	fmt.Fprintln(out, "\nLogs (standard output is in the .out file next to each):")
	for _, name := range names {
		if container, log := c.Locate(name); container != "" {
			fmt.Fprintf(out, "  docker exec -u root %s cat %s\n", container, commandhint.Path(log))
		} else {
			fmt.Fprintf(out, "  %-8s  %s  %s\n", name, c.HostPort(name), nearby(log))
		}
	}
}

// printMenu prints the commands that show results.txt and reach the monitor's menu.
func printMenu(out io.Writer, c clusterWithLocations, backend string) {
	results, output, input := c.MenuFiles()
	if results == "" {
		return
	}
	word := func(path string) string { return commandhint.Path(nearby(path)) }
	inside, enter := "", "echo 1 > "
	if container, _ := c.Locate(harness.Monitor); container != "" {
		word, inside = commandhint.Path, "docker exec -u root "+container+" "
		enter = "echo 1 | docker exec -u root -i " + container + " tee "
	} else if backend != "local" {
		word = commandhint.Path
		fmt.Fprintf(out, "\nType the following commands where the monitor runs, at %s.\n", c.HostPort(harness.Monitor))
	}
	fmt.Fprintf(out, "\nShow results.txt, which exists once a test case has ended:\n  %scat %s\n", inside, word(results))
	fmt.Fprintf(out, "Show the monitor's menu and its last answers:\n  %stail -n 20 %s\n", inside, word(output))
	if input == "" {
		fmt.Fprintln(out, "To type at the menu, you need a running monitor, on Linux or in a container.")
		return
	}
	fmt.Fprintf(out, "Type a line at the menu, here 1:\n  %s%s\n", enter, word(input))
}

// printActions prints the commands that end the last running node, and that start the nodes that are down. If all are
// running, it shows how to start that last one again. It prints nothing for nodes on other machines.
func printActions(out io.Writer, c clusterWithLocations, nodes []string, backend string) {
	var down []string
	victim := ""
	for _, name := range nodes {
		container, _ := c.Locate(name)
		switch pid, start := c.ByHand(name); {
		case container == "" && backend != "local" || start == nil:
		case pid == 0:
			down = append(down, name)
		default:
			victim = name
		}
	}
	if victim != "" {
		fmt.Fprintf(out, "\nKill %s:\n  %s\n", victim, killCommand(c, victim))
		if down == nil {
			down = []string{victim}
		}
	}
	for _, name := range down {
		how := "in a terminal of its own. Ctrl-C ends it"
		mixed, ok := c.(interface{ PythonNodes() []string })
		if ok && name == python.ConsoleNode && slices.Contains(mixed.PythonNodes(), name) {
			how = "in a terminal of its own, and type connect. Ctrl-C ends it, but may be needed twice"
		}
		fmt.Fprintf(out, "Start %s again, %s:\n  %s\n", name, how, startCommand(c, name))
	}
}

func killCommand(c clusterWithLocations, node string) string {
	pid, _ := c.ByHand(node)
	switch container, _ := c.Locate(node); {
	case container != "":
		return fmt.Sprintf("docker exec -u root %s bash -c 'kill -KILL %d'", container, pid)
	case runtime.GOOS == "windows":
		return fmt.Sprintf("taskkill /F /PID %d", pid)
	default:
		return fmt.Sprintf("kill -KILL %d", pid)
	}
}

func startCommand(c clusterWithLocations, node string) string {
	var words []string
	if container, _ := c.Locate(node); container != "" {
		words = []string{"docker exec -u root -it", container}
	}
	_, start := c.ByHand(node)
	for _, arg := range start {
		words = append(words, commandhint.Path(arg))
	}
	return strings.Join(words, " ")
}

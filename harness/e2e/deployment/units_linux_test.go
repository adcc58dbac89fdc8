package deployment

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/admission"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

const installed = "/usr/local/bin/gossiprpc"

// programs has the program behind each command of gossiprpc.
var programs = map[string]string{"node": "gossipnode", "monitor": "monitor", "provider": "provider"}

func unitFile(command string) string { return "gossiprpc-" + command + ".service" }

// read returns the text of a file. A relative path begins in the folder of the units.
func read(t *testing.T, file string) string {
	t.Helper()
	if !filepath.IsAbs(file) {
		file = filepath.Join("../../../deploy/systemd", file)
	}
	return testfile.Text(t, file)
}

func TestSystemdAcceptsTheUnits(t *testing.T) {
	needs.Seconds(t)
	needs.Program(t, "systemd-analyze", "--version")
	for command := range programs {
		// verify wants a program that exists. It only prints a misspelt setting, and still succeeds.
		unit := testfile.Temp(t, unitFile(command), strings.ReplaceAll(read(t, unitFile(command)), installed, "/bin/true"))
		said, err := exec.Command("systemd-analyze", "verify", unit).CombinedOutput()
		if err != nil || bytes.Contains(said, []byte("gossiprpc")) {
			t.Errorf("verify %s: %v\n%s", command, err, said)
		}
		// The threshold is an exposure of 2.0 out of 10.
		security := exec.Command("systemd-analyze", "security", "--offline=true", "--threshold=20", unit)
		if said, err := security.CombinedOutput(); err != nil {
			t.Errorf("security %s: %v\n%s", command, err, said)
		}
	}
}

// A hook inherits the node's restrictions, and Node.js and Java compile code while they run.
func TestOnlyTheNodeMayGenerateCode(t *testing.T) {
	for command := range programs {
		denied := strings.Contains(read(t, unitFile(command)), "\nMemoryDenyWriteExecute=yes")
		if denied == (command == "node") {
			t.Errorf("%s has MemoryDenyWriteExecute: %t", unitFile(command), denied)
		}
	}
}

func TestTheRecipeSetsTheFullName(t *testing.T) {
	needs.Source(t)
	const file = "/etc/gossiprpc/node.env"
	line := regexp.MustCompile(`(?m)^echo .*` + file).FindString(read(t, "../../docs/DEPLOY.md"))
	settings := testfile.Temp(t, "node.env", "GOSSIP_PORT=5001\n")
	const hostname = `hostname() { [ "$1" = -f ] && echo node2.b.example || echo node2; }; `
	err := exec.Command("sh", "-c", hostname+strings.ReplaceAll(line, file, `"$0"`), settings).Run()
	if got := read(t, settings); err != nil || got != "GOSSIP_PORT=5001\nGOSSIP_ADVERTISE=node2.b.example\n" {
		t.Errorf("the line %q leaves %q, %v", line, got, err)
	}
	if !strings.Contains(read(t, unitFile("node")), "\nEnvironmentFile=-"+file) {
		t.Errorf("the unit does not read %s", file)
	}
}

// TestTheUnitsFormACluster runs the units' command lines with the settings of cluster.env, on other addresses.
func TestTheUnitsFormACluster(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	folder, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	ports := map[string]int{"node": needs.Port(t), "monitor": needs.Port(t), "provider": needs.Port(t)}
	settings := strings.NewReplacer(
		"monitor.example:8000", fmt.Sprint("127.0.0.1:", ports["monitor"]),
		"provider.example:9000", fmt.Sprint("127.0.0.1:", ports["provider"]),
		"node1.example", "127.0.0.1",
	).Replace(read(t, "cluster.env"))
	shared := regexp.MustCompile(`(?m)^[^#\n].*`).FindAllString(settings, -1)
	credentials := filepath.Dir(testfile.Temp(t, "key", admission.NewKey()))
	metrics := map[string]string{}
	for _, command := range []string{"provider", "monitor", "node"} {
		_, line, found := strings.Cut(read(t, unitFile(command)), "\nExecStart="+installed+" "+command+" ")
		if !found {
			t.Fatalf("%s does not start gossiprpc %s", unitFile(command), command)
		}
		line, _, _ = strings.Cut(strings.ReplaceAll(line, "${CREDENTIALS_DIRECTORY}", credentials), "\n")
		cmd := exec.Command(filepath.Join(folder, programs[command]), strings.Fields(line)...)
		metrics[command] = needs.Address(t)
		cmd.Env = slices.Concat(shared, []string{
			"GOSSIP_BIND=127.0.0.1", "GOSSIP_ADVERTISE=127.0.0.1", "GOSSIP_METRICS=" + metrics[command],
			fmt.Sprint("GOSSIP_PORT=", ports[command]), fmt.Sprint("GOSSIP_SEED_PORT=", ports["node"]),
		})
		serve(t, cmd)
	}
	await(t, metrics["monitor"], `gossip_monitor_nodes{verdict="alive"} 1`)
	await(t, metrics["node"], `gossip_node_info{protocol="brr"} 1`)
	for _, at := range metrics {
		await(t, at, "gossip_locked 1")
	}
}

// serve runs a command as systemd does: without input, with one stream for both outputs, and until SIGTERM.
func serve(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	var journal bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr = t.TempDir(), &journal, &journal
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // Wait tells if it has ended already
		if err := cmd.Wait(); err != nil || t.Failed() || strings.Contains(journal.String(), "warning:") {
			t.Errorf("%s: %v\n%s", cmd, err, &journal)
		}
	})
}

// await waits until the metrics at an address have a line.
func await(t *testing.T, at, line string) {
	t.Helper()
	for limit, tick := time.After(time.Minute), time.Tick(100*time.Millisecond); ; {
		if answer, err := http.Get("http://" + at + "/metrics"); err == nil {
			page, err := io.ReadAll(answer.Body)
			answer.Body.Close()
			if err == nil && bytes.Contains(page, []byte("\n"+line+"\n")) {
				return
			}
		}
		select {
		case <-tick:
		case <-limit:
			t.Fatalf("the metrics at %s lack %s", at, line)
		}
	}
}

// TestAStopFinishesTheHook stops a node during a hook, with the signals that the unit's KillMode implies.
func TestAStopFinishesTheHook(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	folder, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	port, metrics := fmt.Sprint(needs.Port(t)), needs.Address(t)
	swim := []string{"--advertise=127.0.0.1", "--protocol=swim", "--profile=lan", "--seeds=127.0.0.1:" + port}
	node := exec.CommandContext(t.Context(), filepath.Join(folder, programs["node"]), append(swim, "--port", port,
		"--metrics", metrics, "--on-verdict", `[ $VERDICT = failed ] || exit 0; echo $$ >hook; sleep 2; touch finished`)...)
	peer := exec.CommandContext(t.Context(), node.Path, append(swim, "--port", fmt.Sprint(needs.Port(t)))...)
	node.Dir, node.Stderr, peer.Dir = t.TempDir(), t.Output(), t.TempDir()
	if err := errors.Join(node.Start(), peer.Start()); err != nil {
		t.Fatal(err)
	}
	await(t, metrics, `gossip_node_members{verdict="alive"} 2`)
	if err := peer.Process.Kill(); err != nil || peer.Wait() == nil {
		t.Fatalf("the peer was not killed: %v", err)
	}
	var hook int
	err = live.Poll(t.Context(), "the hook", func() (bool, error) {
		text, _ := os.ReadFile(filepath.Join(node.Dir, "hook")) // it is missing or empty at first
		hook, _ = strconv.Atoi(strings.TrimSpace(string(text)))
		return hook > 0, nil
	})
	if err = errors.Join(err, node.Process.Signal(syscall.SIGTERM)); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(read(t, unitFile("node")), "\nKillMode=mixed\n") { // by default systemd signals all processes
		err = syscall.Kill(-hook, syscall.SIGTERM)
	}
	errNode := node.Wait()
	_, errFinished := os.Stat(filepath.Join(node.Dir, "finished"))
	if err := errors.Join(err, errNode, errFinished); err != nil {
		t.Error(err)
	}
}

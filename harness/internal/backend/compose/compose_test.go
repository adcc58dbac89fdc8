package compose

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.uber.org/goleak"
	"golang.org/x/sync/errgroup"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// otherHarness is an environment variable. If it names a project, the test binary starts a cluster in that project,
// pauses a node, and waits until it is killed.
const otherHarness = "GOSSIP_TEST_OTHER_HARNESS"

func TestMain(m *testing.M) {
	if name := os.Getenv(otherHarness); name != "" {
		rr, _ := catalog.ByName("rr")
		spec := harness.ClusterSpec{Parameters: catalog.DefaultParameters(rr), Nodes: 3, Dir: "."}
		c, err := (&Backend{Project: name}).Start(context.Background(), spec)
		if err == nil {
			err = c.Pause(context.Background(), "node2")
		}
		fmt.Println("started", err)
		_, _ = io.Copy(io.Discard, os.Stdin)
		return
	}
	goleak.VerifyTestMain(m)
}

// composed is a project whose containers have the labels and the names that Compose v2 gives them. Package byhand tests
// the real Compose, whose containers have fixed names.
type composed struct {
	t    *testing.T
	name string
	all  []string
}

func (p composed) docker(args ...string) string {
	p.t.Helper()
	out, err := tools.Output(context.WithoutCancel(p.t.Context()), "docker", args...)
	if err != nil {
		p.t.Fatal(err)
	}
	return out
}

func (p composed) bash(service, script string) string {
	p.t.Helper()
	return p.docker("exec", "-u", "root", p.name+"-"+service+"-1", "bash", "-c", script)
}

// up starts the containers for three nodes. They lack the locale in their LC_ALL, so each bash begins with a warning.
func up(t *testing.T) composed {
	needs.Containers(t)
	image := cmp.Or(os.Getenv(needs.Image), "gossip")
	needs.Program(t, "docker", "image", "inspect", image)
	p := composed{t: t, name: fmt.Sprint("gossip-test-compose-", os.Getpid())}
	p.docker("network", "create", p.name)
	t.Cleanup(func() { p.docker("network", "rm", p.name) })
	var starting errgroup.Group
	for _, service := range []string{monitorService, providerService, "node1", "node2", scaledService} {
		name := p.name + "-" + service + "-1"
		p.all = append(p.all, name)
		starting.Go(func() error {
			_, err := tools.Output(t.Context(), "docker", "run", "-dit", "--pull", "never", "--name", name,
				"--network", p.name, "--label", projectLabel+"="+p.name, "--label", serviceLabel+"="+service,
				"--label", numberLabel+"=1", "--label", oneOffLabel+"=False", "--env", "LC_ALL=xx_XX.UTF-8", image)
			return err
		})
	}
	t.Cleanup(func() { p.docker(append([]string{"rm", "--force"}, p.all...)...) })
	if err := starting.Wait(); err != nil {
		t.Fatal(err)
	}
	return p
}

// leftovers lists the programs and the temporary folders in all containers.
func (p composed) leftovers() (all string) {
	for _, name := range p.all {
		all += p.docker("exec", name, "bash", "-c", "ls /tmp; grep -hE 'monitor|provider|gossipnode' /proc/*/comm; true")
	}
	return all
}

// The steps share one project, because containers take long to start. Their order matters: this program keeps the lock
// from its first use of the containers.
func TestTheContainersBelongToTheUser(t *testing.T) {
	p := up(t)
	state := append([]string{"inspect", "--format", "{{.Id}} {{.State.Status}} {{.State.StartedAt}}"}, p.all...)
	before, b := p.docker(state...), &Backend{Project: p.name, Nodes: 3}
	refusesASecondHarnessAndSurvivesAKill(p, b)
	leavesARunningProgramAlone(p, b)
	usesTheFilesInTheContainers(p, b)
	if left := p.leftovers(); left != "" {
		t.Errorf("a run has left behind: %s", left)
	}
	if after := p.docker(state...); after != before {
		t.Errorf("the containers were\n%s\nand are\n%s", before, after)
	}
}

func refusesASecondHarnessAndSurvivesAKill(p composed, b *Backend) {
	t := p.t
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	other := exec.CommandContext(t.Context(), self)
	other.Env, other.Dir = append(os.Environ(), otherHarness+"="+p.name), t.TempDir()
	_, errIn := other.StdinPipe()
	out, errOut := other.StdoutPipe()
	if err := cmp.Or(errIn, errOut, other.Start()); err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(out).ReadString('\n'); line != "started <nil>\n" {
		t.Fatalf("the other harness says %q, %v", line, err)
	}
	if err := b.Available(t.Context()); err == nil || !strings.Contains(err.Error(), "another harness") {
		t.Errorf("beside another harness: %v, want a refusal", err)
	}
	if p.leftovers() == "" {
		t.Error("the other harness's programs are not running")
	}
	if err := other.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = other.Wait() // it was killed
	err = live.Poll(t.Context(), "its programs to end", func() (bool, error) { return p.leftovers() == "", nil })
	if err = cmp.Or(err, b.Available(t.Context())); err != nil {
		t.Errorf("after the other harness was killed: %v", err)
	}
}

func leavesARunningProgramAlone(p composed, b *Backend) {
	t := p.t
	pid := p.bash(scaledService, "gossipnode >/dev/null 2>&1 & until grep -q gossipnode /proc/$!/comm; do :; done; echo $!")
	want := fmt.Sprintf("%s-node-1: gossipnode (process %s)", p.name, pid)
	// A cluster of two would not use that container, but its node would join.
	if _, err := b.Start(t.Context(), harness.ClusterSpec{Nodes: 2}); err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("beside a running node: %v, want a refusal that ends with %q", err, want)
	}
	p.bash(scaledService, fmt.Sprintf("kill -KILL %[1]s && while [[ -e /proc/%[1]s ]]; do :; done", pid)) // fails if it has ended
}

func usesTheFilesInTheContainers(p composed, b *Backend) {
	t := p.t
	const earlier = "\n\n------------- Consensus Achieved --------------\nan earlier block, which no run could read\n"
	// The other harness has created the result files, and was killed.
	if got := p.bash(monitorService, "stat -c %U results.txt results.jsonl"); got != "app_user\napp_user" {
		t.Errorf("the result files belong to %q, want the owner of their folder", got)
	}
	p.bash(monitorService, "printf %s '"+earlier+"' >results.txt; echo '{}' >results.jsonl")
	p.bash("node1", `echo '{"port":5000,"colour":"red","freshness":"emission","align":false}' >config_files/config1.json`)
	var said strings.Builder
	if err := b.Introduce(t.Context(), &said, "../../../..", nil); err != nil || strings.Count(said.String(), "note: ") != 1 ||
		!strings.Contains(said.String(), "node1-1 has its own version of config_files/config1.json") {
		t.Errorf("%v, want one note, about node1's file:\n%s", err, &said)
	}

	o := scenario.DefaultOptions()
	o.Backend, o.Speed, o.Runs = b, 5, t.TempDir()
	const script = "cluster 2 rr\nadd\nawait joined\nkill node3\nmenu 1\nawait results\nexpect results 1\nexpect victims node3\n"
	out, err := scenario.Run(t.Context(), o, "script.txt", []byte(script))
	if err != nil || out.Verdict != harness.Pass {
		t.Fatalf("%s: %v %v", out.Verdict, err, out.Reasons)
	}
	read := func(file string) string {
		return testfile.Text(t, filepath.Join(out.Folder, file))
	}
	if !strings.Contains(read("node1.log"), "colour") {
		t.Errorf("node1 has not read its container's config file:\n%s", read("node1.log"))
	}
	for _, note := range []string{`"colour" .*started with it`, `"freshness" .*no effect`, `"align" .*no effect`} {
		if !regexp.MustCompile(note).MatchString(said.String()) {
			t.Errorf("no note %s in:\n%s", note, &said)
		}
	}
	if got, want := p.bash(monitorService, "cat results.txt"), strings.TrimSpace(earlier+read("results.txt")); got != want {
		t.Errorf("the container's results.txt has\n%s\nwant the earlier block, and then that of the run:\n%s", got, want)
	}
}

package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/script/scriptgen"
	"gossiprpc/harness/internal/simtest"
	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/viewer"
)

// generatedScript returns a script with overlapping faults of all kinds.
func generatedScript(seed int) string {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	c := scriptgen.Cluster(seed, 5+r.IntN(3))
	lines := c.Overlapping(r, 4)
	if seed%5 == 0 { // only a whole episode has test cases
		lines = append(c.Episode(r), lines...)
	}
	script := strings.Join(lines, "\n")
	if seed%7 < 3 { // these partitions leave a minority, or name all nodes
		groups := []string{"node1..node4", fmt.Sprint("node1,node2 node3..node", c.Nodes), "node1,node3"}[seed%7]
		if c.Monitor && seed%2 == 0 {
			groups += ",monitor"
		}
		if c.Nodes == 5 && seed%7 == 0 { // "others" leaves out the nodes in the partition
			script = strings.ReplaceAll(script, "cut node5 others", "cut node5 node1..node4")
		}
		script = "partition " + groups + "\nsleep 20s\n" + strings.Replace(script, "partition ", "mend\npartition ", 1)
	}
	return fmt.Sprintf("cluster %d %s\nawait joined\nallow dead others\n%s\n", c.Nodes, c.Detector, script)
}

// played is a run's story, and the facts that the web UI must show for it.
type played struct {
	outcome scenario.Outcome
	story   []byte
	facts   []facts
}

func playScript(t *testing.T, seed int, script string) played {
	t.Helper()
	var w factLog
	o := scenario.DefaultOptions()
	o.Backend, o.Seed, o.Runs = sim.Backend{World: w.watch}, uint64(seed)+1, t.TempDir()
	o.Diary = func(line []byte) { must(t, w.read(line)) }
	outcome := simtest.Run(t, o, "test.txt", script)
	return played{outcome, readStory(t, outcome.Folder), w.facts}
}

// loadCheck loads a module of testdata, which can import the web UI's modules. Its function check becomes a global.
func loadCheck(ctx context.Context, t *testing.T, module string) {
	t.Helper()
	mux := http.NewServeMux()
	const assets = "/internal/viewer/assets"
	mux.Handle(assets+"/", http.StripPrefix(assets, http.FileServerFS(viewer.Assets())))
	mux.Handle("/", http.FileServer(http.Dir("testdata")))
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	load(ctx, t, server.URL,
		`location.port && (import('/`+module+`').then((m) => window.check = m.check), window.check)`)
}

// TestPageAgreesWithTheHarness feeds the stories of generated scripts to the web UI's modules. testdata/facts.js
// compares their state with the simulator's, and their texts with that state.
func TestPageAgreesWithTheHarness(t *testing.T) {
	ctx, closeBrowser := open(t.Context(), t, chromium(t))
	defer closeBrowser()
	loadCheck(ctx, t, "facts.js")

	scripts := map[int]string{ // by seed
		0: "cluster 4 brr monitor=off; await joined; kill node4; await dead node4; restart others; sleep 15s",
		1: "cluster 4 brr; await joined; kill node4; await dead node4; restart node1; sleep 5s; restart monitor; sleep 30s",
		2: "cluster 5 library; await joined; partition node1..node3; sleep 8s",
		3: "cluster 4 brr; await joined; clock node1 5s; restart node1; sleep 5s; kill node4; sleep 30s",
		4: "cluster 4 brr; await joined; menu 1; pause node4; sleep 6s; kill node4; await results",
		5: "cluster 4 brr; await joined; pause monitor; kill node4; sleep 22s; resume monitor; sleep 32s",
		6: "cluster 5 swim; await joined; kill node1; await dead node1; partition node4,node5; sleep 5s",
		7: "cluster 4 swim; await joined; sleep 5s; pause node1; kill node2..node4; sleep 1s",
		// One node returns as another is declared failed.
		427: "cluster 7 rr+phi; await joined; allow dead others; partition node1..node4; sleep 20s; restart node4;" +
			" sleep 0s; loss 100% from node6; sleep 30s; loss 5%; sleep 10s; loss 0; sleep 30s; loss 100% from " +
			"node2; sleep 2s; heal; sleep 0s; mend from node6; sleep 10s",
	}
	for seed := range needs.BySize(12, 500) {
		scripts[1000+seed] = generatedScript(seed)
	}
	// A judge returns with a mere suspicion; a heartbeat reaches an observer late; SWIM relays the provider's list;
	// a new monitor has not heard all observers.
	for _, seed := range []int{254, 326, 399, 37} {
		scripts[1000+seed] = generatedScript(seed)
	}
	for _, seed := range slices.Sorted(maps.Keys(scripts)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			script := strings.ReplaceAll(scripts[seed], "; ", "\n")
			run := playScript(t, seed, script)
			arguments, err := json.Marshal([]any{string(run.story), run.facts})
			must(t, err)
			ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
			defer cancel()
			wrong := evaluate[[]string](ctx, t, "check(..."+string(arguments)+")")
			if wrong = append(wrong, compareWhy(ctx, t, run.outcome.Folder)...); len(wrong) > 0 {
				t.Errorf("%s\nin this script:\n%s", strings.Join(wrong, "\n"), script)
			}
		})
	}
}

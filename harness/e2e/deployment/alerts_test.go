package deployment

import (
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/needs"
)

const rules = "../../../deploy/prometheus/alerts.yml"

func TestPromtoolAcceptsTheAlerts(t *testing.T) {
	needs.Seconds(t)
	needs.Program(t, "promtool", "--version")
	for _, args := range [][]string{
		{"check", "rules", "--lint-fatal", rules},
		{"test", "rules", strings.TrimSuffix(rules, ".yml") + "_test.yml"},
	} {
		if said, err := exec.Command("promtool", args...).CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", args, err, said)
		}
	}
}

// The cases of promtool have invented series, so only real processes can show a wrong name or label.
func TestAlertsAndManualNameRealMetrics(t *testing.T) {
	needs.Seconds(t)
	_, pages := cluster(t)
	folder, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	port := strconv.Itoa(needs.Port(t))
	alone := start(t, folder, "gossipnode", "--port", port, "--agree", "--protocol", "brr", "--seeds", "127.0.0.1:"+port)
	exported := pages[0] + alone.await(t, "gossip_node_cut_off 0")
	if !strings.Contains(exported, "\n"+`gossip_monitor_node_failed{node="127.0.0.1:`) {
		t.Errorf("the monitor does not name nodes in the label node:\n%s", pages[0])
	}
	selector := regexp.MustCompile(`\bgossip_[a-z_]+(\{[^}]*\})?`)
	for _, file := range []string{rules, "../../../docs/DEPLOY.md"} {
		text, err := os.ReadFile(file)
		named := selector.FindAllString(string(text), -1)
		if err != nil || len(named) < 5 {
			t.Fatalf("%s names only %q, %v", file, named, err)
		}
		for _, series := range named {
			if !strings.Contains(exported, "\n"+series+" ") && !strings.Contains(exported, "\n"+series+"{") {
				t.Errorf("%s names %s, which no process exports", file, series)
			}
		}
	}
}

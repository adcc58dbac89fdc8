package cases_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/script/scriptgen"
	"gossiprpc/internal/needs"
)

// TestSimAndLocalAgree runs scripts in the simulator and with real processes. No limit in them is close.
func TestSimAndLocalAgree(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	if runtime.GOOS != "linux" {
		t.Skip("the backend local has all faults only on Linux")
	}
	programs, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	scripts := []string{
		"restart monitor; await joined; kill node5; menu 1; await results",
		"kill node5; pause node5; resume node5; kill node5; heal; await dead node5",
		"kill node5; menu 1; await dead node5; sleep 3s; restart node5; await results; expect within 3s",
		"partition monitor,provider,node1..node5 node5; add; heal; await alive node6",
		"pause provider; add; restart node2; resume provider; await joined",
		"loss 90% to provider; add; restart node2; heal; await joined within 2m; expect alive node6",
	}
	onlySim := regexp.MustCompile(`redirect|calls|network|slow|clock|distance`)
	for r := rand.New(rand.NewPCG(1, 4)); len(scripts) < needs.BySize(6, 26); {
		episode := strings.Join(scriptgen.ClusterShape{Nodes: 5, Monitor: true}.Episode(r), "; ")
		if !onlySim.MatchString(episode) {
			scripts = append(scripts, episode)
		}
	}
	for i, script := range scripts {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			text := strings.ReplaceAll("cluster 5 $PROTOCOL; await joined; "+script+"; ", "; ", "\n")
			o := options(t, protocol.Names()[i%4], 5, 1)
			o.Speed = 5
			want := runText(t, o, "sim", text)
			o.Backend = &local.Backend{Programs: programs, Relays: true}
			if got := runText(t, o, "local", text); got.Verdict != want.Verdict {
				t.Errorf("%s\nsim: %s %q\nlocal: %s %q", script, want.Verdict, want.Reasons, got.Verdict, got.Reasons)
			}
		})
	}
}

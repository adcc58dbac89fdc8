package cluster

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/contestant"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/internal/needs"
)

// numbered is a ground in which node N has the host hN.
type numbered struct{ place.Here }

func (g *numbered) Seat(_ context.Context, roles ...Role) (seats []Seat, _ error) {
	for _, r := range roles {
		seats = append(seats, Seat{Place: &g.Here, Host: fmt.Sprint("h", r.Node), Port: 5000})
	}
	return seats, nil
}

func (*numbered) Close() error { return nil }

func startScript(t *testing.T, joining time.Duration, script string) (*Cluster, error) {
	t.Helper()
	needs.Processes(t)
	if runtime.GOOS == "windows" {
		t.Skip("no bash there")
	}
	g := &numbered{place.Here{Folder: t.TempDir()}}
	return Start(t.Context(), harness.ClusterSpec{Nodes: 3, Judges: harness.NodesAlone, Joining: joining, Dir: g.Folder}, Options{
		Ground: g, Contestant: &contestant.Contestant{Files: map[string][]byte{contestant.Script: []byte(script)}},
	})
}

func TestContestantsOpinionsCountInOrder(t *testing.T) {
	c, err := startScript(t, 0, `[ $NUMBER = 1 ] &&
		printf 'down h2\nup h2\nDOWN h3:7\r\nsuspect h3\nup stranger\nshutting down h2\ndown h2' ||
		printf 'up %s\n' $MEMBERS; read`)
	if err != nil {
		t.Fatal(err)
	}
	view, errView := c.View(t.Context(), "node1")
	first, errFirst := c.Declared(t.Context(), "node1")
	second, errSecond := c.Declared(t.Context(), "node1")
	const want = "map[h2:5000:alive h3:5000:suspected] [h2:5000 h3:5000] [] <nil>"
	if got := fmt.Sprint(view, first, second, errors.Join(errView, errFirst, errSecond, c.Close())); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestContestantThatDoesNotJoinShowsItsOutput(t *testing.T) {
	defer func(limit time.Duration) { joinLimit = limit }(joinLimit)
	joinLimit = 2 * time.Second
	for script, wants := range map[string][]string{
		"echo no licence; exit 3": {"ended by itself (exit status 3)", "no licence"},
		"echo up node2; read":     {`node1 has not joined within 2s: want the line "up h2" about node2`, "up node2"},
		"read":                    {"has not joined", "buffer", "it has printed nothing"},
	} {
		_, err := startScript(t, 0, script)
		for _, want := range wants {
			if !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s: %v, want %s", script, err, want)
			}
		}
	}
}

func TestContestantMayJoinForLonger(t *testing.T) {
	defer func(limit time.Duration) { joinLimit = limit }(joinLimit)
	joinLimit = time.Millisecond
	c, err := startScript(t, time.Minute, `sleep 0.3; printf 'up %s\n' $MEMBERS; read`)
	if err == nil {
		err = c.Close()
	}
	if err != nil {
		t.Error(err)
	}
}

func TestContestantHasJoinedAlthoughItHasTakenItsWordBack(t *testing.T) {
	c, err := startScript(t, 0, `echo "$(printf 'up %s\n' $MEMBERS; printf 'down %s\n' $MEMBERS)"; read`)
	if err == nil {
		err = c.Close()
	}
	if err != nil {
		t.Error(err)
	}
}

package interop

import (
	"cmp"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/internal/needs"
)

func TestWrongUse(t *testing.T) {
	for pair, peers := range map[string]string{
		"NODES=16": "local", "SPEED=0": "local", "SPEED=2": "an-image",
	} {
		err := settings.From([]string{pair}).Run(t.Context(), io.Discard, "interop:mixed", Peers(peers).Run)
		if !errors.As(err, new(settings.WrongUse)) || !strings.Contains(err.Error(), pair) {
			t.Errorf("%s %s: %v", pair, peers, err)
		}
	}
}

// refusal returns the error of a wrong use, before which no cluster may have started.
func refusal(t *testing.T, peers Peers, environ ...string) string {
	t.Helper()
	var out strings.Builder
	err := settings.From(environ).With("RUNS", t.TempDir()).Run(t.Context(), &out, "interop:mixed", peers.Run)
	if !errors.As(err, new(settings.WrongUse)) || out.Len() > 0 {
		t.Fatalf("%s: %v, want a refusal before any run:\n%s", peers, err, &out)
	}
	return err.Error()
}

func TestAFolderIsNoImage(t *testing.T) {
	for _, peers := range []Peers{"../gossipRPC", `C:\gossipRPC`, "/src/gossip", ""} {
		if got := refusal(t, peers); !strings.Contains(got, string(peers)+": this is not the name of an image") {
			t.Errorf("%s: %s", peers, got)
		}
	}
}

func TestImagesAreCheckedFirst(t *testing.T) {
	needs.Containers(t)
	ours := cmp.Or(os.Getenv(needs.Image), "gossip")
	needs.Present(t, "Docker and the image", (&docker.Backend{Image: ours}).Available(t.Context()))
	const missing = "gossip-never-built"
	for want, got := range map[string]string{
		"no such image":                 refusal(t, missing, "IMAGE="+ours),
		"lacks the original's programs": refusal(t, Peers(ours), "IMAGE="+ours),
		missing:                         refusal(t, Peers(ours), "IMAGE="+missing),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%s, want %q", got, want)
		}
	}
	spec := harness.ClusterSpec{Parameters: catalog.DefaultParameters(protocol.All()[0]), Nodes: 4, Dir: t.TempDir()}
	_, err := Docker{Mix: Mixes()[0], Image: ours, Ours: missing}.Start(t.Context(), spec)
	if !errors.Is(err, docker.ErrNoImage) {
		t.Errorf("a cluster from the image %s: %v, want it to be missing", missing, err)
	}
}

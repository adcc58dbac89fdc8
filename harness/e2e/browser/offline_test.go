package browser

import (
	"context"
	"path/filepath"
	"testing"

	"gossiprpc/harness/internal/lab/server"
)

// withoutAServer opens the site's offline page from its folder, as by a double click. It kills a node of a
// cluster that runs SWIM.
func withoutAServer(t *testing.T, ctx context.Context, folder string) {
	visit(ctx, t, "file://"+filepath.ToSlash(filepath.Join(folder, server.OfflinePage))+"#protocol=swim&nodes=6&seed=7&node=4")
	await(ctx, t, "all are joined", `gossip.views[0].history.head?.n === 6 && gossip.views[0].history.head.t > 5`)
	onNode(ctx, t, "kill")
	await(ctx, t, "the node is dead", `gossip.views[0].history.events.some((e) => e.k === 'act' && e.what === 'kill')`)
	await(ctx, t, "all others suspect it", `gossip.views[0].history.events.filter((e) => e.k === 'opinion' && `+
		`e.suspect && /^(unanswered|told by)/.test(e.why)).length >= 5`)
	snapshot(ctx, t, "offline.png")
}

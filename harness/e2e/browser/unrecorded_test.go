package browser

import (
	"context"
	"testing"
)

func TestLabShowsTheVerdictOfALargeRun(t *testing.T) {
	program := chromium(t)
	address := runLab(t)
	ctx, cancel := context.WithTimeout(t.Context(), 4*patience)
	defer cancel()
	ctx, closeBrowser := open(ctx, t, program)
	defer closeBrowser()
	visit(ctx, t, address)
	play(ctx, t, "cluster 64 brr\nadd\nsleep 1s\nexpect alive node1")
	await(ctx, t, "the verdict", shows("source")+` === 'passed'`)
	await(ctx, t, "the headline", shows("headline")+`.trim() === 'The run has passed.'`)
	await(ctx, t, "the title", shows("title")+` === 'A run without records'`)
	await(ctx, t, "the reason", shows("origin")+`.includes('no flight records')`)
	snapshot(ctx, t, "unrecorded.png")
}

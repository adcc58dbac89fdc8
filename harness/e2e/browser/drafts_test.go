package browser

import (
	"context"
	"fmt"
	"testing"
)

// releasedDrafts is what commit c49b6ac7 stores for a lesson's script, a script without a name, and a rule.
const releasedDrafts = `{"script 07-network-splits":"# mine","script":"# mine","rule of suspicion":"silence > 7"}`

// storedDraft returns the text that the browser has saved under a name.
func storedDraft(ctx context.Context, t *testing.T, name string) string {
	t.Helper()
	return evaluate[string](ctx, t, fmt.Sprintf(`JSON.parse(localStorage['gossiprpc course drafts'])[%q] ?? ''`, name))
}

func storeDrafts(ctx context.Context, t *testing.T) {
	t.Helper()
	evaluate[string](ctx, t, fmt.Sprintf(`localStorage['gossiprpc course drafts'] = %q`, releasedDrafts))
}

// holds returns the condition that an editor is shown, and has a text.
func holds(editor, text string) string {
	return fmt.Sprintf(`((e) => e?.checkVisibility() && e.value === %q)(document.querySelector(%q))`, text, editor)
}

// linksKeepSavedWork opens each kind of link of commit c49b6ac7 that brings a text, and types into that text.
func linksKeepSavedWork(t *testing.T, ctx context.Context, address string) {
	const lesson = "script 07-network-splits"
	load(ctx, t, address+"#lesson=1", staged)
	defer forgetAll(ctx, t)
	for _, c := range []struct{ link, place, name, linked, saved string }{
		{"script=07-network-splits&draft=%23%20theirs", ".lab", lesson, "# theirs", "# mine"},
		{"script=07-network-splits&text=cluster%203%20rr", ".lab", lesson, "cluster 3 rr", "# mine"},
		{"text=cluster%203%20rr", ".lab", "script", "cluster 3 rr", "# mine"},
		{"rule=silence%20%3E%202", ".writing", "rule of suspicion", "silence > 2", "silence > 7"},
	} {
		editor := c.place + " textarea"
		storeDrafts(ctx, t)
		load(ctx, t, address+"#"+c.link, holds(editor, c.linked))
		enter(ctx, t, editor, c.linked+"1")
		if got := storedDraft(ctx, t, c.name); got != c.saved {
			t.Errorf("#%s: one key has replaced the saved text by %q", c.link, got)
			continue
		}
		snapshot(ctx, t, "unsaved"+c.place+".png")
		tap(ctx, t, c.place+` [value="open"]`)
		await(ctx, t, "the saved text opens", holds(editor, c.saved))
		enter(ctx, t, editor, c.saved+"1")
		if got := storedDraft(ctx, t, c.name); got != c.saved+"1" {
			t.Errorf("#%s: an edit of the student's own text is not saved: %q", c.link, got)
		}

		storeDrafts(ctx, t) // as another tab may do
		enter(ctx, t, editor, c.saved+"2")
		if got := storedDraft(ctx, t, c.name); got != c.saved {
			t.Errorf("#%s: another tab's text was replaced by %q", c.link, got)
		}
		tap(ctx, t, c.place+` [value="replace"]`)
		if got := storedDraft(ctx, t, c.name); got != c.saved+"2" {
			t.Errorf("#%s: the saved text is %q after the student has replaced it", c.link, got)
		}
	}
}

// deletingAsks gives each answer to the buttons that can delete a saved script.
func deletingAsks(t *testing.T, ctx context.Context, address string) {
	const discard, forget = `.lab [data-at="original"]`, `[data-part="forget"]`
	load(ctx, t, address+"#lesson=1", staged)
	defer forgetAll(ctx, t)
	storeDrafts(ctx, t)
	load(ctx, t, address+"#script=07-network-splits", holds(".lab textarea", "# mine"))
	for _, c := range []struct {
		button, answer, script string
		progress               bool
	}{
		{discard, "", "# mine", true},
		{discard, "delete", "", true},
		{forget, "", "# mine", true},
		{forget, "keep", "# mine", false},
		{forget, "delete", "", false},
	} {
		storeDrafts(ctx, t)
		evaluate[string](ctx, t, fmt.Sprintf(`localStorage['gossiprpc course'] = %q`, progress))
		if c.button == forget {
			tap(ctx, t, `#parts [value="course"]`)
			tap(ctx, t, `[data-part="all"]`)
		}
		tap(ctx, t, c.button)
		if storedDraft(ctx, t, "script 07-network-splits") == "" {
			t.Errorf("%s deletes the saved script without a question", c.button)
			continue
		}
		snapshot(ctx, t, "question.png")
		reply(ctx, t, c.answer)
		script := storedDraft(ctx, t, "script 07-network-splits")
		kept := evaluate[bool](ctx, t, `localStorage['gossiprpc course'] !== '{}'`)
		if script != c.script || kept != c.progress {
			t.Errorf("%+v: the saved script is %q, progress kept: %t", c, script, kept)
		}
	}
}

// reply answers the open question. The empty answer cancels.
func reply(ctx context.Context, t *testing.T, answer string) {
	t.Helper()
	tap(ctx, t, `dialog.ask [value="`+answer+`"]`)
	await(ctx, t, "the question is closed", `!document.querySelector('dialog.ask')`)
}

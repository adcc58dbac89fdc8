package starters

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

var (
	digits = regexp.MustCompile(`\d+`)
	spaces = regexp.MustCompile(`\s+`)
	when   = regexp.MustCompile(`(?m)^ *[\d.]+ s  `) // a message was sent
)

// shape returns a text with equal numbers and without white space.
func shape(text string) string {
	return spaces.ReplaceAllString(digits.ReplaceAllString(text, "0"), "")
}

// TestMessagesInDocs checks that the messages in OWN-NODE.md are what the finished Python node sends and gets.
func TestMessagesInDocs(t *testing.T) {
	needs.Seconds(t)
	t.Parallel()
	need(t, "python")
	page := testfile.Read(t, "../docs/OWN-NODE.md")
	_, rest, _ := strings.Cut(string(page), "\n```\nnode -> ")
	block, _, found := strings.Cut("node -> "+rest, "\n```")
	if !found {
		t.Fatal("the page has no messages")
	}
	messages := strings.Split(strings.ReplaceAll(block, "\n ", " "), "\n")
	if len(messages) < 8 {
		t.Errorf("%d messages, want each kind", len(messages))
	}
	recorded, folder := "", climb(t, "python", "random", 2).Folder
	for _, file := range []string{"step1.txt", "step2.txt"} {
		text := testfile.Text(t, filepath.Join(folder, file))
		recorded += text
	}
	captured := map[string]bool{}
	for _, m := range when.Split(recorded, -1) {
		captured[shape(m)] = true
	}
	for _, m := range messages {
		if !captured[shape(m)] {
			t.Errorf("no such message was recorded: %s\n%s", m, recorded)
		}
	}
}

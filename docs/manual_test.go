// Package docs checks the manual as a whole. Package figures checks its tables, and harness/citations_test.go
// its links.
package docs

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// pages returns the text of each page by its path from the top. It leaves out TUTORIAL.md, which is generated.
func pages(t *testing.T) map[string]string {
	t.Helper()
	root := os.DirFS("..")
	top, errTop := fs.Glob(root, "*.md")
	docs, errDocs := fs.Glob(root, "docs/*.md")
	if err := errors.Join(errTop, errDocs); err != nil || len(top) == 0 || len(docs) == 0 {
		t.Fatalf("pages %v and %v: %v", top, docs, err)
	}
	all := map[string]string{}
	for _, name := range append(top, docs...) {
		text, err := fs.ReadFile(root, name)
		if err != nil {
			t.Fatal(err)
		}
		all[name] = string(text)
	}
	delete(all, "docs/TUTORIAL.md")
	return all
}

var (
	address = regexp.MustCompile(`https?://\S+`)
	hash    = regexp.MustCompile(`(?:key )?\b([0-9a-f]{7,12}|[0-9a-f]{40})\b`)
	letter  = regexp.MustCompile(`\b[Rr]eleases?\s+[A-Z]\b|\d \([A-Z]\)`)
)

// hashes returns the commit hashes in a text. Addresses may have them, and the fingerprint of a key is none.
func hashes(text string) []string {
	return slices.DeleteFunc(hash.FindAllString(address.ReplaceAllString(text, ""), -1), func(word string) bool {
		return strings.HasPrefix(word, "key ") || !strings.ContainsAny(word, "abcdef") ||
			!strings.ContainsAny(word, "0123456789")
	})
}

func TestHashes(t *testing.T) {
	got := hashes("since 461abfa and c49b6ac7, key 3f9a1c07 defaced seed 5000569 (https://example.org/blob/8aa3477/a)")
	if !slices.Equal(got, []string{"461abfa", "c49b6ac7"}) {
		t.Errorf("hashes: %q, want only 461abfa and c49b6ac7", got)
	}
}

// TestNoCommits checks that no page names a release, by its commit or by a letter.
func TestNoCommits(t *testing.T) {
	for name, text := range pages(t) {
		if found := append(hashes(text), letter.FindAllString(text, -1)...); len(found) > 0 {
			t.Errorf("%s names the releases %q, want only what holds today", name, found)
		}
	}
}

var source = regexp.MustCompile(`(?:[\s\x60]|\s\./)((?:harness|internal|gossipnode|monitor|docs|deploy)/[\w./-]*\w)`)

// recipe matches the section that names files which its reader creates. Package addprotocol follows it.
var recipe = regexp.MustCompile(`(?s)\n## Add a gossip schedule\n.*?\n## `)

// TestPaths checks that each file or folder of the source exists that a page names in its text or its commands.
func TestPaths(t *testing.T) {
	for name, text := range pages(t) {
		text = recipe.ReplaceAllString(text, "")
		for _, path := range source.FindAllStringSubmatch(text, -1) {
			if _, err := os.Stat(filepath.Join("..", path[1])); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// TestAllIsReached checks that README.md links to each page, and that a page shows each picture.
func TestAllIsReached(t *testing.T) {
	all, whole := pages(t), ""
	for name, text := range all {
		whole += text
		if name != "README.md" && !strings.Contains(all["README.md"], "]("+name) {
			t.Errorf("README.md has no link to %s", name)
		}
	}
	for _, pattern := range []string{"figures/*.png", "pictures/*"} {
		pictures, err := fs.Glob(os.DirFS("."), pattern)
		if err != nil || len(pictures) == 0 {
			t.Fatalf("%s: %v, %v", pattern, pictures, err)
		}
		for _, picture := range pictures {
			if !strings.Contains(whole, picture+")") {
				t.Errorf("no page shows docs/%s", picture)
			}
		}
	}
}

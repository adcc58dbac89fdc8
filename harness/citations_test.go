package harness

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	page     = regexp.MustCompile(`[A-Za-z0-9_.-]+\.md\b`)
	issue    = regexp.MustCompile(`(?i)\bissues? #?[0-9]+`)
	decision = regexp.MustCompile(`\bdecisions? ([0-9]+)`)
	section  = regexp.MustCompile(`([A-Z-]+\.md), "([^"]+)"`)
	heading  = regexp.MustCompile(`(?m)^## ([0-9]+)\. `)
)

// TestCitations checks that everything exists that comments, pages and tables refer to.
func TestCitations(t *testing.T) {
	texts := readTexts(t, "..")
	var pages []string
	for name := range texts {
		if strings.HasSuffix(name, ".md") {
			pages = append(pages, path.Base(name))
		}
	}
	for name, text := range texts {
		for _, dangling := range dangling(text, pages, texts["docs/DECISIONS.md"]) {
			t.Errorf("%s cites %s, which is not here", name, dangling)
		}
		for _, s := range section.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(texts[s[1]]+texts["docs/"+s[1]], "# "+s[2]+"\n") {
				t.Errorf("%s cites the section %q, which %s does not have", name, s[2], s[1])
			}
		}
	}
}

// dangling lists the references in a text that lead nowhere: to pages by name, to issues, and to
// decisions by number.
func dangling(text string, pages []string, decisions string) []string {
	var bad []string
	for _, name := range page.FindAllString(text, -1) {
		if !slices.Contains(pages, name) {
			bad = append(bad, name)
		}
	}
	bad = append(bad, issue.FindAllString(text, -1)...)
	var numbers []string
	for _, h := range heading.FindAllStringSubmatch(decisions, -1) {
		numbers = append(numbers, h[1])
	}
	for _, d := range decision.FindAllStringSubmatch(text, -1) {
		if !slices.Contains(numbers, d[1]) {
			bad = append(bad, d[0])
		}
	}
	return bad
}

func TestDangling(t *testing.T) {
	decisions := "## 1. Rounds\n## 12. Away\n"
	text := "see BY-HAND.md, docs/NONE.md and Is" + "sue 6 (DECISIONS.md, decision 12, not decision 2)"
	got := strings.Join(dangling(text, []string{"BY-HAND.md", "DECISIONS.md"}, decisions), ", ")
	if want := "NONE.md, Is" + "sue 6, decision 2"; got != want {
		t.Errorf("dangling: %q, want %q", got, want)
	}
}

// readTexts reads all texts below root that people have written, except for this file.
func readTexts(t *testing.T, root string) map[string]string {
	t.Helper()
	texts := map[string]string{}
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			if name != "." && (strings.HasPrefix(path.Base(name), ".") || path.Base(name) == "runs") {
				return fs.SkipDir
			}
			return err
		}
		if !slices.Contains([]string{".go", ".md", ".txt", ".py"}, path.Ext(name)) ||
			path.Base(name) == "citations_test.go" {
			return nil
		}
		text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
		texts[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(texts) < 100 {
		t.Fatalf("%d files only", len(texts))
	}
	return texts
}

var (
	link        = regexp.MustCompile(`\]\(([^)#:]*)(#[^)]+)?\)`)
	title       = regexp.MustCompile(`(?m)^#+ (.+)$`)
	punctuation = regexp.MustCompile(`[^\w -]`)
)

// TestLinks checks that each link between pages leads to a file, and to a heading if it names one.
func TestLinks(t *testing.T) {
	texts := readTexts(t, "..")
	for name, text := range texts {
		if !strings.HasSuffix(name, ".md") {
			continue
		}
		for _, l := range link.FindAllStringSubmatch(text, -1) {
			target := name
			if l[1] != "" {
				target = path.Join(path.Dir(name), l[1])
			}
			anchors := []string{""}
			for _, h := range title.FindAllStringSubmatch(texts[target], -1) {
				anchors = append(anchors, "#"+strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-"))
			}
			if _, err := os.Stat(filepath.Join("..", target)); err != nil || !slices.Contains(anchors, l[2]) {
				t.Errorf("%s links to %s%s, which is not here", name, l[1], l[2])
			}
		}
	}
}

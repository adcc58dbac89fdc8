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
	numbered = regexp.MustCompile(`(?i)\b(issue|decision)s? #?[0-9]+`)
	section  = regexp.MustCompile(`([A-Z-]+\.md), "([^"]+)"`)
)

// TestCitations checks that everything exists that comments, pages and tables refer to.
func TestCitations(t *testing.T) {
	texts := readTexts(t, "..")
	pages := map[string]string{}
	for name, text := range texts {
		if strings.HasSuffix(name, ".md") {
			pages[path.Base(name)] += text
		}
	}
	for name, text := range texts {
		for _, dangling := range dangling(text, pages) {
			t.Errorf("%s cites %s, which is not here", name, dangling)
		}
	}
}

// dangling lists the references in a text that lead nowhere: to missing pages and sections, and to issues or decisions
// by number. pages maps the name of each page to its text.
func dangling(text string, pages map[string]string) []string {
	var bad []string
	for _, name := range page.FindAllString(text, -1) {
		if _, ok := pages[name]; !ok {
			bad = append(bad, name)
		}
	}
	for _, s := range section.FindAllStringSubmatch(text, -1) {
		if !strings.Contains(pages[s[1]], "# "+s[2]+"\n") {
			bad = append(bad, s[0])
		}
	}
	return append(bad, numbered.FindAllString(text, -1)...)
}

func TestDangling(t *testing.T) {
	text := `see docs/NONE.md, Issue 6 and decision 2 (DECISIONS.md, "Rounds", not DECISIONS.md, "Round")`
	got := dangling(text, map[string]string{"DECISIONS.md": "## Rounds\n"})
	if want := []string{"NONE.md", `DECISIONS.md, "Round"`, "Issue 6", "decision 2"}; !slices.Equal(got, want) {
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

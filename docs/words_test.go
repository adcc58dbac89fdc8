package docs

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gossiprpc/internal/testfile"
)

// synonyms has the words that pages and output avoid, by the word that they use instead. A node that was killed is
// dead, but the verdict about it is "failed".
var synonyms = map[string]*regexp.Regexp{
	"declared failed": regexp.MustCompile(`(?i)\b(declar(e|es|ed|ing)|considers|considered|found)\s+([\w%]+\s+){0,3}dead\b`),
	"web UI":          regexp.MustCompile(`(?i)\b(the|monitor's|its)\s+web\s+page\b|^\s*web page\b|\bthe page (shows|can show)`),
	"key":             regexp.MustCompile(`(?i)\b(is|not|un)\s*locked\b|\blocked\s+(with|by)\b`),
	"false failure":   regexp.MustCompile(`(?i)\bfalse\s+(verdict|alarm)`),
}

// stored has the strings of the source that must keep an old word, because earlier releases wrote them.
var stored = []string{
	// an event in events.jsonl
	"declared dead",
	// invariants in the files that chaos saves
	"no running node is declared dead without an excuse", "a monitor that hears no node declares none dead",
	// the log of an older image
	`^(listening on|using key|using certificates|no key in|locked with|not locked:)`,
}

func checkWords(t *testing.T, name, text string) {
	t.Helper()
	for want, synonym := range synonyms {
		for _, found := range synonym.FindAllString(text, -1) {
			t.Errorf("%s has %q, want %q", name, found, want)
		}
	}
}

// literals returns the strings in a Go file.
func literals(t *testing.T, source []byte) (all []string) {
	t.Helper()
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for _, kind, quoted := s.Scan(); kind != token.EOF; _, kind, quoted = s.Scan() {
		if kind == token.STRING {
			text, err := strconv.Unquote(quoted)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, text)
		}
	}
	return all
}

// TestWordsOfTheOutput checks all strings of the programs, which include their help, and the built-in scripts.
func TestWordsOfTheOutput(t *testing.T) {
	root, checked := os.DirFS(".."), 0
	for _, top := range []string{"gossipnode", "harness", "internal", "monitor", "provider"} {
		err := fs.WalkDir(root, top, func(name string, _ fs.DirEntry, err error) error {
			isScript := path.Dir(name) == "harness/scenario/scenarios"
			if err != nil || !isScript && (path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go")) {
				return err
			}
			source, err := fs.ReadFile(root, name)
			texts := []string{strings.ReplaceAll(string(source), "\n#", "")}
			if !isScript {
				texts = literals(t, source)
			}
			for _, text := range texts {
				if !slices.Contains(stored, text) {
					checkWords(t, name, text)
					checked++
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if checked < 1000 {
		t.Errorf("checked %d strings, want thousands", checked)
	}
}

// TestWordsOfThePages also checks magefile.go, whose comments are the help of the mage targets.
func TestWordsOfThePages(t *testing.T) {
	for name, text := range pages(t) {
		checkWords(t, name, text)
	}
	targets := testfile.Text(t, "../magefile.go")
	checkWords(t, "magefile.go", targets)
}

// Package mutants does mutation tests: it breaks rules of the project on purpose, one at a
// time, and reports the changes that no test notices.
//
// A mutant is a small change to one file, which breaks a rule. The folder list has the mutants of the three programs,
// of the library, and of the checks that decide whether a run passes. The rest of the harness has none.
//
// Mutants never touch the source tree: they are built with the overlay flag of the go command, and run in a scratch
// folder. They are tried with the tests of their own package and of the packages that they name, and then with chaos.
// The first failure means that the mutant was noticed. The same tests must pass without it.
package mutants

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// Mutant is a deliberate change to one file.
type Mutant struct {
	Name  string
	Rule  string   // the rule that it breaks
	Also  []string // folders of further packages whose tests should notice it
	Test  string   // a test in the last of its packages that notices it, and runs first to save time; optional
	Seed  uint64   // a seed with which chaos notices it; 0: none
	File  string   // the changed file, relative to the module's root
	Hunks []Hunk
}

// Hunk is one place that a mutant changes. The lines in New replace those in Old.
type Hunk struct{ Old, New string }

// Room returns the folder of the changed package, whose tests run first.
func (m Mutant) Room() string { return path.Dir(m.File) }

// Rooms returns the folders of all packages whose tests run with the mutant.
func (m Mutant) Rooms() []string { return append([]string{m.Room()}, m.Also...) }

// apply returns text with the mutant's changes. Each hunk's old lines must occur exactly
// once.
func (m Mutant) apply(text string) (string, error) {
	for _, h := range m.Hunks {
		switch n := strings.Count("\n"+text, "\n"+h.Old); n {
		case 1:
			text = strings.TrimPrefix(strings.Replace("\n"+text, "\n"+h.Old, "\n"+h.New, 1), "\n")
		case 0:
			return "", fmt.Errorf("mutant %q is out of date: %s has no more\n%s", m.Name, m.File, h.Old)
		default:
			return "", fmt.Errorf("mutant %q is out of date: %s has %d times\n%s", m.Name, m.File, n, h.Old)
		}
	}
	return text, nil
}

// Mutate returns the changed text of the mutant's file. It returns an error if the mutant no longer applies to the
// module at root.
func (m Mutant) Mutate(root string) (string, error) {
	text, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(m.File)))
	if err != nil {
		return "", fmt.Errorf("mutant %q is out of date: %w", m.Name, err)
	}
	return m.apply(string(text))
}

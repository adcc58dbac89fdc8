package mutants

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
)

// List holds the project's lists of mutants.
//
//go:embed list/*.txt
var List embed.FS

// Read reads all lists in a folder.
func Read(lists fs.FS, folder string) ([]Mutant, error) {
	files, err := fs.Glob(lists, folder+"/*.txt")
	if err != nil {
		return nil, err
	}
	var all []Mutant
	for _, f := range files {
		text, err := fs.ReadFile(lists, f)
		if err != nil {
			return nil, err
		}
		some, err := Parse(string(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f, err)
		}
		all = append(all, some...)
	}
	for i, m := range all {
		if slices.ContainsFunc(all[:i], func(o Mutant) bool { return o.Name == m.Name }) {
			return nil, fmt.Errorf("two mutants are called %q", m.Name)
		}
	}
	return all, nil
}

// Parse parses a list of mutants. An entry consists of keys and of a diff, as `git diff -U0`
// prints it without its header. Lines with - are removed, lines with + are added, and lines
// with a space are context. A line with @@ begins the next place.
//
//	mutant: the latest report does not win
//	rule: reports of a kind replace each other while a call is under way
//	also: harness/sim
//	file: gossipnode/process/outbox.go
//	-		q.states = &e
//	+		q.states = cmp.Or(q.states, &e)
//
// Empty lines and lines with # are ignored. The key seed names a seed of chaos that notices
// a mutant that no test notices. The key test names a test that runs first.
func Parse(text string) ([]Mutant, error) {
	var all []Mutant
	var m *Mutant
	fresh := true // the next line of a hunk begins a new one
	for i, line := range strings.Split(text, "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		key, value, _ := strings.Cut(line, ":")
		value = strings.TrimSpace(value)
		switch {
		case key == "mutant":
			all = append(all, Mutant{Name: value})
			m, fresh = &all[len(all)-1], true
		case m == nil:
			return nil, fmt.Errorf("line %d: %q comes before any mutant", i+1, line)
		case strings.HasPrefix(line, "@@"):
			fresh = true
		case strings.ContainsRune("-+ ", rune(line[0])):
			m.change(line, fresh)
			fresh = false
		case key == "rule":
			m.Rule = value
		case key == "also":
			m.Also = strings.Fields(value)
		case key == "test":
			m.Test = value
		case key == "seed":
			seed, err := strconv.ParseUint(value, 10, 64)
			if err != nil || seed == 0 {
				return nil, fmt.Errorf("line %d: seed %q: want a whole number above 0", i+1, value)
			}
			m.Seed = seed
		case key == "file":
			m.File = value
		default:
			return nil, fmt.Errorf("line %d: want a key or a line of a diff, got %q", i+1, line)
		}
	}
	for _, m := range all {
		if err := m.complete(); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// change adds a line of a diff to the mutant.
func (m *Mutant) change(line string, fresh bool) {
	if fresh {
		m.Hunks = append(m.Hunks, Hunk{})
	}
	h, text := &m.Hunks[len(m.Hunks)-1], line[1:]+"\n"
	if line[0] != '+' {
		h.Old += text
	}
	if line[0] != '-' {
		h.New += text
	}
}

func (m Mutant) complete() error {
	var missing string
	switch {
	case slices.ContainsFunc(m.Hunks, func(h Hunk) bool { return h.Old == "" || h.Old == h.New }):
		missing = "has a change that removes no line"
	case m.Name == "":
		missing = "has no name"
	case m.File == "":
		missing = "names no file"
	case m.Rule == "":
		missing = "names no rule"
	case len(m.Hunks) == 0:
		missing = "changes nothing"
	default:
		return nil
	}
	return fmt.Errorf("mutant %q %s", m.Name, missing)
}

package settings

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"gossiprpc/harness/mage"
	"gossiprpc/internal/config"
)

// rawValue is a value as the user has written it.
type rawValue struct {
	as   string // the flag, the variable, or the name in the file
	text string
	file string // "" for flags and variables
}

func (e rawValue) isFlag() bool { return strings.HasPrefix(e.as, "--") }

func (e rawValue) String() string {
	if e.text != "" || e.as != "" && e.file == "" {
		e.as += "=" + cmp.Or(e.text, `""`)
	}
	return strings.TrimSuffix(e.as+" in "+e.file, " in ")
}

// Given reports whether the user has set the flag or the variable of the setting name.
func (v Values) Given(name string) bool { return v.typed[name].as != "" && v.typed[name].file == "" }

// Typed returns a setting as the user has typed it, such as "--nodes=8" or "NODES=8". It is empty if it is not set.
func (v Values) Typed(name string) string { return v.typed[name].String() }

// Typed returns the flags and variables as the user has typed them, in order of their names.
func (in Input) Typed() (all []string) {
	for _, name := range slices.Sorted(maps.Keys(in.typed)) {
		all = append(all, in.typed[name].as+"="+in.typed[name].text)
	}
	return all
}

// Errorf returns a [WrongUse] that begins with the named setting as the user has typed it. Variables in the format,
// such as NODES, become flags if the user has typed flags.
func (v Values) Errorf(name, format string, args ...any) error {
	typed := cmp.Or(v.Typed(name), v.spell(name, name))
	if name == "KEY" {
		typed, _, _ = strings.Cut(typed, "=") // the value may be the key itself
	}
	return Wrongf("%s: %w", typed, fmt.Errorf(v.spell(name, format), args...))
}

// Spell replaces the variables in a text by flags, such as SPEED=5 by --speed 5, if the user can type flags.
func (v Values) Spell(text string) string { return v.spell("", text) }

// variable matches a word in capitals. It includes a leading $ or -, so that $NODES and OWN-NODE.md are no settings.
var variable = regexp.MustCompile(`[$-]?\b[A-Z][A-Z_]+\b=?`)

// spell rewrites each setting in a text as a flag or a variable, whichever the user has typed. Other settings get the
// same form as the setting named by like. Under mage they stay variables.
func (v Values) spell(like, text string) string {
	flags := (v.typed[like].isFlag() || !v.Given(like)) && os.Getenv(mage.Mage) == ""
	return variable.ReplaceAllStringFunc(text, func(word string) string {
		name := strings.TrimSuffix(word, "=")
		i := slices.IndexFunc(allSettings(), func(s setting) bool { return s.variable() == name })
		if i < 0 || !v.typed[name].isFlag() && (v.Given(name) || !flags) {
			return word
		}
		return "--" + allSettings()[i].flag + strings.ReplaceAll(word[len(name):], "=", " ")
	})
}

// refuse returns the error for a setting's value. A reason is optional, and ends with its own punctuation.
func (v Values) refuse(name, reason string) error {
	want := v.target.allowed(settingNamed(name))
	return v.Errorf(name, "%s", v.spell(name, strings.TrimSpace(reason+" want "+want)))
}

// elsewhere are names that other programs use, and that differ from one of our settings by a
// single letter.
var elsewhere = []string{"LESS", "LOGS", "MAIL"}

// common are settings that other programs use as variables too. Similar names are not taken for misspellings.
var common = strings.Fields("NODE MIX DETECTOR AGREE MONITOR KEY SLOW DELAY WITHIN BYTES EFFORT CONTEXT HOSTS " +
	"FIRST_PORT PROFILE KEEP_CLUSTER RERUN_SEED STALL PAUSE RACKS")

// meant returns the setting that name is probably a misspelling of. One letter may be
// missing, extra, wrong, or swapped with its neighbour. In settings of five letters or more
// there may be two such errors if the first letter is right. For correct names and for all
// others, meant returns "".
func meant(name string) string {
	best, least := "", 3
	for _, s := range allSettings() {
		if max(len(name)-len(s.flag), len(s.flag)-len(name)) > 2 { // most variables of an environment end here
			continue
		}
		known := s.variable()
		d := config.Edits(name, known)
		switch {
		case d == 0 || slices.Contains(elsewhere, name):
			return ""
		case slices.Contains(common, known), d == 2 && (len(known) < 5 || name[0] != known[0]):
		case d < least:
			best, least = known, d
		}
	}
	return best
}

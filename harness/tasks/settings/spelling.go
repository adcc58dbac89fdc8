package settings

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"gossiprpc/harness/tasks/start"
)

// Given reports whether the user has set the setting name.
func (v Values) Given(name string) bool { return v.typed[name] != "" }

// Typed returns a setting as the user has typed it, such as "--nodes=8" or "NODES=8". It is empty if it is not set.
func (v Values) Typed(name string) string { return v.typed[name] }

// Effective returns the target's settings as flags, with the user's values or else the defaults. It leaves out
// settings that have neither, and those that are only part of another one's value.
func (v Values) Effective() (flags []string) {
	for name := range strings.FieldsSeq(v.target.flags) {
		s := settingNamed(name)
		as, value, given := strings.Cut(v.typed[name], "=")
		value = cmp.Or(value, v.target.ownDefault(name), s.Default)
		if value != "" && (!given || variableOf(strings.TrimPrefix(as, "--")) == name) {
			flags = append(flags, "--"+s.Name+"="+value)
		}
	}
	return flags
}

func (v Values) isFlag(name string) bool { return strings.HasPrefix(v.typed[name], "--") }

// Errorf returns a [WrongUse] that begins with a setting as the user has typed it. The format writes other
// settings as variables, and the error has them in the user's spelling.
func (v Values) Errorf(name, format string, args ...any) error {
	typed := v.typed[name]
	switch as, value, _ := strings.Cut(typed, "="); {
	case typed == "":
		typed = v.spell(name, name)
	case name == "KEY":
		typed = as // the value may be the key itself
	case value == "":
		typed += `""`
	}
	return Wrongf("%s: %w", typed, fmt.Errorf(v.spell(name, format), args...))
}

// Spell returns a text that writes settings as variables, with flags in their place if the user can type flags.
func (v Values) Spell(text string) string { return v.spell("", text) }

var variable = regexp.MustCompile(`\$?\b[A-Z][A-Z_]+\b=?`)

// spell writes each setting in a text as the user has typed it. Settings that the user has not typed follow the
// spelling of the setting like. Mage takes no flags.
func (v Values) spell(like, text string) string {
	flags := (v.isFlag(like) || !v.Given(like)) && os.Getenv(start.Mage) == ""
	return variable.ReplaceAllStringFunc(text, func(word string) string {
		name, hasValue := strings.CutSuffix(word, "=")
		i := slices.IndexFunc(allSettings(), func(s setting) bool { return s.variable() == name })
		if i < 0 || !v.isFlag(name) && (v.Given(name) || !flags) {
			return word
		}
		if hasValue {
			return "--" + allSettings()[i].Name + " "
		}
		return "--" + allSettings()[i].Name
	})
}

// refuse returns the error for a setting's value. A reason is optional, and ends with its own punctuation.
func (v Values) refuse(name, reason string) error {
	want, _, _ := strings.Cut(settingNamed(name).help(), ";")
	return v.Errorf(name, "%s", v.spell(name, strings.TrimSpace(reason+" want "+want)))
}

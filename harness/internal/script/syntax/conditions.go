package syntax

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

var (
	backends  = strings.Fields("docker compose local sim kubernetes ssh swarm")
	platforms = strings.Fields("linux darwin windows amd64 arm64")
	ofEngine  = regexp.MustCompile(`^(short|net|link|symlink|unix|gc|exec:.+|go1\.\d+)$`)
)

// Monitor is the condition that is true if the cluster has a monitor.
const Monitor = "monitor"

// Conditions returns the conditions that the harness adds to those of testscript.
func Conditions() []string { return slices.Concat(backends, Having(IsCondition), []string{Monitor}) }

// parseCondition returns "!sim" for the word "[!sim]".
func parseCondition(word string) (string, error) {
	condition, closed := strings.CutSuffix(word[1:], "]")
	if !closed {
		return "", fmt.Errorf("condition %q has no ']' at its end, want a form such as: [sim] kill node1", word)
	}
	name := strings.TrimPrefix(condition, "!")
	if !slices.Contains(Conditions(), name) && !slices.Contains(platforms, name) && !ofEngine.MatchString(name) {
		return "", fmt.Errorf("unknown condition [%s], want one of [%s] or testscript's own", name,
			strings.Join(Conditions(), "] ["))
	}
	return condition, nil
}

// ConditionValues has the values of the conditions that are known. The others are decided only when the script runs.
type ConditionValues map[string]bool

// FactsOf returns the facts of a run whose backend exists. holds is asked about each of [Conditions].
func FactsOf(holds func(condition string) bool) ConditionValues {
	facts := FactsOn()
	for _, name := range Conditions() {
		facts[name] = holds(name)
	}
	return facts
}

// FactsOn returns what is known about a run on one of the named backends. Without names, any backend is possible.
func FactsOn(possible ...string) ConditionValues {
	facts := ConditionValues{}
	for _, name := range platforms {
		facts[name] = name == runtime.GOOS || name == runtime.GOARCH
	}
	for _, name := range backends {
		if len(possible) > 0 && !slices.Contains(possible, name) {
			facts[name] = false
		}
	}
	if len(possible) == 1 {
		facts[possible[0]] = true
	}
	if facts["sim"] { // on real backends, the faults depend on the machine and the nodes
		for _, name := range Having(IsCondition) {
			facts[name] = true
		}
	}
	return facts
}

// Assume returns the script without the lines that cannot run. The other lines keep only their unknown conditions.
func (s Script) Assume(facts ConditionValues) Script {
	var lines []Line
	s.source = slices.Clone(s.source)
	for _, l := range s.Lines {
		var unknown []string
		possible := true
		for _, condition := range l.Conditions {
			name, negated := strings.CutPrefix(condition, "!")
			if value, known := facts[name]; !known {
				unknown = append(unknown, condition)
			} else if value == negated {
				possible = false
			}
		}
		if possible {
			l.Conditions = unknown
			lines = append(lines, l)
		} else {
			s.source[l.Number-1] = ""
		}
	}
	s.Lines = lines
	return s
}

// Has reports whether the line has a condition, such as "monitor" or "!monitor".
func (l Line) Has(condition string) bool { return slices.Contains(l.Conditions, condition) }

// Skips reports whether the script has a skip line without conditions. Call [Script.Assume] first.
func (s Script) Skips() bool {
	return slices.ContainsFunc(s.Lines, func(l Line) bool { return l.Command == "skip" && len(l.Conditions) == 0 })
}

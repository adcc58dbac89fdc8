package sweep

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/script/syntax"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/config"
)

// axis is something that varies, with its values.
type axis struct {
	name      string
	words     string // replaces its usual name in plots and captions; optional
	values    []string
	variable  string // its name in the script; "": it has none
	inCluster bool   // the variable stands in the cluster line
	setting   bool   // the values are those of a setting
	parameter bool   // the values are those of a contestant's parameter
}

// alignAxis is an option of the cluster line that can vary, although it has no flag.
const alignAxis = "align"

// withExample adds an example to an error about the value of a setting.
func withExample(err error) error {
	for i, name := range targets.Varied() {
		if strings.HasPrefix(err.Error(), "--"+name+"=") {
			return fmt.Errorf("%w; for example --vary %s", err, targets.VaryExamples[i])
		}
	}
	return err
}

// builtIn are the variables that every script has. They follow the settings.
var builtIn = strings.Fields("PROTOCOL NODES SPEED BEGIN LAST LAST2 LAST3 WORK")

// readAxes reads arguments such as "fail=5s,10s". A name is that of a variable in the script, of a setting,
// or one of a contestant's parameters.
func readAxes(arguments []string, text []byte, parameters []string) (axes []axis, err error) {
	script := syntax.Parse(text)
	own := map[string]string{}
	allowed := append(targets.Varied(), parameters...)
	for _, variable := range script.Mentions() {
		if !slices.Contains(builtIn, variable) && own[plain(variable)] == "" {
			own[plain(variable)], allowed = variable, append(allowed, plain(variable))
		}
	}
	for _, argument := range arguments {
		a, err := readAxis(argument, allowed)
		if err == nil && slices.ContainsFunc(axes, func(b axis) bool { return b.name == a.name }) {
			err = fmt.Errorf("%s varies already, want all its values in one list", a.name)
		}
		if err != nil {
			return nil, settings.Wrongf("--vary %s: %w", argument, err)
		}
		a.variable = own[a.name]
		if a.isSeedOf(script) {
			return nil, settings.Wrongf("--vary %s: the cluster line's seed does not apply; %s", argument, aboutSeeds)
		}
		a.place(script)
		if a.parameter = slices.Contains(parameters, a.name); a.parameter {
			a.setting = false
		}
		axes = append(axes, a)
	}
	return axes, nil
}

const aboutSeeds = "each row has --repeat runs, with the seeds from --seed on"

// isSeedOf reports whether the axis is the seed in a script's cluster line.
func (a axis) isSeedOf(script syntax.Script) bool {
	return a.variable != "" && slices.ContainsFunc(script.Expand(map[string]string{a.variable: "$"}), func(l syntax.Line) bool {
		return l.Command == "cluster" && slices.Contains(l.Args, "seed=$")
	})
}

// place decides whether the axis is a setting. A setting stays one if the script has a variable of its name. There
// are two exceptions: the script passes it on itself, as in fail=$FAIL, or the name is also that of a fault, as in
// "loss $LOSS" or "sleep $STALL".
func (a *axis) place(script syntax.Script) {
	passes := func(arg string) bool { return arg == a.name+"=$"+a.variable || arg == a.name+"=${"+a.variable+"}" }
	passed := false
	for _, l := range script.Lines {
		if l.Command == "cluster" && slices.Contains(l.Variables(), a.variable) {
			a.inCluster = true
			passed = passed || slices.ContainsFunc(l.Args, passes)
		}
	}
	own := a.name == "loss" || a.name == "delay" || detectors.IsVoting(a.name)
	taken := own && slices.Contains(script.Variables(), a.variable)
	a.setting = slices.Contains(targets.Varied(), a.name) && !passed && !taken
}

// scope continues the title of the setting loss with the messages to which it applies.
func (a axis) scope() string { return when(a.setting && a.name == "loss", " between nodes") }

// readAlign reads a value of align. It also takes true and false, as a cluster line does.
func readAlign(value string) (bool, error) {
	if value == "on" || value == "off" {
		return value == "on", nil
	}
	aligned, err := strconv.ParseBool(value)
	if err != nil {
		return false, settings.Wrongf("--vary align=%s: want on or off", value)
	}
	return aligned, nil
}

func readAxis(argument string, allowed []string) (axis, error) {
	name, list, _ := strings.Cut(argument, "=")
	a := axis{name: plain(name)}
	for value := range strings.SplitSeq(list, ",") {
		if value = strings.TrimSpace(value); value == "" || slices.Contains(a.values, value) {
			return a, errors.New("want a name and different values, such as fail=5s,10s,20s")
		}
		a.values = append(a.values, value)
	}
	if slices.Contains(allowed, a.name) {
		return a, nil
	}
	if a.name == "seed" {
		return a, errors.New("unknown name; " + aboutSeeds)
	}
	if nearest := config.Nearest(a.name, allowed); nearest != "" {
		return a, fmt.Errorf("unknown name, did you mean %s?", nearest)
	}
	return a, fmt.Errorf("unknown name, want a $VARIABLE of the script or one of %s", strings.Join(allowed, ", "))
}

// plain returns the name of a setting or variable as that of a flag.
func plain(name string) string {
	return strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(strings.TrimSpace(name), "$"), "_", "-"))
}

// combinations returns each combination of the axes' values. The first axis changes fastest.
func combinations(axes []axis) [][]string {
	all := [][]string{nil}
	for _, a := range axes {
		var longer [][]string
		for _, value := range a.values {
			for _, values := range all {
				longer = append(longer, append(slices.Clone(values), value))
			}
		}
		all = longer
	}
	return all
}

// places returns the values as numbers, with durations in seconds. It returns nil if one of them is no number.
func (a axis) places() (all []float64) {
	for _, value := range a.values {
		text, percent := strings.CutSuffix(value, "%")
		number, err := strconv.ParseFloat(text, 64)
		if d, errDuration := time.ParseDuration(value); errDuration == nil {
			number, err = d.Seconds(), nil
		}
		if err != nil || math.IsNaN(number) || math.IsInf(number, 0) {
			return nil
		}
		if percent {
			number /= 100
		}
		all = append(all, number)
	}
	return all
}

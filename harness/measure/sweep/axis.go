package sweep

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness/tasks/settings"
	"gossiprpc/internal/config"
)

// axis is something that varies, with its values.
type axis struct {
	name     string
	variable string // its name in the script; "": it is a setting
	values   []string
}

// varied are the settings that can vary.
var varied = strings.Fields("nodes protocol heartbeat gossip fail loss delay freshness detector phi-threshold " +
	"agree monitor begin speed backend")

// builtIn are the variables that every script has. They follow the settings.
var builtIn = strings.Fields("PROTOCOL NODES SPEED BEGIN LAST LAST2 LAST3 WORK")

var variables = regexp.MustCompile(`\$\{?([A-Za-z_]\w*)`)

// readAxes reads arguments such as "fail=5s,10s". A name is that of a variable in the script, or of a setting.
func readAxes(arguments []string, script []byte) (axes []axis, err error) {
	own := map[string]string{}
	allowed := slices.Clone(varied)
	for _, found := range variables.FindAllSubmatch(script, -1) {
		if variable := string(found[1]); !slices.Contains(builtIn, variable) && own[plain(variable)] == "" {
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
		axes = append(axes, a)
	}
	return axes, nil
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
	if nearest := config.Nearest(a.name, allowed); nearest != "" {
		return a, fmt.Errorf("unknown name, did you mean %s?", nearest)
	}
	return a, fmt.Errorf("unknown name, want a $VARIABLE of the script or one of %s", strings.Join(varied, ", "))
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

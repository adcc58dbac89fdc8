package door

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Kind describes a detector to the commands, the tables and the web UI. Name and New are required.
type Kind struct {
	Name  string // value of --protocol: lower-case letters, digits and hyphens
	Title string // display name

	// Sends completes the web UI's sentence "Each node ...", and Suspects "An observer suspects a node ...".
	// {heartbeat}, {gossip}, {fail} and the name of a parameter in braces stand for their values.
	Sends, Suspects string

	// Parameters has the default of each parameter: an int, a float64 or a time.Duration. Users change them as in
	// NAME:fanout=3:wait=2s, to values from 0 to a million, or to 24 h.
	Parameters map[string]any
	// Check returns an error for settings with which the detector cannot run.
	Check func(Settings) error
	// Bound returns the worst-case detection time in a cluster of this size: from a death until every other node
	// has declared it. Test cases and chaos wait that long, and a little more. The default is Settings.Fail.
	Bound func(s Settings, nodes int) time.Duration

	// New returns the detector for one node. It is called each time a node starts.
	New func(Node) Detector
}

// Settings are what all nodes of a cluster share.
type Settings struct {
	Heartbeat, Gossip, Fail time.Duration  // the intervals of --heartbeat, --gossip and --fail
	Parameters              map[string]any // read-only
}

// Int returns a parameter. Like Float and Duration, it panics if the kind has none of this name and type.
func (s Settings) Int(name string) int { return parameter[int](s, name) }

// Float returns a parameter.
func (s Settings) Float(name string) float64 { return parameter[float64](s, name) }

// Duration returns a parameter.
func (s Settings) Duration(name string) time.Duration { return parameter[time.Duration](s, name) }

func parameter[T any](s Settings, name string) T {
	value, ok := s.Parameters[name].(T)
	if !ok {
		panic(fmt.Sprintf("there is no parameter %q of type %T", name, value))
	}
	return value
}

var validName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,31}$`)

// CheckName returns an error if a detector or a parameter cannot have this name.
func CheckName(name string) error {
	if !validName.MatchString(name) {
		return fmt.Errorf("name %q: want a lower-case letter, and up to 31 more letters, digits and hyphens", name)
	}
	return nil
}

// Validate returns an error for the first invalid field.
func (k Kind) Validate() error {
	if err := CheckName(k.Name); err != nil {
		return err
	}
	if k.New == nil {
		return fmt.Errorf("%s: New is not set", k.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(k.Parameters)) {
		if err := CheckName(name); err != nil {
			return fmt.Errorf("%s: parameter: %w", k.Name, err)
		}
		if _, err := k.Parse(name, fmt.Sprint(k.Parameters[name])); err != nil {
			return err
		}
	}
	return nil
}

// Parse reads a value for the named parameter.
func (k Kind) Parse(name, text string) (any, error) {
	const most = 1_000_000
	var want string
	switch k.Parameters[name].(type) {
	case int:
		if n, err := strconv.Atoi(text); err == nil && n >= 0 && n <= most {
			return n, nil
		}
		want = "a whole number from 0 to a million"
	case float64:
		if x, err := strconv.ParseFloat(text, 64); err == nil && x >= 0 && x <= most {
			return x, nil
		}
		want = "a number from 0 to a million"
	case time.Duration:
		if d, err := time.ParseDuration(text); err == nil && d >= 0 && d <= 24*time.Hour {
			return d, nil
		}
		want = "a duration from 0s to 24h"
	case nil:
		if len(k.Parameters) == 0 {
			return nil, fmt.Errorf("%s has no parameters", k.Name)
		}
		known := strings.Join(slices.Sorted(maps.Keys(k.Parameters)), ", ")
		return nil, fmt.Errorf("%s has no parameter %q, want one of %s", k.Name, name, known)
	default:
		want = "an int, a float64 or a time.Duration as its default"
	}
	return nil, fmt.Errorf("%s: %s=%s: want %s", k.Name, name, text, want)
}

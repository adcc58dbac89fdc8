package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// seconds formats a duration for people.
func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

func plural(n int, one string) string {
	if n == 1 {
		return "1 " + one
	}
	return strconv.Itoa(n) + " " + one + "s"
}

// listed returns the names of a few nodes, or the number of many.
func listed(nodes []string) string {
	if len(nodes) > 2 {
		return plural(len(nodes), "node")
	}
	return strings.Join(nodes, " ")
}

// few shortens a list to its first three parts and the number of the others.
func few(parts []string) []string {
	if len(parts) > 3 {
		return append(parts[:3:3], fmt.Sprintf("and %d more", len(parts)-3))
	}
	return parts
}

func orNone(names []string) string { return cmp.Or(strings.Join(names, " "), "none") }

func lastLine(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.TrimSpace(lines[len(lines)-1])
}

func without(names []string, drop func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(names), drop)
}

// prefixed puts a text in front of an error. It returns nil if err is nil.
func prefixed(text string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", text, err)
}

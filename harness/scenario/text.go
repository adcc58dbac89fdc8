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

// asRanges returns sorted processes as a script would name them, such as "node1 node3..node6".
func asRanges(nodes []string) string {
	var parts []string
	number := func(i int) (n int) {
		n, _ = strconv.Atoi(strings.TrimPrefix(nodes[i], "node")) // 0 for the monitor and the provider
		return n
	}
	for first := 0; first < len(nodes); {
		last := first
		for last+1 < len(nodes) && number(last) > 0 && number(last+1) == number(last)+1 {
			last++
		}
		if last-first < 2 {
			parts = append(parts, nodes[first:last+1]...)
		} else {
			parts = append(parts, nodes[first]+".."+nodes[last])
		}
		first = last + 1
	}
	return strings.Join(parts, " ")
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

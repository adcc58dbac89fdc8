package description

import (
	"slices"
	"strings"
)

// group has the points that share a value.
type group struct {
	value  string
	points []int // indices, in ascending order
}

// groups sorts the points by a value, in the order in which the values first appear. It skips empty values.
func (e Experiment) groups(of func(SettingCombination) string) (all []group) {
	places := map[string]int{}
	for i, p := range e.Points {
		value := of(p)
		if value == "" {
			continue
		}
		if _, ok := places[value]; !ok {
			places[value], all = len(all), append(all, group{value: value})
		}
		all[places[value]].points = append(all[places[value]].points, i)
	}
	return all
}

// axes returns the indices of the labels that differ between points, and of those that do not.
func (e Experiment) axes() (varied, fixed []int) {
	for i, first := range e.Points[0].Labels {
		if slices.ContainsFunc(e.Points, func(p SettingCombination) bool { return p.Labels[i] != first }) {
			varied = append(varied, i)
		} else {
			fixed = append(fixed, i)
		}
	}
	return varied, fixed
}

// on returns the point's labels on some axes.
func (p SettingCombination) on(axes []int) string {
	var labels []string
	for _, i := range axes {
		labels = append(labels, p.Labels[i])
	}
	return strings.Join(labels, ", ")
}

// name returns few labels that mean exactly the points of a group, such as "library or swim". It tries single axes
// first, then pairs, and names the remaining points by all their labels.
func (e Experiment) name(g group) string {
	varied, _ := e.axes()
	var tries [][]int
	for i, a := range varied {
		tries = slices.Insert(tries, i, []int{a})
		for _, b := range varied[:i] {
			tries = append(tries, []int{b, a})
		}
	}
	outside := func(point int) bool { _, found := slices.BinarySearch(g.points, point); return !found }
	named := map[int]bool{}
	var names []string
	for _, axes := range append(tries, varied) {
		for _, same := range e.groups(func(p SettingCombination) string { return p.on(axes) }) {
			adds := slices.ContainsFunc(same.points, func(point int) bool { return !named[point] })
			if !adds || slices.ContainsFunc(same.points, outside) {
				continue
			}
			names = append(names, same.value)
			for _, point := range same.points {
				named[point] = true
			}
		}
	}
	if slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, ", ") }) {
		return strings.Join(names, "; ")
	}
	for i := len(names) - 1; i > 0; i-- { // "condition rack or condition loss" needs its first word only once
		if first, _, _ := strings.Cut(names[i-1], " "); first == "condition" || first == "case" {
			names[i] = strings.TrimPrefix(names[i], first+" ")
		}
	}
	return strings.Join(names, " or ")
}

// groupedTexts collects texts under keys, and keeps the keys in the order in which they first appear.
type groupedTexts struct {
	keys  []string
	texts map[string][]string
}

// add adds a text to a key, unless the key has it already.
func (m *groupedTexts) add(key, text string) {
	if m.texts == nil {
		m.texts = map[string][]string{}
	}
	if m.texts[key] == nil {
		m.keys = append(m.keys, key)
	}
	if !slices.Contains(m.texts[key], text) {
		m.texts[key] = append(m.texts[key], text)
	}
}

func (m *groupedTexts) list(key string) string { return strings.Join(m.texts[key], ", ") }

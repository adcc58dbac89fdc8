package description

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/harness/internal/trial"
)

// grid returns an experiment with all combinations of some axes. The labels are a0, a1, b0 and so on.
func grid(sizes ...int) Experiment {
	e := Experiment{Points: []SettingCombination{{}}, FirstSeed: 1, Planned: 3}
	for axis, size := range sizes {
		var more []SettingCombination
		for _, p := range e.Points {
			for value := range size {
				more = append(more, SettingCombination{Labels: append(slices.Clone(p.Labels), fmt.Sprintf("%c%d", 'a'+axis, value))})
			}
		}
		e.Points = more
	}
	return e
}

// means reports whether a text such as "a0 or b1" or "a0, b1; a2" includes a point.
func means(text string, p SettingCombination) bool {
	return slices.ContainsFunc(regexp.MustCompile(`; | or `).Split(text, -1), func(name string) bool {
		lacks := func(label string) bool { return !slices.Contains(p.Labels, label) }
		return !slices.ContainsFunc(strings.Split(name, ", "), lacks)
	})
}

// TestAReaderFindsTheValuesOfEachPoint reads the description of random experiments back.
func TestAReaderFindsTheValuesOfEachPoint(t *testing.T) {
	speeds := regexp.MustCompile(`(?:Settings[^:]*|With ([^:]*)): [^.]*speed factor (\d)`)
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		e := grid(1+random.IntN(3), 1+random.IntN(3), 1+random.IntN(2))
		for i := range e.Points {
			e.Points[i].Settings = Settings{"nodes": "4", "speed": fmt.Sprint(1 + random.IntN(3))}
			e.Points[i].Runs = make(trial.Histories, random.IntN(3))
		}
		text := e.Text(nil)
		for _, p := range e.Points {
			speed := "1"
			for _, m := range speeds.FindAllStringSubmatch(text, -1) {
				if m[1] == "" || means(m[1], p) {
					speed = m[2]
				}
			}
			counts := regexp.MustCompile(`(?:comes from|,|or) (\d) runs?(?: \(([^)]*)\))?`).FindAllStringSubmatch(text, -1)
			i := slices.IndexFunc(counts, func(m []string) bool { return m[2] == "" || m[2] == "all others" || means(m[2], p) })
			if i < 0 || counts[i][1] != fmt.Sprint(len(p.Runs)) || speed != p.Settings["speed"] {
				t.Fatalf("seed %d: %s has %d runs and %v, but:\n%s", seed, p.Labels, len(p.Runs), p.Settings, text)
			}
		}
	}
}

func TestASettingIsNamedOnlyWhereItApplies(t *testing.T) {
	for _, s := range known {
		e := grid(3)
		e.Points[0].Settings, e.Points[1].Settings = Settings{s.name: "7"}, Settings{s.name: "7"}
		want := "With a0 or a1: " + Phrase(s.name, "7")
		if s.inline {
			want = Phrase(s.name, "7") + " (for a0 or a1)"
		}
		if text := e.Caption(nil); !strings.Contains(text, want) {
			t.Errorf("%q lacks %q", text, want)
		}
	}
}

func TestNamesAreShort(t *testing.T) {
	for want, points := range map[string][]int{"a1": {3, 4, 5}, "b0 or b2": {0, 2, 3, 5}, "a0, b0; a1, b2": {0, 5}} {
		if got := grid(2, 3).name(group{points: points}); got != want {
			t.Errorf("points %v: %q, want %q", points, got, want)
		}
	}
}

package soak

import (
	"fmt"
	"maps"
	"slices"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/support/terminal"
)

// Print prints the result of a soak for people.
func (out Outcome) Print(screen *terminal.Screen) {
	fmt.Fprintln(screen)
	out.printFaults(screen)
	fmt.Fprintln(screen)
	out.printLies(screen)
	fmt.Fprintln(screen)
	out.printGrowth(screen)
	fmt.Fprintf(screen, "\n%d verdicts of failure. Excused verdicts about running nodes:\n", out.Verdicts)
	for _, why := range slices.Sorted(maps.Keys(out.Excused)) {
		fmt.Fprintf(screen, "  %d: %s\n", out.Excused[why], why)
	}
	if len(out.Excused) == 0 {
		fmt.Fprintln(screen, "  none")
	}
	for _, why := range out.Reasons {
		fmt.Fprint(screen, screen.Fill("not good: "+why+"\n", 4))
	}
}

func (out Outcome) printFaults(screen *terminal.Screen) {
	t := tableOfNumbers(terminal.Column{Title: "FAULT"}, "EPISODES", "MISSED", "LONGEST", "OF ITS BOUND")
	for _, w := range weights {
		if f := out.Found[w.kind]; f != nil {
			longest, part := "", ""
			if f.longest > 0 {
				longest, part = fmt.Sprintf("%.1f s", f.longest.Seconds()), fmt.Sprintf("%.0f %%", 100*f.nearest)
			}
			t.Row(w.kind, f.episodes, f.missed, longest, part)
		}
	}
	screen.Table(t)
}

func (out Outcome) printLies(screen *terminal.Screen) {
	t := tableOfNumbers(terminal.Column{Title: "LIE", Wrap: 30}, "TOLD", "REFUSED", "NO ANSWER", "BELIEVED")
	for _, l := range out.Told {
		believed := "" // answers to other lies are no error
		if l.forged {
			believed = fmt.Sprint(l.believed)
		}
		t.Row(l.name, l.tries, l.refused, l.unanswered, believed)
	}
	screen.Table(t)
}

func (out Outcome) printGrowth(screen *terminal.Screen) {
	t := tableOfNumbers(terminal.Column{Title: "PROCESS"},
		"GOROUTINES", "OPEN FILES", "CONNECTIONS", "LIVE MEMORY", "PEAK")
	change := func(before, after int) string { return fmt.Sprintf("%d to %d", before, after) }
	for _, name := range slices.SortedFunc(maps.Keys(out.After), harness.CompareNames) {
		b, a := out.Before[name], out.After[name]
		memory := fmt.Sprintf("%.1f to %.1f MB", float64(b.Memory)/mb, float64(a.Memory)/mb)
		t.Row(name, change(b.Goroutines, a.Goroutines), change(b.Files, a.Files), change(b.Connections, a.Connections),
			memory, fmt.Sprintf("%d MB", a.Peak/mb))
	}
	if len(out.After) == 0 {
		return
	}
	screen.Table(t)
	bounds := "Bounds: %d goroutines, %d open files, %d connections and %d MB more; peak memory %d MB.\n"
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf(bounds,
		moreGoroutines(len(out.After)), moreConnections(len(out.After)), moreConnections(len(out.After)),
		moreMemory/mb, mostPeak/mb), 2))
}

// tableOfNumbers returns a table whose columns after the first are aligned to the right.
func tableOfNumbers(first terminal.Column, titles ...string) terminal.Table {
	columns := []terminal.Column{first}
	for _, title := range titles {
		columns = append(columns, terminal.Column{Title: title, Right: true})
	}
	return terminal.Table{Columns: columns}
}

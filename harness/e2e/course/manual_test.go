package course

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"text/template"

	"gossiprpc/docs/tutorial"
	"gossiprpc/internal/testfile"
)

// checkManual checks that TUTORIAL.md is what the lessons say. With -rewrite it writes the file.
func checkManual(t *testing.T, lessons []tutorial.Lesson) {
	const file = "../../../docs/TUTORIAL.md"
	page, err := template.New("manual.tmpl").Funcs(template.FuncMap{
		"number": func(i int) int { return i + 1 }, "seeds": func() int { return seeds }, "span": span,
		"source": source,
	}).ParseFiles("testdata/manual.tmpl")
	must(t, err)
	var want strings.Builder
	must(t, page.Execute(&want, lessons))
	if *rewrite {
		must(t, os.WriteFile(file, []byte(want.String()), 0o644))
	}
	got := testfile.Text(t, file)
	if got != want.String() {
		t.Errorf("%s differs from the lessons; %s", file, outdated)
	}
}

// span formats the range of some values.
func span(values []float64) string {
	if len(values) == 0 {
		return "unknown"
	}
	least, most := slices.Min(values), slices.Max(values)
	if least == most {
		return fmt.Sprint(least)
	}
	return fmt.Sprintf("%g to %g", least, most)
}

package figures

import (
	"cmp"
	"encoding/csv"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	diff "github.com/google/go-cmp/cmp"

	"gossiprpc/internal/testfile"
)

var rewrite = flag.Bool("rewrite", false, "write the pages' tables from the CSV files")

// table describes a published table. A row and a column together select each cell from a CSV file.
type table struct {
	corner        string // the first title; {runs} stands for the number of runs
	file          string // without .csv
	rows, columns []side
}

// side is a row or a column of a table.
type side struct {
	title    string
	file     string  // replaces the table's file; optional
	where    filter  // selects lines of the file; a cell shows the largest value of its lines
	column   string  // of the file
	unit     float64 // divides the value; optional
	interval bool    // the 95 % interval follows the value
	gaps     bool    // a cell stays empty if the file lacks one of its lines
}

func (s side) as(title string) side  { s.title = title; return s }
func (s side) from(file string) side { s.file = file; return s }
func (s side) withInterval() side    { s.interval = true; return s }
func (s side) withGaps() side        { s.gaps = true; return s }

// filter has the wanted values of some columns.
type filter map[string][]string

// line is a line of a CSV file, by the names of the columns.
type line map[string]string

func (l line) matches(f filter) bool {
	for column, values := range f {
		if !slices.Contains(values, l[column]) {
			return false
		}
	}
	return true
}

// measurements has the lines of each CSV file.
type measurements map[string][]line

func readMeasurements(folder fs.FS) (measurements, error) {
	files, err := fs.Glob(folder, "*.csv")
	if err != nil {
		return nil, err
	}
	all := measurements{}
	for _, file := range files {
		text, err := fs.ReadFile(folder, file)
		if err != nil {
			return nil, err
		}
		records, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
		if err != nil || len(records) < 2 {
			return nil, fmt.Errorf("%s: %w", file, cmp.Or(err, errors.New("no lines")))
		}
		name := strings.TrimSuffix(file, ".csv")
		for _, record := range records[1:] {
			l := line{}
			for i, column := range records[0] {
				l[column] = record[i]
			}
			all[name] = append(all[name], l)
		}
	}
	return all, nil
}

// cell is a filled cell of a table.
type cell struct {
	text   string
	source string // file, column and filters
	runs   []int
}

func (m measurements) cell(file string, row, col side) (cell, error) {
	file, column := cmp.Or(row.file, col.file, file), cmp.Or(row.column, col.column)
	where := filter{}
	maps.Copy(where, row.where)
	maps.Copy(where, col.where)
	c := cell{source: fmt.Sprint(file, ".csv ", column, " ", where)}
	lines := slices.DeleteFunc(slices.Clone(m[file]), func(l line) bool { return !l.matches(where) })
	want := max(1, len(where["condition"]))
	if len(lines) < want && (row.gaps || col.gaps) {
		return c, nil
	}
	if len(lines) != want {
		return c, fmt.Errorf("%s: %d lines, want %d", c.source, len(lines), want)
	}
	most, measure := -1.0, strings.TrimSuffix(column, "_mean")
	for _, l := range lines {
		if l["partial"] == "true" {
			return c, fmt.Errorf("%s: the measurement was interrupted", c.source)
		}
		if runs, err := strconv.Atoi(l["runs"]); err == nil {
			c.runs = append(c.runs, runs)
		}
		if l[column] == "" && l[measure+"_above"] != "" { // a run has ended before its verdict
			c.text = "miss"
			return c, nil
		}
		value, err := strconv.ParseFloat(l[column], 64)
		if err != nil {
			return c, fmt.Errorf("%s: %w", c.source, err)
		}
		if value <= most {
			continue
		}
		most, c.text = value, format(value/cmp.Or(row.unit, col.unit, 1), column)
		if row.interval || col.interval {
			half, err := strconv.ParseFloat(l[measure+"_ci95"], 64)
			if err != nil {
				return c, fmt.Errorf("%s: interval: %w", c.source, err)
			}
			c.text += fmt.Sprintf(" ± %.1f", half)
		}
	}
	return c, nil
}

// format returns a value with the digits that a reader needs. Only zero becomes "0".
func format(v float64, column string) string {
	switch {
	case v >= 999.5:
		whole := int(v + 0.5)
		return fmt.Sprintf("%d,%03d", whole/1000, whole%1000)
	case v >= 99.95 || v >= 10 && column == sent:
		return strconv.FormatFloat(v, 'f', 0, 64)
	case v >= 1:
		return strconv.FormatFloat(v, 'f', 1, 64)
	}
	return strconv.FormatFloat(v, 'g', 2, 64)
}

// fill returns a table as Markdown, and the sources of its cells.
func (m measurements) fill(t table) (text string, sources []string, err error) {
	text = "| " + t.corner
	for _, col := range t.columns {
		text += " | " + col.title
	}
	text += " |\n" + strings.Repeat("|---", 1+len(t.columns)) + "|\n"
	var runs []int
	for _, row := range t.rows {
		text += "| " + row.title + " |"
		for _, col := range t.columns {
			c, err := m.cell(t.file, row, col)
			if err != nil {
				return "", nil, err
			}
			text += strings.TrimRight(" "+c.text, " ") + " |"
			sources, runs = append(sources, c.source), append(runs, c.runs...)
		}
		text += "\n"
	}
	if len(runs) > 0 {
		count := strconv.Itoa(slices.Min(runs))
		if slices.Max(runs) > slices.Min(runs) {
			count += " to " + strconv.Itoa(slices.Max(runs))
		}
		text = strings.Replace(text, "{runs}", count, 1)
	}
	return text, sources, nil
}

func published(t *testing.T) measurements {
	t.Helper()
	m, err := readMeasurements(os.DirFS("."))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

var marked = regexp.MustCompile(`(?m)^<!--table:(\S+)-->\n(?:\|.*\n)*`)

// TestPages checks that each table stands in one page, with the values of its files. With -rewrite it writes them.
func TestPages(t *testing.T) {
	m, places := published(t), map[string]int{}
	top, errTop := filepath.Glob("../../*.md")
	docs, errDocs := filepath.Glob("../*.md")
	if err := errors.Join(errTop, errDocs); err != nil {
		t.Fatal(err)
	}
	for _, page := range append(top, docs...) {
		text := testfile.Text(t, page)
		want := marked.ReplaceAllStringFunc(text, func(old string) string {
			name := marked.FindStringSubmatch(old)[1]
			if _, ok := tables[name]; !ok {
				t.Fatalf("%s marks the table %s, which tables_test.go does not have", page, name)
			}
			places[name]++
			filled, _, err := m.fill(tables[name])
			if err != nil {
				t.Fatalf("table %s: %v", name, err)
			}
			return "<!--table:" + name + "-->\n" + filled
		})
		switch {
		case strings.Contains(marked.ReplaceAllString(want, ""), "±") && filepath.Base(page) != "TUTORIAL.md":
			t.Errorf("%s has a measured value (±) outside the marked tables", page)
		case want == text:
		case !*rewrite:
			t.Errorf("%s differs from the CSV files; run go test ./docs/figures -rewrite (-page +files):\n%s",
				page, diff.Diff(text, want))
		default:
			testfile.Write(t, page, want)
		}
	}
	for name := range tables {
		if places[name] != 1 {
			t.Errorf("the table %s stands %d times, want once", name, places[name])
		}
	}
}

// TestEachFigureOnce checks that no value stands in two tables, except that a headline table quotes another.
func TestEachFigureOnce(t *testing.T) {
	m, shown := published(t), map[string][]string{}
	var quoted []string
	for name, table := range tables {
		_, sources, err := m.fill(table)
		if err != nil {
			t.Fatalf("table %s: %v", name, err)
		}
		if strings.HasPrefix(name, headline) {
			quoted = append(quoted, sources...)
			continue
		}
		for _, source := range sources {
			shown[source] = append(shown[source], name)
		}
	}
	for _, source := range quoted {
		if shown[source] == nil {
			t.Errorf("%s stands only in a headline table, want it in a table with its method too", source)
		}
	}
	for source, names := range shown {
		if len(names) > 1 {
			t.Errorf("%s stands in the tables %v", source, names)
		}
	}
}

// TestFiles checks that each CSV file has a command and a table.
func TestFiles(t *testing.T) {
	script := testfile.Text(t, "measure.sh")
	var used []string
	for _, table := range tables {
		for _, s := range slices.Concat(table.rows, table.columns) {
			used = append(used, cmp.Or(s.file, table.file))
		}
	}
	for name := range published(t) {
		if !strings.Contains(script, "\n\t"+name+")\n") {
			t.Errorf("measure.sh has no command for %s.csv", name)
		}
		if !slices.Contains(used, name) {
			t.Errorf("no table shows %s.csv", name)
		}
	}
}

func TestTablesAreFilledFromMeasurements(t *testing.T) {
	m, err := readMeasurements(fstest.MapFS{"a.csv": {Data: []byte(
		"contestant,condition,runs,verdict_s_mean,verdict_s_ci95,verdict_s_above,partial\n" +
			"x,crash,3,4.44,0.26,,false\nx,loss,3,1234.5,1,,false\n" +
			"y,crash,5,0.004,0,,false\ny,loss,5,,,20,false\n" +
			"cut,crash,1,2,,,true\nempty,crash,3,,,,false\n")}})
	if err != nil {
		t.Fatal(err)
	}
	columns := []side{under("crash", verdict, "crash").withInterval(), under("worst", verdict, "crash", "loss")}
	rows := append(contestants("x", "y"), contestant("z").withGaps())
	got, _, err := m.fill(table{"{runs} runs", "a", rows, columns})
	want := "| 3 to 5 runs | crash | worst |\n|---|---|---|\n" +
		"| `x` | 4.4 ± 0.3 | 1,235 |\n| `y` | 0.004 ± 0.0 | miss |\n| `z` | | |\n"
	if got != want || err != nil {
		t.Errorf("got\n%s%v\nwant\n%s", got, err, want)
	}
	for name, want := range map[string]string{"z": "0 lines", "cut": "interrupted", "empty": "invalid syntax"} {
		_, _, err := m.fill(table{"", "a", contestants(name), columns[:1]})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want an error with %q", name, err, want)
		}
	}
}

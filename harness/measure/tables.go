package measure

import (
	"bytes"
	"encoding/csv"
	"errors"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/history"
	"gossiprpc/harness/tasks/terminal"
)

// Number formats v for a CSV file: with six digits, and NaN and infinity as an empty text.
func Number(v float64) string {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return ""
	}
	return strconv.FormatFloat(v, 'g', 6, 64)
}

// WriteTable writes a CSV file. It puts an apostrophe before cells that a spreadsheet would take for formulas.
func WriteTable(path string, head []string, rows [][]string) error {
	lines := append([][]string{head}, rows...)
	for _, line := range lines {
		for i, cell := range line {
			if _, err := strconv.ParseFloat(cell, 64); err != nil && strings.IndexAny(cell, "=+-@") == 0 {
				line[i] = "'" + cell
			}
		}
	}
	var text bytes.Buffer
	if err := csv.NewWriter(&text).WriteAll(lines); err != nil {
		return err
	}
	return os.WriteFile(path, text.Bytes(), 0o644)
}

// Columns returns a column of a table for each measure.
func Columns(measures []history.Measure) (columns []terminal.Column) {
	for _, m := range measures {
		columns = append(columns, terminal.Column{Title: m.Title, Right: true, Wrap: 14, Spare: m.Spare})
	}
	return columns
}

// Means returns the cells of these columns.
func (all Histories) Means(measures []history.Measure) (cells []any) {
	for _, m := range measures {
		cells = append(cells, all.Mean(m.Of))
	}
	return cells
}

// Point has the runs with one combination of settings.
type Point struct {
	Settings  []string // cells that tell the point from the others
	FirstSeed uint64
	Histories
}

// WritePoints writes two CSV files: BASE.csv has the means of each point, and BASE-runs.csv has each run. head
// names the settings.
func WritePoints(base string, head []string, measures []history.Measure, points []Point) error {
	meanHead, runHead := slices.Concat(head, []string{"runs", "found"}), slices.Concat(head, []string{"seed"})
	for _, m := range measures {
		meanHead, runHead = append(meanHead, m.Name+"_mean", m.Name+"_ci95"), append(runHead, m.Name)
	}
	var means, runs [][]string
	for _, p := range points {
		found := p.Mean(history.Verdict).Runs
		row := append(slices.Clone(p.Settings), strconv.Itoa(len(p.Histories)), strconv.Itoa(found))
		for _, m := range measures {
			e := p.Mean(m.Of)
			row = append(row, Number(e.Mean), Number(e.Half))
		}
		means = append(means, row)
		for i, h := range p.Histories {
			row := append(slices.Clone(p.Settings), strconv.FormatUint(p.FirstSeed+uint64(i), 10))
			for _, m := range measures {
				row = append(row, Number(m.Of(h)))
			}
			runs = append(runs, row)
		}
	}
	return errors.Join(WriteTable(base+".csv", meanHead, means), WriteTable(base+"-runs.csv", runHead, runs))
}

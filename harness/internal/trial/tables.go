package trial

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"

	"gossiprpc/harness/history"
	"gossiprpc/harness/internal/support/terminal"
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
	Partial bool // the work ended before all planned runs were done
}

// Extra is a further column of the files of [WritePoints]. A file lacks it if its function is nil.
type Extra struct {
	Name    string
	OfPoint func(point int) string
	OfRun   func(point, run int) string
}

// WritePoints writes two CSV files: BASE.csv has the means of each point, and BASE-runs.csv has each run. head
// names the settings. If runs have ended before a time was known, NAME_above has its lower bound.
func WritePoints(base string, head []string, measures []history.Measure, points []Point, extras ...Extra) error {
	var columns, bounds []Extra
	ofPoint := func(name string, cell func(Point) string) Extra {
		return Extra{Name: name, OfPoint: func(p int) string { return cell(points[p]) }}
	}
	ofBoth := func(name string, cell func(Point) string) Extra {
		both := ofPoint(name, cell)
		both.OfRun = func(p, _ int) string { return both.OfPoint(p) }
		return both
	}
	ofRuns := func(name string, cell func(Histories) string) Extra {
		both := ofPoint(name, func(p Point) string { return cell(p.Histories) })
		both.OfRun = func(p, run int) string { return cell(points[p].Histories[run : run+1]) }
		return both
	}
	for i, name := range head {
		columns = append(columns, ofBoth(name, func(p Point) string { return p.Settings[i] }))
	}
	columns = append(columns,
		ofPoint("runs", func(p Point) string { return strconv.Itoa(len(p.Histories)) }),
		ofPoint("found", func(p Point) string { return strconv.Itoa(p.Mean(history.Verdict).Runs) }),
		Extra{Name: "seed", OfRun: func(p, run int) string { return fmt.Sprint(points[p].FirstSeed + uint64(run)) }})
	for _, m := range measures {
		columns = append(columns,
			ofPoint(m.Name+"_mean", func(p Point) string { return Number(p.Mean(m.Of).Mean) }),
			ofPoint(m.Name+"_ci95", func(p Point) string { return Number(p.Mean(m.Of).Half) }),
			Extra{Name: m.Name, OfRun: func(p, run int) string { return Number(m.Of(points[p].Histories[run])) }})
		if strings.HasSuffix(m.Title, ", s") {
			above := func(h Histories) string { return Number(h.Mean(m.Of).Above) }
			bounds = append(bounds, ofRuns(m.Name+"_above", above))
		}
	}
	cut := strconv.FormatBool(slices.ContainsFunc(points, func(p Point) bool { return p.Partial }))
	columns = slices.Concat(columns, bounds, []Extra{ofBoth("partial", func(Point) string { return cut })}, extras)
	columns = append(columns,
		ofRuns("mistake_duration_s", func(h Histories) string { d, _ := h.Mistakes(); return Number(d) }),
		ofRuns("mistake_recurrence_s", func(h Histories) string { _, r := h.Mistakes(); return Number(r) }))
	return writeColumns(base, withUniqueNames(columns, len(head)), points)
}

// withUniqueNames renames a setting to vary_NAME if another column has its name. The first columns are the settings.
// A file that lacks the other column also has the setting under its own name.
func withUniqueNames(columns []Extra, settings int) []Extra {
	for i := range settings {
		own := columns[i]
		k := slices.IndexFunc(columns[settings:], func(e Extra) bool { return e.Name == own.Name })
		if k < 0 {
			continue
		}
		if columns[settings+k].OfPoint != nil {
			own.OfPoint = nil
		}
		if columns[settings+k].OfRun != nil {
			own.OfRun = nil
		}
		columns[i].Name = "vary_" + own.Name
		columns = append(columns, own)
	}
	return columns
}

func writeColumns(base string, columns []Extra, points []Point) error {
	var meanHead, runHead []string
	means := make([][]string, len(points))
	runs := make([][][]string, len(points))
	for p := range points {
		runs[p] = make([][]string, len(points[p].Histories))
	}
	for _, c := range columns {
		if c.OfPoint != nil {
			meanHead = append(meanHead, c.Name)
			for p := range points {
				means[p] = append(means[p], c.OfPoint(p))
			}
		}
		if c.OfRun != nil {
			runHead = append(runHead, c.Name)
			for p := range points {
				for run := range runs[p] {
					runs[p][run] = append(runs[p][run], c.OfRun(p, run))
				}
			}
		}
	}
	return errors.Join(WriteTable(base+".csv", meanHead, means),
		WriteTable(base+"-runs.csv", runHead, slices.Concat(runs...)))
}

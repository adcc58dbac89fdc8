package grade

import (
	"bytes"
	_ "embed"
	"encoding/csv"
	"errors"
	"fmt"
	"html/template"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"unicode"

	"gossiprpc/harness/internal/grading/check"
	"gossiprpc/harness/internal/support/terminal"
)

// Names of the tables in the folder of the results.
const (
	CSVFile  = "grades.csv"
	HTMLFile = "grades.html"
)

//go:embed page.html
var pageText string

var page = template.Must(template.New("page").Parse(pageText))

// write writes both tables.
func write(folder string, results []Result) error {
	var web, sheet bytes.Buffer
	if err := errors.Join(page.Execute(&web, results), writeCSV(&sheet, results)); err != nil {
		return err
	}
	return errors.Join(
		os.WriteFile(filepath.Join(folder, HTMLFile), web.Bytes(), 0o644),
		os.WriteFile(filepath.Join(folder, CSVFile), sheet.Bytes(), 0o644),
	)
}

func writeCSV(out *bytes.Buffer, results []Result) error {
	out.WriteString("\ufeff") // without this mark Excel does not read UTF-8
	w := csv.NewWriter(out)
	rows := [][]string{{
		"submission", "steps passed", "steps", "seconds", "stopped at", "expected", "came", "likely mistake", "logs",
	}}
	for _, r := range results {
		e := &check.Explanation{Came: r.Problem}
		if s := r.Failed(); s != nil && s.Explanation != nil {
			e = s.Explanation
		}
		row := []string{
			r.Name, strconv.Itoa(r.Reached()), strconv.Itoa(r.Of), fmt.Sprintf("%.0f", r.Took.Seconds()),
			r.StoppedAt(), e.Expected, e.Came, e.Hint, filepath.Base(r.Logs),
		}
		for i := range row {
			row[i] = noFormula(row[i])
		}
		rows = append(rows, row)
	}
	return w.WriteAll(rows)
}

// noFormula makes a spreadsheet take a text for text. Spreadsheets calculate what begins with such a letter.
func noFormula(text string) string {
	first := strings.TrimLeftFunc(text, unicode.IsSpace)
	if first != "" && strings.ContainsRune("=+-@＝＋－＠", []rune(first)[0]) {
		return "'" + text
	}
	return text
}

// Table returns the results for the terminal.
func Table(results []Result) terminal.Table {
	t := terminal.Table{Columns: []terminal.Column{
		{Title: "submission"}, {Title: "steps", Right: true}, {Title: "stopped at", Wrap: 20}, {Title: "why", Wrap: 30},
	}}
	for _, r := range results {
		t.Row(plain(r.Name), fmt.Sprintf("%d of %d", r.Reached(), r.Of), plain(r.StoppedAt()), plain(r.Why()))
	}
	return t
}

// StoppedAt returns the title of the step that the submission has not passed, or "".
func (r Result) StoppedAt() string {
	if s := r.Failed(); s != nil {
		return s.Title
	}
	return ""
}

// Why says in one text why the submission has not passed all steps, or "".
func (r Result) Why() string {
	s := r.Failed()
	if s == nil || s.Explanation == nil {
		return r.Problem
	}
	return strings.TrimSpace(s.Explanation.Came + ". " + s.Explanation.Hint)
}

// plain makes one line of a text, without characters that control a terminal.
func plain(text string) string {
	return strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.IsPrint(r) {
			return r
		}
		return -1
	}, text)), " ")
}

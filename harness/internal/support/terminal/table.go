package terminal

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/text"
)

// Column is a column of a [Table]. Titles may be broken at spaces.
type Column struct {
	Title string
	Group string // a title above this column and its neighbours of the same group; optional
	Right bool   // cells are aligned to the right
	Wrap  int    // cells may be broken at spaces, down to this width; 0: never
	Same  bool   // if all cells are equal and the table is too wide, print them once above it
	Spare int    // columns with larger numbers are left out first if the table is too wide; 0: never
}

// fullTitle returns the title with its group.
func (c Column) fullTitle() string { return strings.Join(strings.Fields(c.Group+" "+c.Title), " ") }

// Titled returns plain columns with these titles.
func Titled(titles ...string) (columns []Column) {
	for _, title := range titles {
		columns = append(columns, Column{Title: title})
	}
	return columns
}

// Table is a table that fits any window. If the window is too narrow even for the columns
// that cannot be left out, each cell gets a line of its own.
type Table struct {
	Columns []Column
	// Colour returns the colour of a cell. Optional.
	Colour func(column int, cell string) Colour
	// More says where to find the columns that were left out.
	More string
	rows [][]string
}

// BadIf returns a [Table.Colour] that marks the cells with a word as bad.
func BadIf(word string) func(int, string) Colour {
	return func(_ int, cell string) Colour {
		if strings.Contains(cell, word) {
			return Bad
		}
		return Plain
	}
}

// Row adds a row. Missing cells are empty.
func (t *Table) Row(cells ...any) {
	row := make([]string, len(t.Columns))
	for i, c := range cells {
		row[i] = fmt.Sprint(c)
	}
	t.rows = append(t.rows, row)
}

// Table prints a table that fits the window.
func (s *Screen) Table(t Table) {
	fmt.Fprint(s, t.render(s.size(), s.colours))
}

// LeftOut returns the titles of the columns that [Screen.Table] leaves out.
func (s *Screen) LeftOut(t Table) []string {
	_, left := t.fit(s.size())
	return left
}

// gap separates two columns.
const gap = "  "

// column is a Column with its place in the rows, and its widths.
type column struct {
	Column
	place int
	least int // with all cells broken as far as possible
	width int // with none broken, until the table is narrowed
}

// render formats the table for a window. If its width is 0, it is not limited.
func (t Table) render(window int, colours bool) string {
	if !colours {
		t.Colour = nil
	}
	fitted, _ := t.fit(window)
	return fitted
}

// fit returns the text of the table for a window, and the titles of the columns that it leaves out.
func (t Table) fit(window int) (_ string, left []string) {
	var all []column
	for place := range t.Columns {
		all = append(all, t.measure(place))
	}
	if _, width := total(all); window == 0 || width <= window {
		return t.lines(all), nil
	}
	var before, after string
	rest, same := t.common(all)
	if len(same) > 0 {
		before = fill(strings.Join(same, "; ")+"\n", window, 0)
	}
	shown := slices.Clone(rest)
	for !narrow(shown, window) {
		spare := slices.MaxFunc(shown, func(a, b column) int { return a.Spare - b.Spare })
		if spare.Spare == 0 {
			return before + t.records(rest, window), nil
		}
		left = append(left, strings.ReplaceAll(spare.Title, "\n", " "))
		shown = slices.DeleteFunc(shown, func(c column) bool { return c == spare })
	}
	if len(left) > 0 {
		after = fill(fmt.Sprintf("Left out: %s%s\n", strings.Join(left, ", "), t.More), window, 0)
	}
	return before + t.lines(shown) + after, left
}

// common removes the columns in which all rows are equal, and returns their titles and
// values.
func (t Table) common(all []column) (rest []column, same []string) {
	for _, c := range all {
		agree := c.Same && len(t.rows) > 0 &&
			!slices.ContainsFunc(t.rows, func(row []string) bool { return row[c.place] != t.rows[0][c.place] })
		switch {
		case !agree:
			rest = append(rest, c)
		case t.rows[0][c.place] != "":
			same = append(same, c.Title+": "+t.rows[0][c.place])
		}
	}
	return rest, same
}

// measure returns the column at a place.
func (t Table) measure(place int) column {
	c := column{Column: t.Columns[place], place: place}
	c.least, c.width = longestWord(c.Title), text.LongestLineLen(c.Title)
	for _, row := range t.rows {
		wide := text.LongestLineLen(row[place])
		c.width = max(c.width, wide)
		if c.Wrap > 0 {
			wide = min(wide, max(c.Wrap, longestWord(row[place])))
		}
		c.least = max(c.least, wide)
	}
	inGroup := func(i int) bool { return i >= 0 && i < len(t.Columns) && t.Columns[i].Group == c.Group }
	if !inGroup(place-1) && !inGroup(place+1) {
		c.least, c.width = max(c.least, longestWord(c.Group)), max(c.width, len(c.Group))
	}
	return c
}

func longestWord(s string) int { return text.LongestLineLen(strings.Join(strings.Fields(s), "\n")) }

// total returns the widths of some columns side by side.
func total(shown []column) (least, width int) {
	for _, c := range shown {
		least += c.least + len(gap)
		width += c.width + len(gap)
	}
	return least - len(gap), width - len(gap)
}

// narrow narrows the widest columns until they fit the window. If they cannot, it changes nothing and returns false.
func narrow(shown []column, window int) bool {
	least, width := total(shown)
	if least > window {
		return false
	}
	for ; width > window; width-- {
		var widest *column
		for i, c := range shown {
			if c.width > c.least && (widest == nil || c.width > widest.width) {
				widest = &shown[i]
			}
		}
		widest.width--
	}
	return true
}

func (t Table) lines(shown []column) string {
	var b strings.Builder
	if slices.ContainsFunc(shown, func(c column) bool { return c.Group != "" }) {
		b.WriteString(titles(groups(shown)))
	}
	b.WriteString(titles(shown))
	b.WriteString(Table{}.line(shown, func(c column) string { return strings.Repeat("-", c.width) }))
	for _, row := range t.rows {
		b.WriteString(t.line(shown, func(c column) string { return row[c.place] }))
	}
	return b.String()
}

// groups returns a column for each group, as wide as its members together.
func groups(shown []column) (all []column) {
	for i, c := range shown {
		if i > 0 && c.Group == shown[i-1].Group {
			all[len(all)-1].width += len(gap) + c.width
		} else {
			all = append(all, column{Title: c.Group, width: c.width})
		}
	}
	return all
}

func titles(shown []column) string {
	return Table{}.line(shown, func(c column) string { return c.Title })
}

// line formats a row. It takes several lines if cells are broken.
func (t Table) line(shown []column, cell func(column) string) string {
	broken := make([][]string, len(shown))
	height := 0
	for i, c := range shown {
		broken[i] = strings.Split(fill(cell(c), c.width, 0), "\n")
		height = max(height, len(broken[i]))
	}
	var b strings.Builder
	for k := range height {
		parts := make([]string, len(shown))
		for i, c := range shown {
			part := ""
			if k < len(broken[i]) {
				part = broken[i][k]
			}
			align := text.AlignLeft
			if c.Right {
				align = text.AlignRight
			}
			part = align.Apply(part, c.width)
			if i == len(shown)-1 {
				part = strings.TrimRight(part, " ")
			}
			parts[i] = t.paint(c, cell(c), part)
		}
		b.WriteString(strings.TrimRight(strings.Join(parts, gap), " ") + "\n")
	}
	return b.String()
}

// paint gives a part of a cell the colour of the cell.
func (t Table) paint(c column, cell, part string) string {
	if t.Colour == nil {
		return part
	}
	return paint(true, t.Colour(c.place, cell), part)
}

// records formats the table with a line for each cell.
func (t Table) records(shown []column, window int) string {
	var b strings.Builder
	wide := 0
	for _, c := range shown {
		wide = max(wide, text.StringWidthWithoutEscSequences(c.fullTitle()))
	}
	for i, row := range t.rows {
		if i > 0 {
			b.WriteString("\n")
		}
		for _, c := range shown {
			if cell := row[c.place]; cell != "" {
				title := text.AlignLeft.Apply(c.fullTitle(), wide) + gap
				b.WriteString(fill(title+t.paint(c, cell, cell)+"\n", window, wide+len(gap)))
			}
		}
	}
	return b.String()
}

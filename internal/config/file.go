package config

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"gossiprpc/internal/plaintext"
	"gossiprpc/internal/regular"
)

// Kind is the kind of value that a config file's field must have.
type Kind uint8

// The kinds of field.
const (
	String Kind = iota
	Whole       // a JSON number without a fraction
	Number
	Bool
	Duration // a JSON string as Go writes durations, "1.5s"
)

func (k Kind) String() string {
	return [...]string{"a text", "a whole number", "a number", "true or false", `a duration text such as "3s"`}[k]
}

// Field is one setting that a config file may hold. Its key in the file is
// Name with '_' for '-'.
type Field struct {
	Name string
	Kind Kind
}

// maxFile is far above the size of any config file. It protects against a wrong path.
const maxFile = 1 << 20

const wantObject = `want a JSON object such as {"port": 5000}`

// Load reads a JSON object of settings, and returns their values as texts by field name. Every
// error names the file, and the line or the field if possible. It is an error if a field is
// unknown, occurs twice, or has a value of the wrong kind.
func Load(path string, fields []Field) (map[string]string, error) {
	text, err := regular.Read(path, maxFile)
	if err != nil {
		return nil, fmt.Errorf("config file: %w", err)
	}
	if len(bytes.TrimSpace(plaintext.Decode(text))) == 0 {
		return nil, fmt.Errorf("config file %s is empty, %s", path, wantObject)
	}
	values, err := decode(text, fields)
	if err != nil {
		return nil, fmt.Errorf("config file %s: %w", path, err)
	}
	return values, nil
}

// decode returns the values of a JSON object.
func decode(text []byte, fields []Field) (map[string]string, error) {
	text = plaintext.Decode(text)
	if err := checkSyntax(text); err != nil {
		return nil, err
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	start, err := d.Token()
	if err != nil {
		return nil, err
	}
	if start != json.Delim('{') {
		return nil, fmt.Errorf("holds %s, %s", describe(start), wantObject)
	}
	values := map[string]string{}
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return nil, err
		}
		name, _ := key.(string)
		var value any
		if err := d.Decode(&value); err != nil {
			return nil, err
		}
		i := slices.IndexFunc(fields, func(f Field) bool { return fieldName(f.Name) == name })
		if i < 0 {
			return nil, unknownField(name, fields)
		}
		f := fields[i]
		if _, twice := values[f.Name]; twice {
			return nil, fmt.Errorf("field %q is there twice", name)
		}
		if values[f.Name], err = textOf(value, f.Kind); err != nil {
			return nil, fmt.Errorf("field %q: %w", name, err)
		}
	}
	return values, nil
}

func textOf(value any, kind Kind) (string, error) {
	wrong := fmt.Errorf("%s, want %s", describe(value), kind)
	switch v := value.(type) {
	case string:
		switch kind {
		case String:
			if strings.ContainsFunc(v, unicode.IsControl) {
				return "", fmt.Errorf(`%s holds a control character, write \\ for each backslash of a path`, describe(value))
			}
			return v, nil
		case Whole, Number:
			if _, err := strconv.ParseFloat(v, 64); err == nil {
				return "", fmt.Errorf("the text %q, want a number: write %s without the quotes", v, v)
			}
		case Duration:
			if _, err := time.ParseDuration(v); err == nil {
				return v, nil
			}
		}
	case bool:
		if kind == Bool {
			return strconv.FormatBool(v), nil
		}
	case json.Number:
		switch kind {
		case Number:
			return v.String(), nil
		case Whole:
			return whole(v)
		}
	}
	return "", wrong
}

// whole accepts 5000, 5e3 and 5000.0, because JSON has only one kind of number.
func whole(n json.Number) (string, error) {
	if i, err := n.Int64(); err == nil {
		return strconv.FormatInt(i, 10), nil
	}
	f, err := n.Float64()
	if err != nil || math.Abs(f) > 1<<53 {
		return "", fmt.Errorf("the number %s is out of range", n)
	}
	if f != math.Trunc(f) {
		return "", fmt.Errorf("the number %s, want a whole number", n)
	}
	return strconv.FormatInt(int64(f), 10), nil
}

func describe(value any) string {
	switch v := value.(type) {
	case nil:
		return "null"
	case string:
		return fmt.Sprintf("the text %q", v)
	case json.Number:
		return "the number " + v.String()
	case bool:
		return strconv.FormatBool(v)
	case json.Delim:
		if v == '[' {
			return "an array"
		}
	case []any:
		return "an array"
	}
	return "an object"
}

func kindOf(t reflect.Type) Kind {
	if t == reflect.TypeFor[time.Duration]() {
		return Duration
	}
	switch t.Kind() {
	case reflect.Bool:
		return Bool
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return Whole
	case reflect.Float32, reflect.Float64:
		return Number
	}
	return String
}

func unknownField(name string, fields []Field) error {
	names := make([]string, 0, len(fields))
	for _, f := range fields {
		names = append(names, fieldName(f.Name))
	}
	slices.Sort(names)
	if near := Nearest(name, names); near != "" {
		return fmt.Errorf("unknown field %q, did you mean %q?", name, near)
	}
	return fmt.Errorf("unknown field %q, known are %s", name, strings.Join(names, ", "))
}

// Nearest returns the word with the fewest edits from name, or "" if all differ by more than two
// edits and more than a third of name's length.
func Nearest(name string, words []string) string {
	best, found := max(2, utf8.RuneCountInString(name)/3)+1, ""
	plain := strings.ReplaceAll(strings.ToLower(name), "-", "_")
	for _, w := range words {
		if d := Edits(plain, w); d < best && d < len(w) {
			best, found = d, w
		}
	}
	return found
}

// Edits returns how many letters must be removed, added, changed, or swapped with their neighbours to turn a into b.
func Edits(a, b string) int {
	var before, last []int // the two rows above
	for i := range len(a) + 1 {
		row := make([]int, len(b)+1)
		for j := range row {
			switch {
			case i == 0 || j == 0:
				row[j] = i + j
			case a[i-1] == b[j-1]:
				row[j] = last[j-1]
			case i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1]:
				row[j] = 1 + min(last[j], row[j-1], last[j-1], before[j-2])
			default:
				row[j] = 1 + min(last[j], row[j-1], last[j-1])
			}
		}
		before, last = last, row
	}
	return last[len(b)]
}

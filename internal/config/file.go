package config

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/alecthomas/kong"

	"gossiprpc/internal/regularfile"
	"gossiprpc/internal/textfile"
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
	Choice   // one of a few lower-case words, written in any letter case
	List     // an array of strings, or one string with commas
	Pairs    // an array of "name=value" strings, or one string with semicolons
)

func (k Kind) String() string {
	return [...]string{
		String: "a text", Whole: "a whole number", Number: "a number", Bool: "true or false",
		Duration: `a duration text such as "3s"`, Choice: "a text",
		List: `an array such as ["a", "b"]`, Pairs: `an array such as ["name=value"]`,
	}[k]
}

// Field is one setting that a config file may hold. Its key in the file is
// Name with '_' for '-'.
type Field struct {
	Name string
	Kind Kind
}

// Text returns the field's value in the file path as the text of a flag. Errors name the file and the field.
func (f Field) Text(path string, value any) (string, error) {
	text, err := Text(value, f.Kind)
	if array, ok := value.([]any); ok && len(array) == 0 && f.Name == "allow" {
		err = errors.New("an empty array would let everybody connect: list some networks, or remove the field")
	}
	if err != nil {
		return "", fmt.Errorf("config file %s: field %q: %w", path, fieldName(f.Name), err)
	}
	return text, nil
}

// maxFile is far above the size of any config file. It protects against a wrong path.
const maxFile = 1 << 20

const wantObject = `want a JSON object such as {"port": 5000}`

// Read returns the fields of a config file. Numbers have the type json.Number. Errors and warnings name the file,
// and the line or the field if possible.
func Read(path string) (object map[string]any, warnings []string, err error) {
	text, err := regularfile.Read(path, maxFile)
	if err != nil {
		return nil, nil, fmt.Errorf("config file: %w", err)
	}
	if text = textfile.Decode(text); len(bytes.TrimSpace(text)) == 0 {
		return nil, nil, fmt.Errorf("config file %s is empty, %s", path, wantObject)
	}
	object, repeated, err := decode(text)
	if err != nil {
		return nil, nil, fmt.Errorf("config file %s: %w", path, err)
	}
	for _, name := range repeated {
		twice := fmt.Sprintf("config file %s: field %q is there twice", path, name)
		if guardsAccess(name) {
			return nil, nil, errors.New(twice)
		}
		warnings = append(warnings, twice+", and only its last value counts")
	}
	return object, warnings, nil
}

// fileContents is what a config file has for a command.
type fileContents struct {
	values   map[string]string // texts, by the names of the fields
	warnings []string
	// unlocked is the error for a process without a key or a certificate. It is nil unless an unknown field seems to
	// ask for one.
	unlocked error
}

// load reads a config file. The original ignores unknown fields, so they get only a warning, unless they seem to
// guard access.
func load(path string, fields []Field) (fileContents, error) {
	object, warnings, err := Read(path)
	if err != nil {
		return fileContents{}, err
	}
	delete(object, "host") // the original's files have it, but no program reads it
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = fieldName(f.Name)
	}
	c := fileContents{values: map[string]string{}, warnings: warnings}
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if i := slices.Index(names, name); i >= 0 {
			if c.values[fields[i].Name], err = fields[i].Text(path, object[name]); err != nil {
				return fileContents{}, err
			}
			continue
		}
		unknown, hint := fmt.Sprintf("config file %s: unknown field %q", path, name), ""
		if near := Nearest(name, names); near != "" {
			hint = fmt.Sprintf(", did you mean %q?", near)
		}
		if guardsAccess(name) {
			return fileContents{}, errors.New(unknown + cmp.Or(hint, ", known are "+strings.Join(names, ", ")))
		}
		if found := securityField(name, object[name]); found != nil && c.unlocked == nil {
			c.unlocked = fmt.Errorf("config file %s: unknown field %q looks like a security setting, but the process "+
				`would run unprotected: set "key_file" to a file from "gossiprpc key", or set "tls_cert", "tls_key" and `+
				`"tls_ca", or remove the field`, path, strings.Join(found, "."))
		}
		c.warnings = append(c.warnings, unknown+" is ignored"+hint)
	}
	return c, nil
}

// decode returns the fields of a JSON object, and the names that occur again.
func decode(text []byte) (object map[string]any, repeated []string, err error) {
	if err := textfile.CheckJSON(text); err != nil {
		return nil, nil, err
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	start, err := d.Token()
	if err != nil {
		return nil, nil, err
	}
	if start != json.Delim('{') {
		return nil, nil, fmt.Errorf("holds %s, %s", describe(start), wantObject)
	}
	object = map[string]any{}
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return nil, nil, err
		}
		name, _ := key.(string)
		var value any
		if err := d.Decode(&value); err != nil {
			return nil, nil, err
		}
		if _, twice := object[name]; twice {
			repeated = append(repeated, name)
		}
		object[name] = value
	}
	return object, repeated, nil
}

// Text returns a value of [Read] as the text of a flag, or an error if it is of another kind. A number may have quotes.
func Text(value any, kind Kind) (string, error) {
	switch v := value.(type) {
	case string:
		switch kind {
		case Choice:
			return Text(strings.ToLower(strings.TrimSpace(v)), String)
		case String, List, Pairs:
			if strings.ContainsFunc(v, unicode.IsControl) {
				return "", fmt.Errorf(`%s holds a control character, write \\ for each backslash of a path`, describe(value))
			}
			return v, nil
		case Whole, Number:
			n := json.Number(strings.TrimSpace(v))
			if _, err := n.Float64(); err == nil {
				return Text(n, kind)
			}
		case Duration:
			if _, err := duration(strings.TrimSpace(v)); err == nil {
				return strings.Join(strings.Fields(v), ""), nil
			}
		}
	case []any:
		switch kind {
		case List:
			texts, err := elements(v)
			return strings.Join(texts, ","), err
		case Pairs:
			texts, err := elements(v)
			return kong.JoinEscaped(texts, ';'), err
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
	if n, err := strconv.ParseFloat(fmt.Sprint(value), 64); err == nil && kind == Duration {
		const form = `%s has no unit: write "%gs" for seconds or "%[2]gms" for milliseconds`
		return "", fmt.Errorf(form, describe(value), n)
	}
	return "", fmt.Errorf("%s, want %s", describe(value), kind)
}

// elements returns the strings of a JSON array.
func elements(array []any) (texts []string, err error) {
	for i, element := range array {
		text, err := Text(element, String)
		if err != nil {
			return nil, fmt.Errorf("element %d: %w", i+1, err)
		}
		if text = strings.TrimSpace(text); text == "" {
			return nil, fmt.Errorf("element %d is empty", i+1)
		}
		texts = append(texts, text)
	}
	return texts, nil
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

func kindOfFlag(flag *kong.Flag) Kind {
	switch {
	case flag.IsMap():
		return Pairs
	case flag.IsSlice(), takesList(flag.Value):
		return List
	case flag.Enum != "":
		return Choice
	}
	return kindOf(flag.Target.Type())
}

func kindOf(t reflect.Type) Kind {
	switch v := reflect.Zero(t); {
	case t == reflect.TypeFor[time.Duration](), t == reflect.TypeFor[*time.Duration]():
		return Duration
	case reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		return String // a word, such as a log level
	case t.Kind() == reflect.Bool:
		return Bool
	case v.CanInt(), v.CanUint():
		return Whole
	case v.CanFloat(), t.Kind() == reflect.Pointer && slices.Contains([]Kind{Whole, Number}, kindOf(t.Elem())):
		return Number
	}
	return String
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

package config

import (
	"fmt"
	"log/slog"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kong"
)

// mappers read the values of flags and variables. In place of kong's mappers they ignore
// surrounding spaces, and their errors say what to write.
var mappers = []kong.Option{
	kong.KindMapper(reflect.String, kong.MapperFunc(trimmed)),
	kong.KindMapper(reflect.Int, value(wholeNumber)),
	kong.KindMapper(reflect.Int64, value(wholeNumber)),
	kong.KindMapper(reflect.Uint64, value(naturalNumber)),
	kong.TypeMapper(reflect.TypeFor[time.Duration](), value(duration)),
	kong.TypeMapper(reflect.TypeFor[slog.Level](), value(level)),
}

// trimmed reads a text without surrounding spaces. If the flag has a list of valid texts, letter
// case does not matter. A flag that takes a list adds to its earlier value.
func trimmed(ctx *kong.DecodeContext, target reflect.Value) error {
	var text string
	if err := ctx.Scan.PopValueInto("a", &text); err != nil {
		return err
	}
	text = strings.TrimSpace(text)
	if lower := strings.ToLower(text); ctx.Value.EnumMap()[lower] {
		text = lower
	}
	if takesList(ctx.Value) {
		text = strings.Trim(target.String()+","+text, ",")
	}
	target.SetString(text)
	return nil
}

// value returns a mapper that reads a flag's text with read.
func value[T any](read func(string) (T, error)) kong.MapperFunc {
	return func(ctx *kong.DecodeContext, target reflect.Value) error {
		token, err := ctx.Scan.PopValue("a")
		if err != nil {
			return err
		}
		v, err := read(strings.TrimSpace(fmt.Sprint(token.Value)))
		if err == nil {
			target.Set(reflect.ValueOf(v).Convert(target.Type()))
		}
		return err
	}
}

func wholeNumber(text string) (int64, error) {
	n, err := strconv.ParseInt(decimal(text), 0, 64)
	if err != nil {
		return 0, fmt.Errorf("%q, want a whole number%s", text, without(text))
	}
	return n, nil
}

func naturalNumber(text string) (uint64, error) {
	n, err := strconv.ParseUint(decimal(text), 0, 64)
	if err != nil {
		return 0, fmt.Errorf("%q, want a whole number, 0 or more%s", text, without(text))
	}
	return n, nil
}

// decimal removes leading zeros, which would make a number octal.
func decimal(text string) string {
	if zeros.MatchString(text) {
		return strings.TrimLeft(text, "0")
	}
	return text
}

var (
	zeros   = regexp.MustCompile(`^0+[1-9][0-9]*$`)
	grouped = regexp.MustCompile(`^[0-9]{1,3}([ ,.'’\x{a0}\x{202f}][0-9]{3})+$`)
)

// without proposes the plain digits of a number such as 5,000, :5000 or “5000”.
func without(text string) string {
	digits := strings.Trim(text, `:"'“”„‘’`)
	if grouped.MatchString(digits) {
		digits = regexp.MustCompile(`[^0-9]`).ReplaceAllString(digits, "")
	}
	if _, err := strconv.ParseUint(digits, 10, 63); err != nil {
		return ""
	}
	return ": write " + digits
}

func duration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	if err == nil {
		return d, nil
	}
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		return 0, fmt.Errorf("%q has no unit: write %ss for seconds or %[2]sms for milliseconds", text, text)
	}
	return 0, fmt.Errorf("%q, want a duration such as 3s or 200ms", text)
}

func level(text string) (slog.Level, error) {
	var l slog.Level
	if strings.EqualFold(text, "warning") {
		text = "warn"
	}
	if err := l.UnmarshalText([]byte(text)); err != nil {
		return l, fmt.Errorf("%q, want debug, info, warn or error", text)
	}
	return l, nil
}

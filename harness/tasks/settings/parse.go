package settings

import (
	"errors"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/alecthomas/kong"

	"gossiprpc/harness"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/plaintext"
)

// setting is a field of [allFields], as kong has understood its tags.
type setting struct{ *kong.Flag }

// settingsOf returns the settings that fill the fields of in.
func settingsOf(in *allFields) []setting {
	parser := kong.Must(in, kong.NoDefaultHelp(), helpTexts(),
		kong.TypeMapper(reflect.TypeFor[int](), mapper(whole)), // kong would read 010 as an octal number
		kong.TypeMapper(reflect.TypeFor[uint64](), mapper(seed)),
		kong.TypeMapper(reflect.TypeFor[[]int](), mapper(ascending)),
		kong.TypeMapper(reflect.TypeFor[bool](), mapper(onOrOff)),
		kong.TypeMapper(reflect.TypeFor[sim.Delay](), mapper(delay)),
		kong.NamedMapper("loss", mapper(loss)),
		kong.NamedMapper("hosts", mapper(hosts)),
	)
	var all []setting
	for _, flag := range parser.Model.Flags {
		all = append(all, setting{flag})
	}
	return all
}

// allSettings returns the settings for their names, defaults and help.
var allSettings = sync.OnceValue(func() []setting { return settingsOf(new(allFields)) })

// settingNamed returns the setting with the name of a variable. It panics if there is none.
func settingNamed(name string) setting {
	all := allSettings()
	i := slices.IndexFunc(all, func(s setting) bool { return s.variable() == name })
	if i < 0 {
		panic("no setting " + name)
	}
	return all[i]
}

func (s setting) variable() string { return variableOf(s.Name) }

// variableOf returns the variable of a flag: SMALL_SIZES for small-sizes.
func variableOf(flag string) string { return strings.ToUpper(strings.ReplaceAll(flag, "-", "_")) }

// read fills the setting's field, and reports whether the text is valid.
func (s setting) read(text string) bool {
	err := s.Parse(kong.ScanFromTokens(kong.Token{Type: kong.FlagValueToken, Value: text}), s.Target)
	return text != "" && err == nil && (!s.Tag.Has("range") || within(s.Target, s.Tag.Get("range")))
}

// within reports whether a number, or each in a list, is in a range such as "0.01 to 100" or "1s or more".
func within(value reflect.Value, limits string) bool {
	if list, ok := value.Interface().([]int); ok {
		return !slices.ContainsFunc(list, func(n int) bool { return !within(reflect.ValueOf(n), limits) })
	}
	n := value.Convert(reflect.TypeFor[float64]()).Float()
	if least, open := strings.CutSuffix(limits, " or more"); open {
		return limit(least) <= n && n <= math.MaxInt64
	}
	least, most, _ := strings.Cut(limits, " to ")
	return limit(least) <= n && n <= limit(most)
}

// limit returns a number, or a duration in nanoseconds. It panics if a tag has anything else.
func limit(text string) float64 {
	if d, err := time.ParseDuration(text); err == nil {
		return float64(d)
	}
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		panic(err)
	}
	return n
}

// mapper lets kong read a type with parse, which reports whether a text is valid.
func mapper[T any](parse func(text string) (T, bool)) kong.MapperFunc {
	return func(ctx *kong.DecodeContext, field reflect.Value) error {
		value, ok := parse(ctx.Scan.Pop().String())
		if !ok {
			return errors.New("invalid value")
		}
		field.Set(reflect.ValueOf(value))
		return nil
	}
}

func whole(text string) (int, bool) {
	n, err := strconv.Atoi(strings.TrimSpace(text))
	return n, err == nil
}

// ascending parses whole numbers separated by commas, and sorts them.
func ascending(text string) ([]int, bool) {
	var all []int
	for part := range strings.SplitSeq(text, ",") {
		n, ok := whole(part)
		if !ok {
			return nil, false
		}
		all = append(all, n)
	}
	slices.Sort(all)
	return slices.Compact(all), true
}

func seed(text string) (uint64, bool) {
	n, err := strconv.ParseUint(text, 10, 63)
	return n, err == nil && n > 0
}

func onOrOff(text string) (on, ok bool) { return text == "on", text == "on" || text == "off" }

func loss(text string) (float64, bool) {
	share, err := harness.ParseLoss(text)
	return share, err == nil && share <= harness.MostLoss
}

func delay(text string) (sim.Delay, bool) {
	d, err := sim.ParseDelay(text)
	return d, err == nil
}

var comment = regexp.MustCompile(`#.*`)

// hosts accepts the text of a file with a computer on each line, too. It ignores comments.
func hosts(text string) ([]string, bool) {
	bare := comment.ReplaceAllString(string(plaintext.Decode([]byte(text))), "")
	return strings.Fields(strings.NewReplacer(",", " ", "\ufeff", "").Replace(bare)), true
}

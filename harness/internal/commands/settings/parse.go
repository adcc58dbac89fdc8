package settings

import (
	"cmp"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/textfile"
)

// setting is a field of [allFields] that has the tag want.
type setting struct {
	reflect.StructField
	flag string // without the dashes in front
}

var allSettings = sync.OnceValue(func() (all []setting) {
	word := regexp.MustCompile(`\B[A-Z]`)
	for _, f := range reflect.VisibleFields(reflect.TypeFor[allFields]()) {
		if f.Tag.Get("want") != "" {
			flag := strings.ToLower(word.ReplaceAllString(f.Name, "-$0"))
			all = append(all, setting{f, cmp.Or(f.Tag.Get("name"), flag)})
		}
	}
	return all
})

// settingNamed returns the setting with the name of a variable. It panics if there is none.
func settingNamed(name string) setting {
	all := allSettings()
	return all[slices.IndexFunc(all, func(s setting) bool { return s.variable() == name })]
}

func (s setting) variable() string { return Variable(s.flag) }

// Variable returns the variable of a setting: SMALL_SIZES for small-sizes.
func Variable(setting string) string { return strings.ToUpper(strings.ReplaceAll(setting, "-", "_")) }

// variableOf returns the variable of a flag: SMALL_SIZES for --small-sizes. It returns a variable unchanged.
func variableOf(as string) string {
	if flag, ok := strings.CutPrefix(as, "--"); ok {
		return Variable(flag)
	}
	return as
}

// read fills the setting's field, and reports whether the text is valid.
func (s setting) read(in *allFields, text string) bool {
	field := reflect.ValueOf(in).Elem().FieldByIndex(s.Index)
	var err error
	switch to := field.Addr().Interface().(type) {
	case *string:
		*to = text
	case *bool:
		*to = text == "on"
		return *to || text == "off"
	case *int:
		*to, err = strconv.Atoi(strings.TrimSpace(text))
	case *uint64:
		*to, err = strconv.ParseUint(text, 10, 63)
	case *float64:
		if s.Tag.Get("type") == "loss" {
			*to, err = harness.ParseLoss(text)
			if *to > harness.MostLoss {
				return false
			}
		} else {
			*to, err = strconv.ParseFloat(text, 64)
		}
	case *time.Duration:
		*to, err = time.ParseDuration(text)
	case *[]int:
		*to, err = ascending(text)
	case *[]string:
		*to = hosts(text)
	case *sim.Delay:
		*to, err = sim.ParseDelay(text)
	case *protocol.Freshness:
		*to, err = protocol.ParseFreshness(text)
	case **regexp.Regexp:
		*to, err = regexp.Compile(text)
	default:
		panic("no reader for the setting " + s.Name)
	}
	off := field.IsZero() && slices.Contains(strings.Fields(in.target.MayBeZero), s.variable())
	return text != "" && err == nil && (off || s.Tag.Get("range") == "" || within(field, s.Tag.Get("range")))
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

// limit returns a number, or a duration in nanoseconds. It panics if a range tag has anything else.
func limit(text string) float64 {
	if d, err := time.ParseDuration(text); err == nil {
		return float64(d)
	}
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		panic("the limit " + text + " is neither a number nor a duration")
	}
	return n
}

// ascending parses whole numbers separated by commas, and sorts them.
func ascending(text string) (all []int, err error) {
	for part := range strings.SplitSeq(text, ",") {
		n, wrong := strconv.Atoi(strings.TrimSpace(part))
		all, err = append(all, n), cmp.Or(err, wrong)
	}
	slices.Sort(all)
	return slices.Compact(all), err
}

var comment = regexp.MustCompile(`#.*`)

// hosts accepts the text of a file with a computer on each line, too. It ignores comments.
func hosts(text string) []string {
	bare := comment.ReplaceAllString(string(textfile.Decode([]byte(text))), "")
	return strings.Fields(strings.NewReplacer(",", " ", "\ufeff", "").Replace(bare))
}

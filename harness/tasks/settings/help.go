package settings

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/tasks/terminal"
)

// Flags returns a kong struct with the flags of a target. They keep their values as text, for [Input.WithFlags].
func Flags(target string) any {
	var fields []reflect.StructField
	t := targetNamed(target)
	for name := range strings.FieldsSeq(t.flags) {
		s := settingNamed(name)
		usual := s.usual()
		if all, one, ok := strings.Cut(usual, "; "); ok && !strings.HasSuffix(target, strings.Fields(one)[0]) {
			usual = all // the rest is about another command, as in "on; advise tries both"
		}
		help := fmt.Sprintf("%s; default %s ($%s)", s.help(), cmp.Or(t.ownDefault(name), usual), name)
		kind := reflect.TypeFor[*string]()
		if s.Type.Kind() == reflect.Slice { // the flag may be repeated
			kind = reflect.TypeFor[[]string]()
		} else if s.Tag.Get("type") == "switch" {
			kind = reflect.TypeFor[*switchFlag]()
		}
		fields = append(fields, reflect.StructField{
			Name: name, Type: kind,
			Tag: reflect.StructTag(fmt.Sprintf(`name:%q help:%q sep:"none"`, s.flag, help)),
		})
	}
	return reflect.New(reflect.StructOf(fields)).Interface()
}

// switchFlag is a flag that needs no value: --keep-cluster means --keep-cluster=on.
type switchFlag string

// IsBool implements [kong.BoolMapperValue].
func (*switchFlag) IsBool() bool { return true }

// Decode implements [kong.BoolMapperValue].
func (f *switchFlag) Decode(ctx *kong.DecodeContext) error {
	*f = "on"
	if next := ctx.Scan.Peek(); next.Type == kong.FlagValueToken || next.Value == "on" || next.Value == "off" {
		*f = switchFlag(ctx.Scan.Pop().String())
	}
	return nil
}

// WithFlags returns the input with the flags that the user has set in a struct of [Flags].
func (in Input) WithFlags(flags any) Input {
	for field, value := range reflect.ValueOf(flags).Elem().Fields() {
		flag := "--" + field.Tag.Get("name")
		switch list, isList := value.Interface().([]string); {
		case value.IsNil():
		case isList:
			in = in.With(flag, strings.Join(list, "\n,")) // the line's end also ends a comment
		default:
			in = in.With(flag, value.Elem().String())
		}
	}
	return in
}

// help returns the help with the range in its first part: "a number, 0.01 to 100; divides all intervals".
func (s setting) help() string {
	parts := strings.Split(os.Expand(s.Tag.Get("help"), func(name string) string { return helpTexts()[name] }), ";")
	if s.Tag.Get("range") != "" {
		parts[0] += ", " + s.Tag.Get("range")
	}
	return strings.Join(parts, ";")
}

// allowed describes the valid values.
func (s setting) allowed() string {
	values, _, _ := strings.Cut(s.help(), ";")
	return values
}

// usual describes the default of targets that have none of their own.
func (s setting) usual() string { return cmp.Or(s.Tag.Get("default"), s.Tag.Get("unset")) }

// Table returns a table that describes all settings.
func Table() terminal.Table {
	t := terminal.Table{Columns: []terminal.Column{
		{Title: "SETTING"}, {Title: "DEFAULT"}, {Title: "VALUES", Wrap: 20},
	}}
	for _, s := range allSettings() {
		help := []string{strings.TrimSuffix(s.help()+"; "+s.Tag.Get("note"), "; ")}
		t.Row(s.variable(), s.usual(), strings.Join(append(help, ownDefaults(s.variable())...), "; "))
	}
	return t
}

// ownDefaults lists the defaults that only some targets have, such as "1 for advise, figures".
// Defaults that are lists of numbers are left out.
func ownDefaults(name string) []string {
	having := map[string][]string{}
	for _, target := range slices.Sorted(maps.Keys(targets)) {
		if value := targets[target].ownDefault(name); value != "" && !strings.Contains(value, ",") {
			having[value] = append(having[value], target)
		}
	}
	var all []string
	for _, value := range slices.Sorted(maps.Keys(having)) {
		all = append(all, value+" for "+strings.Join(having[value], ", "))
	}
	return all
}

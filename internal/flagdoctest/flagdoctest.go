// Package flagdoctest lets the tests of node, monitor and provider compare their flags with the tables in
// docs/CONFIGURATION.md. With -rewrite they write the tables instead. Each table follows a line <!--flags:NAME-->.
package flagdoctest

import (
	"flag"
	"fmt"
	"io"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"

	"gossiprpc/internal/command"
	"gossiprpc/internal/config"
)

var rewrite = flag.Bool("rewrite", false, "write the tables of flags to CONFIGURATION.md")

const (
	page = "../../docs/CONFIGURATION.md" // from the package of a program

	// update has -p 1 because all three tests write to the same page.
	update = "go test -p 1 ./gossipnode/program ./monitor/program ./provider/program -run TestFlagTable -rewrite"
)

// Check checks the table of a program's own flags, and the tables of the flags that the programs share. The arguments
// are those that the program gives to [config.Parse].
func Check(t *testing.T, cli any, program string, options ...kong.Option) {
	t.Helper()
	own := rows(t, cli, options...)
	checkShared := func(table string, flags any) {
		shared := rows(t, flags, options...)
		checkTable(t, table, shared)
		own = slices.DeleteFunc(own, func(row string) bool { return slices.Contains(shared, row) })
	}
	checkShared("common", &command.Flags{})
	if _, has := reflect.TypeOf(cli).Elem().FieldByName("Intervals"); has {
		checkShared("intervals", &command.Intervals{})
	}
	checkTable(t, program, own)
}

// rows returns a table row for each flag, in the order of the help.
func rows(t *testing.T, cli any, options ...kong.Option) []string {
	t.Helper()
	var parser *kong.Kong
	options = append(slices.Clip(options), kong.PostBuild(func(k *kong.Kong) error {
		parser = k
		return nil
	}))
	code, _ := config.Parse(cli, "program", "", []string{"--help-all"}, io.Discard, t.Output(), options...)
	if code != config.ExitOK {
		t.Fatalf("--help-all of %T: exit code %d", cli, code)
	}
	var all []string
	for _, f := range parser.Model.Flags {
		if !f.Hidden {
			all = append(all, row(f))
		}
	}
	return all
}

func row(f *kong.Flag) string {
	name, value := "--"+f.Name, f.Default
	switch f.Name {
	case "heartbeat", "gossip", "fail": // the profile supplies their defaults, which the help shows as placeholders
		value = f.PlaceHolder
	}
	if f.Tag.Negatable != "" {
		name = "--[no-]" + f.Name
	}
	if f.IsBool() && value == "" {
		value = "false"
	}
	name = asCode(name)
	// The page says how a flag's name gives its variable, so a row names the variable only if it differs.
	usual := "GOSSIP_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
	if variables := strings.Join(f.Envs, " "); variables != usual {
		name += " (variable: " + asCode(variables) + ")"
	}
	meaning := strings.NewReplacer("|", `\|`, "<", "&lt;").Replace(f.Help)
	return fmt.Sprintf("| %s | %s | %s |\n", name, asCode(value), meaning)
}

func asCode(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

func checkTable(t *testing.T, name string, rows []string) {
	t.Helper()
	content, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	text, mark := string(content), "<!--flags:"+name+"-->\n"
	got := regexp.MustCompile(mark + `(\|.*\n)*`).FindString(text)
	want := mark + "| flag | default | meaning |\n|---|---|---|\n" + strings.Join(rows, "")
	switch {
	case got == "":
		t.Errorf("%s lacks the line %s", page, mark)
	case *rewrite:
		if err := os.WriteFile(page, []byte(strings.Replace(text, got, want, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
	case got != want:
		t.Errorf("the table %q is out of date (-page +flags):\n%s\nTo update it: %s", name, cmp.Diff(got, want), update)
	}
}

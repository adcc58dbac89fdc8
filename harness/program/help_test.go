package program

import (
	"flag"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"
)

// helpOf returns the output of a command line. The processes of a cluster print by themselves, so it starts them.
func helpOf(t *testing.T, line string) string {
	t.Helper()
	var out strings.Builder
	if !regexp.MustCompile(`^(node|monitor|provider) `).MatchString(line) {
		if code := run(strings.Fields(line), &out, &out); code != 0 {
			t.Fatalf("%s: exit code %d\n%s", line, code, &out)
		}
		return out.String()
	}
	cmd := started(t, strings.Fields(line)...)
	cmd.Stdout = &out
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s: %v\n%s", line, err, &out)
	}
	return out.String()
}

// TestHelpAtAGlance checks the help of every command: it fits 80 columns, has about ten flags in groups, and says how
// many more --help-all has.
func TestHelpAtAGlance(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	const mostFlags = 12
	flag := regexp.MustCompile(`(?m)^  (?:-\w, |    )?--(?:\[no-\])?[a-z-]+(?:=\S+)?(?:  |$)`)
	more := regexp.MustCompile(`\n(\d+) more flags: gossiprpc [a-z ]+ --help-all\n$`)
	lines := []string{"", "monitor dashboard"}
	for _, command := range kong.Must(newCommands(), kong.Vars{"version": ""}).Model.Leaves(true) {
		lines = append(lines, command.Path())
		if command.ClosestGroup() == nil {
			t.Errorf("the command %s is in no group", command.Path())
		}
	}
	for _, line := range lines {
		short, all := helpOf(t, line+" --help"), helpOf(t, line+" --help-all")
		shown, rest := len(flag.FindAllString(short, -1)), 0
		if found := more.FindStringSubmatch(short); found != nil {
			rest, _ = strconv.Atoi(found[1]) // the pattern has only digits
		}
		if total := len(flag.FindAllString(all, -1)); shown > mostFlags || shown+rest != total {
			t.Errorf("%s: %d flags and %d more, want at most %d, and %d in all:\n%s", line, shown, rest, mostFlags,
				total, short)
		}
		if _, other, found := strings.Cut(all, "\nOther:\n  -"); found {
			t.Errorf("%s: want a group in flagGroups for -%s", line, other)
		}
		for printed := range strings.SplitSeq(all, "\n") {
			if len(printed) > 80 {
				t.Errorf("%s: %d columns, want at most 80:\n%s", line, len(printed), printed)
			}
		}
	}
}

// A command that runs one of its subcommands by default takes that subcommand's flags, so its help must list them.
func TestHelpHasTheFlagsOfTheDefaultCommand(t *testing.T) {
	for _, command := range kong.Must(newCommands(), kong.Vars{"version": ""}).Model.Children {
		if command.DefaultCmd == nil {
			continue
		}
		out := helpOf(t, command.Name+" --help-all")
		for _, f := range command.DefaultCmd.Flags {
			if !f.Hidden && !strings.Contains(out, "  --"+f.Name) {
				t.Errorf("%s: want --%s in the help:\n%s", command.Name, f.Name, out)
			}
		}
	}
	if out := helpOf(t, "chaos --help"); !strings.Contains(out, "\nCommands:\n") || !strings.Contains(out, "--seeds=") {
		t.Errorf("want the subcommands under a heading of their own, and --seeds:\n%s", out)
	}
}

var rewrite = flag.Bool("rewrite", false, "write docs/script-commands.txt")

// TestScriptCommands checks that the manual has the reference that "scenario words" prints. The manual leaves out the
// list of built-in scripts, so that a new script does not outdate it.
func TestScriptCommands(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	const file = "../../docs/script-commands.txt"
	want, _, _ := strings.Cut(helpOf(t, "scenario words"), "\nBuilt-in scripts:")
	if *rewrite {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.ReplaceAll(string(got), "\r\n", "\n"), want); diff != "" {
		t.Errorf("%s is out of date (-file +program); run this test with -rewrite:\n%s", file, diff)
	}
}

func TestHelpBeginsWithTheTestCases(t *testing.T) {
	beginning := regexp.MustCompile(`^Usage: .*\n\n(.+\n)+\nTest cases:\n  demo .*\n  scenario `)
	if out := helpOf(t, ""); !beginning.MatchString(out) {
		t.Errorf("want the test cases after the description:\n%s", out)
	}
	short, all := helpOf(t, "scenario --help"), helpOf(t, "scenario --help-all")
	if !strings.Contains(short, "Detector:\n  --protocol=") || strings.Contains(short, "--first-port") ||
		!strings.Contains(all, "--first-port=") {
		t.Errorf("want --protocol in its group, and --first-port only with --help-all:\n%s\n%s", short, all)
	}
}

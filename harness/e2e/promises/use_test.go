package promises

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"gossiprpc/harness/scenario"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

func scripts(t *testing.T) []txtar.File {
	return txtar.Parse([]byte(read(t, "testdata/words.txt"))).Files
}

// TestAllWordsAreUsed checks that the scripts of [everyWord] have each word of the usage lines, also the new ones.
func TestAllWordsAreUsed(t *testing.T) {
	word, used := regexp.MustCompile(`[a-z][a-z-]*`), map[string][]string{}
	for _, script := range scripts(t) {
		for line := range strings.Lines(string(script.Data)) {
			words := word.FindAllString(line, -1)
			used[words[0]] = append(used[words[0]], words...)
		}
	}
	commands, _, _ := strings.Cut(scenario.Words(), "How a run is judged")
	usages := regexp.MustCompile(`(?m)^  [a-z].*$`).FindAllString(commands, -1)
	if len(usages) < 20 {
		t.Fatalf("%d usage lines in:\n%s", len(usages), scenario.Words())
	}
	for _, usage := range usages {
		words := word.FindAllString(regexp.MustCompile(`\(.*?\)|each with`).ReplaceAllString(usage, ""), -1)
		for _, w := range words {
			if !slices.Contains(used[words[0]], w) {
				t.Errorf("no script in testdata/words.txt has %s with %s", words[0], w)
			}
		}
	}
}

// everyWord runs the scripts with each command that takes a script.
func everyWord(t *testing.T, gossiprpc string) {
	all := scripts(t)
	t.Chdir(t.TempDir())
	for _, script := range all {
		backend, file := path.Split(script.Name)
		testfile.Write(t, file, script.Data)
		for _, command := range []string{"scenario", "measure --repeat 1"} {
			t.Run(script.Name+" "+command, func(t *testing.T) {
				if command += " --backend " + path.Clean(backend); backend != "sim/" {
					needs.Processes(t)
					command += " --speed 5"
				}
				output(t, gossiprpc, append(strings.Fields(command), file)...)
			})
		}
	}
}

var (
	// shown matches a command in a block of code or in the text, without its comment and redirections.
	shown = regexp.MustCompile("(?m)(?:^(?:\\$ )?|`)gossiprpc ([^`#&>|\\\\\n]+)")
	// simulated matches the commands that can run in virtual time, if they have arguments.
	simulated = regexp.MustCompile(`^(advise|chaos|compare|demo|measure|scenario) `)
	// elsewhere matches a placeholder, an exhaustive search, and what needs other programs, computers or earlier
	// commands. The tests of the pages, of chaos and of the backends run such commands.
	elsewhere = regexp.MustCompile(`\b[A-Z]{2,}\b|[$'"*]|--help|--backend (docker|kubernetes|local|ssh|swarm)|` +
		`\b(corosync|erlang|memberlist|mine|redis)\b| \./|--mix|^chaos small$`)
	// failing matches the examples of runs that do not pass. With 30 % loss, that is a third of all seeds.
	failing = regexp.MustCompile(`^measure .*swim .*seed[ =](2|11)\b`)
	// large matches the settings that make a command take long.
	large = regexp.MustCompile(`--(nodes|repeat|calm|seeds)[ =]\S+`)
)

// shownCommands returns the commands that the docs show, or showed in a released version, without "gossiprpc".
func shownCommands(t *testing.T, gossiprpc string) (all []string) {
	help := output(t, gossiprpc, "--help")
	pages, _ := filepath.Glob("../../../docs/*.md") // the pattern is valid
	for _, page := range append(pages, "../../../README.md", "../../../SECURITY.md", "testdata/shown.txt") {
		for _, found := range shown.FindAllStringSubmatch(read(t, page), -1) {
			name, _, _ := strings.Cut(found[1], " ")
			// A sentence may begin with the program's name.
			if !strings.HasPrefix(found[0], "gossiprpc") || strings.Contains(help, "\n  "+name+" ") {
				all = append(all, strings.TrimSpace(found[1]))
			}
		}
	}
	return all
}

// small returns the arguments of a command at a small size in virtual time. If it cannot run there, the arguments
// only make the program read its flags.
func small(command string) string {
	if !simulated.MatchString(command) || elsewhere.MatchString(command) {
		return regexp.MustCompile(`'.*'|".*"|\$\S+`).ReplaceAllString(command, "text") + " --help"
	}
	if strings.Contains(command, "--rerun-seed") { // one run is small enough
		return command
	}
	name, _, _ := strings.Cut(command, " ")
	command = large.ReplaceAllString(command, "") + map[string]string{
		"advise": " --nodes 6", "chaos": " --seeds 1-2", "compare": " --nodes 6 --repeat 1 --calm 10s",
		"measure": " --repeat 1",
	}[name]
	return strings.Join(strings.Fields(command), " ")
}

// movedScripts has the files of the scripts that EXPERIMENTS.md showed in a released version.
var movedScripts = map[string]string{
	"away.txt":   "testdata/away.txt",
	"lossy.txt":  "../../../docs/figures/lossy.txt",
	"pauses.txt": "../../../docs/figures/pauses.txt",
	"phi.txt":    "../../../docs/figures/phi.txt",
}

// everyCommand runs the commands of the docs. A short script stands for those that the reader writes, unless
// the docs give their text, or gave it in a released version.
func everyCommand(t *testing.T, gossiprpc string) {
	var commands []string
	for _, command := range shownCommands(t, gossiprpc) {
		if !strings.Contains(command, "COMMAND") {
			commands = append(commands, small(command))
		}
	}
	if slices.Sort(commands); len(commands) < 40 {
		t.Fatalf("only these commands were found: %q", commands)
	}
	folder := t.TempDir()
	const script = "cluster $NODES $PROTOCOL\nawait settled\ncalm 30s\nexpect observers-wrong 100%\n"
	for _, file := range regexp.MustCompile(` ([\w-]+\.txt)`).FindAllStringSubmatch(strings.Join(commands, " "), -1) {
		text := script
		if _, rest, given := strings.Cut(read(t, "../../../docs/EXPERIMENTS.md"), "cat > "+file[1]+" <<'END'\n"); given {
			text, _, _ = strings.Cut(rest, "END\n")
		} else if source, moved := movedScripts[file[1]]; moved {
			text = read(t, source)
		}
		testfile.Write(t, filepath.Join(folder, file[1]), text)
	}
	for _, name := range []string{"tutorial", "figures"} {
		if err := os.CopyFS(filepath.Join(folder, "docs", name), os.DirFS("../../../docs/"+name)); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(folder)
	t.Setenv("BACKEND", "sim")
	for _, command := range slices.Compact(commands) {
		t.Run(command, func(t *testing.T) {
			if strings.HasPrefix(command, "advise") && !strings.HasSuffix(command, "--help") {
				needs.Minutes(t) // harness/program tests advise in CI
			}
			if !failing.MatchString(command) {
				output(t, gossiprpc, strings.Fields(command)...)
				return
			}
			run := exec.CommandContext(t.Context(), gossiprpc, strings.Fields(command)...)
			if out, err := run.CombinedOutput(); run.ProcessState.ExitCode() != 1 {
				t.Errorf("%v, want the exit code 1\n%s", err, out)
			}
		})
	}
}

// memberlistAsProcesses compares memberlist without containers. That backend cannot run all conditions.
func memberlistAsProcesses(t *testing.T, gossiprpc string) {
	needs.Processes(t)
	t.Setenv("FIGURES", t.TempDir())
	t.Setenv("RUNS", t.TempDir())
	const command = "compare memberlist:speed=4 --nodes 4 --repeat 1"
	said := output(t, gossiprpc, strings.Fields(command+needs.BySize(" --calm 1s --conditions crash,lossy", ""))...)
	if !strings.Contains(said, "cannot play lossy, so that is left out") {
		t.Errorf("it does not say what it leaves out:\n%s", said)
	}
}

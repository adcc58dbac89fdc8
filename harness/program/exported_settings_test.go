package program

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// documentedVariables returns the variables that a user may have exported: the settings of gossiprpc, and the variables
// of the three programs, of the Compose files, and of the terminal.
func documentedVariables(t *testing.T) []string {
	t.Helper()
	var table strings.Builder
	if code := run([]string{"settings"}, &table, t.Output()); code != 0 {
		t.Fatalf("gossiprpc settings: exit code %d", code)
	}
	names := []string{"COLUMNS", "NO_COLOR", "COMPOSE_PROJECT_NAME"}
	find := func(pattern, text string) {
		for _, found := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
			names = append(names, found[1])
		}
	}
	find(`(?m)^([A-Z_]+)  `, strings.ReplaceAll(table.String(), "\nSETTING ", " ")) // without the tables' titles
	for glob, pattern := range map[string]string{
		"docs/*.md": `\b(GOSSIP_[A-Z_]+)`, "*.yml": `[^$]\$\{([A-Z_]+)`, "deploy/*/*.yml": `[^$]\$\{([A-Z_]+)`,
	} {
		files, _ := filepath.Glob("../../" + glob) // the pattern is valid
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			find(pattern, string(text))
		}
	}
	for _, want := range []string{"BACKEND", "LIVE_PAGE", "GOSSIP_KEY", "WEB_BIND", "RESTART_DELAY"} {
		if !slices.Contains(names, want) {
			t.Fatalf("%s is not among the documented variables %s", want, names)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// TestNoTestSeesExportedSettings starts itself as go test would in a shell that has exported every documented variable.
func TestNoTestSeesExportedSettings(t *testing.T) {
	const exported = "TEST_EXPORTED"
	if names := os.Getenv(exported); names != "" {
		seen := slices.DeleteFunc(strings.Fields(names), func(name string) bool { return os.Getenv(name) == "" })
		if len(seen) > 0 {
			t.Errorf("tests see %s, want them in internal/needs/settings.go", seen)
		}
		return
	}
	needs.Source(t)
	names := documentedVariables(t)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = []string{exported + "=" + strings.Join(names, " ")}
	for _, name := range names {
		cmd.Env = append(cmd.Env, name+"=5")
	}
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS") {
		t.Errorf("%v:\n%s", err, out)
	}
}

// TestEachPackageHidesExportedSettings checks that each test program whose code can read the environment has package
// needs, which removes the settings.
func TestEachPackageHidesExportedSettings(t *testing.T) {
	needs.Seconds(t)
	const format = `{{if and .Module .Module.Main}}{{.ImportPath}}|{{.Dir}}|{{join .GoFiles ","}}|{{join .Deps ","}}{{end}}`
	listed, err := exec.CommandContext(t.Context(), "go", "list", "-test", "-f", format, "../../...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	reads := regexp.MustCompile(`\.(Getenv|LookupEnv|Environ)\(`)
	readers, programs := map[string]bool{}, map[string][]string{}
	for line := range strings.Lines(string(listed)) {
		field := strings.Split(strings.TrimSpace(line), "|")
		if pkg, isProgram := strings.CutSuffix(field[0], ".test"); isProgram {
			programs[pkg] = strings.Split(field[3], ",")
			continue
		}
		for file := range strings.FieldsFuncSeq(field[2], func(r rune) bool { return r == ',' }) {
			text, err := os.ReadFile(filepath.Join(field[1], file))
			if err != nil {
				t.Fatal(err)
			}
			readers[field[0]] = readers[field[0]] || reads.Match(text)
		}
	}
	checked := 0
	for pkg, deps := range programs {
		reader := slices.IndexFunc(deps, func(dep string) bool { return readers[dep] })
		if reader < 0 {
			continue
		}
		checked++
		if !slices.ContainsFunc(deps, func(dep string) bool { return strings.Contains(dep, "/internal/needs") }) {
			t.Errorf("the tests of %s read the environment in %s, want them to import internal/needs", pkg, deps[reader])
		}
	}
	if checked == 0 {
		t.Error("no package was checked")
	}
}

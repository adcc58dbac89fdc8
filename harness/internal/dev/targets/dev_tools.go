package main

import (
	"fmt"
	"slices"
	"strings"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/dev/mutants"
	"gossiprpc/harness/internal/dev/publish"
)

// devTool is a maintainers' command that the target dev runs.
type devTool struct {
	// usage has the name, and a word for each argument.
	usage, what string
	run         func(c mageTargetInput) error
}

var devTools = []devTool{
	{"lab:pictures", "makes docs/pictures; needs Chromium", func(c mageTargetInput) error {
		return command(c, c.out, nil, "go", "run", "./harness/internal/dev/pictures/take")
	}},
	{"mutants", "reports the listed bugs that no test catches", func(c mageTargetInput) error {
		return c.run("dev mutants", mutants.TryListed)
	}},
	{"publish:module ADDRESS", "makes the module installable from a repository", func(c mageTargetInput) error {
		return publish.Module(c, c.out, ".", c.args[0])
	}},
	{"soak DURATION", "runs real processes under random faults", func(c mageTargetInput) error {
		return runSoak(c, c.out, c.in, c.args[0])
	}},
	{"supply:bill FILE", "writes a bill of materials, as CycloneDX", func(c mageTargetInput) error {
		return bill(c, c.out, c.args[0])
	}},
	{"supply:vulnerabilities", "runs govulncheck; exit code 2: no result", func(c mageTargetInput) error {
		return vulnerabilities(c, c.out)
	}},
}

// runTool runs the tool that the first argument names. Without arguments, it lists the tools.
func runTool(c mageTargetInput) error {
	if len(c.args) == 0 {
		fmt.Fprintln(c.out, "Run one with go tool mage dev TOOL:")
		for _, tool := range devTools {
			fmt.Fprintf(c.out, "  %-22s  %s\n", tool.usage, tool.what)
		}
		return nil
	}
	i := slices.IndexFunc(devTools, func(tool devTool) bool { return strings.Fields(tool.usage)[0] == c.args[0] })
	if i < 0 {
		return settings.Wrongf("dev has no tool %q; `go tool mage dev` lists them", c.args[0])
	}
	if usage := devTools[i].usage; len(c.args) != len(strings.Fields(usage)) {
		return settings.Wrongf("dev %s: want dev %s", strings.Join(c.args, " "), usage)
	}
	c.args = c.args[1:]
	return devTools[i].run(c)
}

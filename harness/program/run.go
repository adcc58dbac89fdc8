package program

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/garbage"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/config"
)

const description = "A lab for failure detection by gossip. Start with: gossiprpc demo"

const exitWrongUse = 2 // also for unknown results

// run runs a command line and returns the exit code.
func run(args []string, stdout, stderr io.Writer) int {
	const name = "gossiprpc"
	helped := false
	parser := kong.Must(newCommands(), append(config.Help(flagGroups), kong.Name(name), kong.Description(description),
		kong.Writers(stdout, stderr), kong.Exit(func(int) { helped = true }), kong.ExplicitGroups(commandGroups),
		kong.Vars{"version": versionLine()}, kong.WithHyphenPrefixedParameters(true))...)
	if len(args) == 0 {
		args = []string{"--help"}
	}
	parsed, err := parser.Parse(args)
	switch {
	case helped:
		return 0
	case err != nil:
		if wrong := (*kong.ParseError)(nil); errors.As(err, &wrong) && wrong.Context != nil {
			err = config.Explain(err, args, wrong.Context.Flags())
		}
		fmt.Fprintf(stderr, "%s: %v (see %[1]s --help)\n", name, err)
		if err := forgetReport(args, err); err != nil {
			fmt.Fprintf(stderr, "%s: %v\n", name, err)
		}
		return exitWrongUse
	}
	config.WarnRepeated(parsed, stderr)
	if local.Self, err = os.Executable(); err != nil {
		return exitCode(fmt.Errorf("find this program: %w", err), stderr)
	}
	switch parsed.Selected().Target.Interface().(type) {
	case runNode, runMonitor, runProvider: // they handle signals and a lost reader themselves
		return exitCode(parsed.Run(), stderr)
	}
	garbage.Allow()
	parsed.BindTo(stdout, (*io.Writer)(nil))
	return exitCode(commands.Interruptible(func(ctx context.Context) error {
		parsed.BindTo(ctx, (*context.Context)(nil))
		return parsed.Run()
	}), stderr)
}

// suggestion matches the command that the parser suggests for a misspelt one.
var suggestion = regexp.MustCompile(`did you mean "(\w+)"`)

// forgetReport removes the previous report for CI if a command line that was refused would have replaced it.
func forgetReport(args []string, refusal error) error {
	command := args[0]
	if meant := suggestion.FindStringSubmatch(refusal.Error()); meant != nil {
		command = meant[1]
	}
	runs := os.Getenv("RUNS")
	for i, arg := range args {
		if folder, ok := strings.CutPrefix(arg, "--runs="); ok {
			runs = folder
		} else if arg == "--runs" && i+1 < len(args) {
			runs = args[i+1]
		}
	}
	return targets.RemoveReport(command, runs)
}

// exitCode prints an error and returns the exit code for it.
func exitCode(err error, stderr io.Writer) int {
	if err == nil {
		return 0
	}
	if ended := silentExitError(0); errors.As(err, &ended) {
		return int(ended) // the process has printed its error
	}
	if !errors.Is(err, commands.ErrNoReader) {
		fmt.Fprintf(stderr, "gossiprpc: %v\n", err)
	}
	return commands.ExitStatus(err)
}

// given returns the settings from the environment and from a command's flags.
func given(flags any) settings.Input { return settings.From(os.Environ()).WithFlags(flags) }

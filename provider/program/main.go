// Package program is the command provider. It tells each node that joins which protocol the cluster
// runs, and lists the nodes in join order for each node that asks.
package program

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/alecthomas/kong"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/internal/command"
	"gossiprpc/internal/config"
	"gossiprpc/internal/host"
	"gossiprpc/internal/metrics"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/wire"
	"gossiprpc/provider/registry"
)

// Main runs the command as this process, and returns the exit code.
func Main(args []string) int { return run(context.Background(), args, os.Stdin, os.Stdout, os.Stderr) }

const description = `Tells nodes which protocol to run and who has joined.

Examples:
  provider --config config_files/provider.json --version scrr
  provider --version random --port 9001 --advertise 127.0.0.1

Settings come from a flag, the variable named beside it, the config file or the
default, in that order.`

type flags struct {
	command.Flags
	Version string `help:"Protocol of the cluster: one of ${protocols}, in any letter case. A missing or unknown one means random." placeholder:"PROTOCOL"`
	Port    int    `help:"Port to listen on." default:"9000"`
}

// protocols has the names for --help.
var protocols = kong.Vars{"protocols": strings.Join(catalog.Choices(), ", ")}

// run runs the command until ctx or a signal ends it, and returns the exit code.
func run(ctx context.Context, args []string, _ io.Reader, stdout, stderr io.Writer) int {
	var f flags
	return command.Program{
		Name: "provider", Description: description, Flags: &f, Options: []kong.Option{protocols},
		Run: func(ctx context.Context, stdout, stderr io.Writer) error { return f.run(ctx, stdout, stderr) },
	}.Main(ctx, args, stdout, stderr)
}

// run serves until ctx ends.
func (f flags) run(ctx context.Context, stdout, stderr io.Writer) error {
	known := strings.Join(catalog.Choices(), ", ")
	p, err := f.Prepare(ctx, f.Port, stderr)
	if err != nil {
		return err
	}
	if f.Version == "" {
		f.Version = "random"
		fmt.Fprintf(stdout, "--version is not set, so the cluster runs random. The choices are %s.\n", known)
	}
	spec, ok := catalog.ByName(f.Version)
	if !ok {
		p.Log.Warn("unknown --version, running random as the original does", "version", f.Version, "known", known)
		spec, _ = catalog.ByName("random")
		meant := ""
		if near := config.Nearest(f.Version, catalog.Choices()); near != "" {
			meant = fmt.Sprintf(" Did you mean %s?", near)
		}
		fmt.Fprintf(stdout, "--version %q is unknown, so the cluster runs random, as the original does.%s\n", f.Version, meant)
	}
	if catalog.StyleOf(spec) == catalog.Library {
		return fmt.Errorf("--version %s: want one of %s. The library's protocol needs no provider: "+
			"give each node --protocol library and --seeds", f.Version, known)
	}
	if len(catalog.Changed(spec)) > 0 {
		return fmt.Errorf("--version %s: want %s here, and the parameters in each node's --set", f.Version, catalog.Family(spec))
	}
	c := registry.Config{Protocol: spec.Name}
	m, err := registry.NewProvider(c)
	if err != nil {
		return err
	}
	if p.Record, err = f.NewRecording(recording.Provider, p.Self, c); err != nil {
		return err
	}
	h := host.New(p.Record.Wrap(m), host.Options{Out: stdout, Logger: p.Log, Admit: p.Gate.Admit})
	var numbers *metrics.Metrics
	if f.Metrics != "" {
		numbers = newMetrics(h, m, c.Protocol)
	}
	return p.Run(ctx, numbers, p.Serve(numbers.Measure(wire.ProviderMethods(h)), h.Run))
}

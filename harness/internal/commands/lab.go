package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/lab/server"
	"gossiprpc/harness/sim"
)

// LabExport writes a page that shows a run into the run's folder. The page is one file and
// needs no server.
func LabExport(ctx context.Context, out io.Writer, run string) error {
	path, err := server.Export(ctx, run)
	if path != "" {
		fmt.Fprintln(out, path)
	}
	return replayError(err)
}

// LabOpen shows runs in a browser, on a common time axis, until it is interrupted.
func LabOpen(ctx context.Context, out io.Writer, runs ...string) error {
	if slices.Contains(runs, "") {
		return settings.Wrongf("no run given: want its folder, such as runs/20261124-215526-single-rr-8")
	}
	return replayError(server.Open(ctx, runs, func(address string) {
		fmt.Fprintf(out, "%s/\n(Ctrl-C ends it)\n", address)
	}))
}

// LabSite writes a lab that any web server for static files can serve.
func LabSite(ctx context.Context, out io.Writer, dir string) error {
	if dir == "" {
		return settings.WrongUse{Err: errors.New("no folder given, want one such as site")}
	}
	if err := server.Site(ctx, dir); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s: ready for any web server, such as: python3 -m http.server -d %[1]s\n", dir)
	fmt.Fprintf(out, "%s works without one: open it in a browser\n", filepath.Join(dir, server.OfflinePage))
	return nil
}

// Course serves the course to a browser on this machine, until it is interrupted. The port 0 stands for the usual
// one, or else any. Another port must be free, because browsers keep a student's progress by address.
func Course(ctx context.Context, out io.Writer, port int) error {
	wanted := server.CourseAddress
	if port != 0 {
		wanted = fmt.Sprint("127.0.0.1:", port)
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", wanted)
		if err == nil {
			err = l.Close()
		}
		if err != nil {
			return settings.Wrongf("--port %d: want a free port from 1 to 65535: %w", port, err)
		}
	}
	fmt.Fprintln(out, "preparing the simulator, which can take a minute the first time")
	return server.Course(ctx, wanted, func(address string) {
		fmt.Fprintf(out, "open %s/ in a browser\n(Ctrl-C ends it)\n", address)
	})
}

// ServeLab starts a cluster on this machine and shows it, with controls, until it is
// interrupted.
func ServeLab(ctx context.Context, out io.Writer, v settings.Values) error {
	o, err := Prepare(ctx, out, v)
	if err != nil {
		return err
	}
	if v.Nodes > server.MostNodes {
		return v.Errorf("NODES", "the lab shows 2 to %d nodes", server.MostNodes)
	}
	o.Explain = false
	simulated, paced := o.Backend.(sim.Backend)
	if paced {
		simulated.Live = true
		o.Backend = simulated
	} else if o.Backend.Name() != "local" && !Containers.Follow(o.Backend) {
		return v.Errorf("BACKEND", "the lab cannot follow its records, want any other")
	}
	return server.Run(ctx, o, paced, func(address string) {
		fmt.Fprintf(out, "\n%s\n(Ctrl-C ends it; anyone who knows this address can control the cluster)\n\n", address)
	})
}

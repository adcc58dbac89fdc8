// Package image builds the project's container image with the docker command. If the base
// images in the Dockerfile cannot be pulled, it first builds stand-ins for them from this
// machine's apt mirror and Go installation.
package image

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/buildinfo"
)

// ErrNoEngine is wrapped if there is no docker command, or if no Docker engine answers it.
var ErrNoEngine = errors.New("no docker engine")

// Recipe says what to build. All fields but Dir are optional.
type Recipe struct {
	Dir       string    // the repository
	Tag       string    // of the image; default: "gossip"
	BuildBase string    // image with Go; default: the Dockerfile's
	RunBase   string    // image with bash and useradd; default: the Dockerfile's
	Out       io.Writer // for progress messages; default: discarded
}

// MaxAdded is the tests' limit for the bytes that the image adds to its base.
const MaxAdded = 50 << 20

// Build builds the image. It uses existing stand-ins again. It replaces an image of another project only if o.Tag
// names it.
func Build(ctx context.Context, o Recipe) error {
	if o.Tag == "" && exists(ctx, "gossip") {
		if _, err := ownLabels(ctx, "gossip"); err != nil {
			return err
		}
	}
	o.Tag = cmp.Or(o.Tag, "gossip")
	if o.Out == nil {
		o.Out = io.Discard
	}
	if _, err := tools.Output(ctx, "docker", "version", "--format", "{{.Server.Version}}"); err != nil {
		return fmt.Errorf("%w: %w", ErrNoEngine, err)
	}
	text, err := os.ReadFile(filepath.Join(o.Dir, "Dockerfile"))
	if err != nil {
		return err
	}
	bases, err := o.bases(ctx, string(text))
	if err != nil {
		return err
	}
	source, err := Source(o.Dir)
	if err != nil {
		return err
	}
	args := []string{
		"build", "--force-rm", "-t", o.Tag, "--label", sourceLabel + "=" + source,
		"--label", "org.opencontainers.image.version=" + buildinfo.Release,
		"--build-arg", "BUILD_BASE=" + bases.build, "--build-arg", "RUN_BASE=" + bases.run,
	}
	if proxy, err := tools.Output(ctx, "go", "env", "GOPROXY"); err == nil {
		args = append(args, "--build-arg", "GOPROXY="+proxy)
	}
	if strings.HasPrefix(bases.build, buildStandIn) {
		o.BuildBase, o.RunBase = bases.build, bases.run
		// The module proxy may be reachable only from this machine's own network.
		args = append(args, "--network", "host")
	}
	args = append(args, "--label", basesLabel+"="+o.BuildBase+" "+o.RunBase)
	fmt.Fprintf(o.Out, "building %s from %s and %s\n", o.Tag, bases.build, bases.run)
	build := exec.CommandContext(ctx, "docker", append(args, o.Dir)...)
	build.Stdout, build.Stderr = o.Out, o.Out
	if err := build.Run(); err != nil {
		return fmt.Errorf("build image %s: %w", o.Tag, err)
	}
	return nil
}

type baseImages struct{ build, run string }

// bases returns the images to build from: those in o, those that the Dockerfile names, or
// stand-ins.
func (o Recipe) bases(ctx context.Context, dockerfile string) (baseImages, error) {
	b := baseImages{build: o.BuildBase, run: o.RunBase}
	for name, base := range map[string]*string{"BUILD_BASE": &b.build, "RUN_BASE": &b.run} {
		if *base != "" {
			continue
		}
		def, ok := argument(dockerfile, name)
		if !ok {
			return baseImages{}, fmt.Errorf("the Dockerfile has no line ARG %s=IMAGE", name)
		}
		*base = def
	}
	err := o.fetch(ctx, b.build, b.run)
	if err == nil {
		return b, nil
	}
	if o.BuildBase != "" || o.RunBase != "" {
		// The user has chosen these images, so nothing else may replace them.
		return baseImages{}, err
	}
	fmt.Fprintf(o.Out, "%v: making stand-ins for the base images on this machine\n", err)
	return o.standIns(ctx)
}

// fetch pulls the images that this machine does not have yet.
func (o Recipe) fetch(ctx context.Context, names ...string) error {
	for _, name := range names {
		if exists(ctx, name) {
			continue
		}
		if _, err := tools.Output(ctx, "docker", "pull", "--quiet", name); err != nil {
			return fmt.Errorf("base image %s: %w", name, err)
		}
	}
	return nil
}

func exists(ctx context.Context, name string) bool {
	_, err := tools.InspectImage(ctx, name, "{{.Id}}")
	return err == nil
}

// argument returns the default of an ARG in a Dockerfile.
func argument(dockerfile, name string) (string, bool) {
	m := regexp.MustCompile(`(?m)^ARG ` + regexp.QuoteMeta(name) + `=(\S+)\s*$`).FindStringSubmatch(dockerfile)
	if m == nil {
		return "", false
	}
	return strings.Trim(m[1], `"`), true
}

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/support/tools"
)

const (
	composeModule  = "github.com/docker/compose/v5"
	composeVersion = "v5.8.1"
)

// withComposePlugin repeats the tests that call Compose, with its latest release. Without an engine or an image, the
// result is unknown.
func withComposePlugin(ctx context.Context, out io.Writer, s suite, image string) (results, error) {
	if err := (&docker.Backend{Image: image}).Available(ctx); err != nil {
		return nil, commands.Unknown("no tests with Compose %s: %w", composeVersion, err)
	}
	plugin, err := ownCompose(ctx, out)
	if err != nil {
		return nil, fmt.Errorf("build Compose %s: %w", composeVersion, err)
	}
	s.packages, s.env = []string{"./harness/e2e/byhand"}, append(slices.Clone(s.env), "TEST_COMPOSE="+plugin)
	s.flags = append(slices.Clone(s.flags), "-skip", "TestLifeUnderSwarm") // it takes minutes, and calls no Compose
	return s.run(ctx, out)
}

// ownCompose returns the path of that Compose, and builds it first if it is missing. Like the linter, it stays out of
// go.mod. Docker does not look for plug-ins in that folder, so the user's docker compose is unchanged.
func ownCompose(ctx context.Context, out io.Writer) (string, error) {
	plugin := filepath.Join(toolFolder(), "compose-"+composeVersion, "docker-compose")
	if v, err := tools.Output(ctx, plugin, "version"); err == nil && strings.Contains(v, composeVersion) {
		return plugin, nil
	}
	fmt.Fprintf(out, "building Compose %s, which takes some minutes, once\n", composeVersion)
	// go install refuses a module with exclude directives, so Compose is built in its own folder of the module cache.
	const module = composeModule + "@" + composeVersion
	env := []string{"GOWORK=off", "CGO_ENABLED=0", lessGC}
	if _, err := tools.OutputIn(ctx, os.TempDir(), env, "go", "mod", "download", module); err != nil {
		return "", err
	}
	cache, err := tools.Output(ctx, "go", "env", "GOMODCACHE")
	if err != nil {
		return "", err
	}
	return plugin, command(ctx, out, env, "go", "build", "-C", filepath.Join(cache, module), "-buildvcs=false",
		"-ldflags=-X="+composeModule+"/internal.Version="+composeVersion, "-o", plugin, "./cmd")
}

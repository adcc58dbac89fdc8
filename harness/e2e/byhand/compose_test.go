//go:build !windows

package byhand

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
)

// pluginVariable may have the absolute path of a build of Compose. The tests then use it instead of this machine's
// Compose. test:all runs them both ways.
const pluginVariable = "TEST_COMPOSE"

// needsCompose skips the test if there is no Compose. It installs the one in [pluginVariable] for this test only.
func needsCompose(t *testing.T) {
	t.Helper()
	plugin := os.Getenv(pluginVariable)
	if plugin == "" {
		needs.Program(t, "sh", "-c", compose("docker compose version"))
		return
	}
	// The new folder lacks the user's contexts, so the engine is named directly.
	host, err := tools.Output(t.Context(), "docker", "context", "inspect", "--format", "{{.Endpoints.docker.Host}}")
	_, errPlugin := os.Stat(plugin)
	folder := filepath.Join(t.TempDir(), "cli-plugins")
	if err := errors.Join(err, errPlugin, os.Mkdir(folder, 0o700),
		os.Symlink(plugin, filepath.Join(folder, "docker-compose"))); err != nil {
		t.Fatal(err)
	}
	t.Setenv("DOCKER_CONFIG", filepath.Dir(folder))
	t.Setenv("DOCKER_CONTEXT", "")
	t.Setenv("DOCKER_HOST", host)
}

// composeCommand returns the command of the Compose under test.
func composeCommand() string {
	if _, err := exec.LookPath("docker-compose"); err == nil && os.Getenv(pluginVariable) == "" {
		return "docker-compose"
	}
	return "docker compose"
}

// compose makes a command line use the Compose under test.
func compose(line string) string {
	return strings.ReplaceAll(line, "docker compose ", composeCommand()+" ")
}

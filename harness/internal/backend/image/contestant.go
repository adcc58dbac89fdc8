package image

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os/exec"
	"strings"

	"gossiprpc/harness/internal/support/tools"
)

// Provide returns an image with another system: the wanted one if it is here or can be pulled, and else base with
// these Debian packages. It builds such an image once. wanted or packages may be empty.
func Provide(ctx context.Context, out io.Writer, wanted, base string, packages []string) (string, error) {
	list := strings.Join(packages, " ")
	built := fmt.Sprintf("gossip-contestant:%.6x", sha256.Sum256([]byte(list)))
	switch {
	case wanted == "" && list == "":
		return base, nil
	case wanted != "" && exists(ctx, wanted):
		return wanted, nil
	case wanted != "":
		fmt.Fprintf(out, "pulling the image %s\n", wanted)
		if _, err := tools.Output(ctx, "docker", "pull", "--quiet", "--", wanted); err == nil || list == "" {
			return wanted, err
		}
		fmt.Fprintf(out, "%s cannot be pulled, so Debian's %s takes its place\n", wanted, list)
	}
	if exists(ctx, built) {
		return built, nil
	}
	fmt.Fprintf(out, "building %s from %s and Debian's %s\n", built, base, list)
	// The apt mirror may be reachable only from this machine's own network.
	build := exec.CommandContext(ctx, "docker", "build", "--network", "host", "--force-rm", "-t", built, "-")
	build.Stdin = strings.NewReader("FROM " + base + "\nUSER root\nRUN apt-get update && DEBIAN_FRONTEND=noninteractive " +
		"apt-get install -y --no-install-recommends " + list + " && rm -rf /var/lib/apt/lists\nUSER nobody\n")
	if text, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build an image with %s: %w\n%s", list, err, text[max(0, len(text)-1000):])
	}
	return built, nil
}

// Ask runs a bash command in a container of an image, without a network, and returns its output.
func Ask(ctx context.Context, image, command string) (string, error) {
	return tools.Output(ctx, "docker", "run", "--rm", "--network", "none", "--entrypoint", "bash", image, "-c", command)
}

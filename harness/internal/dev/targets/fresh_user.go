package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"runtime"

	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/support/tools"
)

// asNewcomer runs README's test command on a copy of the source, as an ordinary user who has only Go. All other checks
// run with many tools, and in CI as root. The container of the project's image borrows this machine's Go and modules.
func asNewcomer(ctx context.Context, out io.Writer, image string) error {
	missing := (&docker.Backend{Image: image}).Available(ctx)
	if runtime.GOOS != "linux" {
		missing = errors.New("a container cannot run this machine's Go, want Linux")
	}
	if missing != nil {
		return commands.Unknown("not checked: %w", missing)
	}
	source, errSource := os.Getwd()
	root, errRoot := tools.Output(ctx, "go", "env", "GOROOT")
	modules, errModules := tools.Output(ctx, "go", "env", "GOMODCACHE")
	if err := errors.Join(errSource, errRoot, errModules, downloadModules(ctx, out)); err != nil {
		return err
	}
	const script = `mkdir clone && cd clone && tar -cC /source --exclude ./.git --exclude ./runs . | tar -x && ` +
		`PATH=/go/bin:/usr/bin:/bin GOMODCACHE=/modules GOPROXY=off exec go tool mage test`
	return command(ctx, out, nil, "docker", "run", "--rm", "--init", "--network", "none",
		"-v", source+":/source:ro", "-v", root+":/go:ro", "-v", modules+":/modules:ro",
		cmp.Or(image, "gossip"), "sh", "-c", script)
}

// asLaptop runs README's test command in a clone as Git for Windows makes it, and with the single loopback address of
// macOS. Only the relays keep their addresses, because they run on Linux alone. The clone has what is committed.
func asLaptop(ctx context.Context, out io.Writer) error {
	if _, err := tools.Output(ctx, "unshare", "--net", "ip", "link"); err != nil {
		return commands.Unknown("not checked, want root on Linux: %w", err)
	}
	if err := downloadModules(ctx, out); err != nil {
		return err
	}
	const script = `clone=$(mktemp -d); trap 'rm -rf "$clone"' EXIT
git clone --quiet --config core.autocrlf=true . "$clone"; cd "$clone"
ip link set lo up; ip address del 127.0.0.1/8 dev lo
for a in 127.0.0.1/32 127.0.1.1/24 127.0.2.1/24 127.1.0.1/16 127.2.0.1/16; do ip address add $a dev lo; done
go tool mage test`
	return command(ctx, out, []string{"CI=", "GOPROXY=off"}, "unshare", "--net", "sh", "-ec", script)
}

// downloadModules prepares for tests without a network.
func downloadModules(ctx context.Context, out io.Writer) error {
	return command(ctx, out, nil, "go", "mod", "download")
}

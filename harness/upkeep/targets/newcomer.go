package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"

	"gossiprpc/harness/backend/docker"
	"gossiprpc/harness/tasks/tools"
)

// asNewcomer runs README's test command on a copy of the source, as an ordinary user who has only Go. All other checks
// run with many tools, and in CI as root. The container of the project's image borrows this machine's Go and modules.
func asNewcomer(ctx context.Context, out io.Writer, image string) error {
	missing := (&docker.Backend{Image: image}).Available(ctx)
	if runtime.GOOS != "linux" {
		missing = errors.New("a container cannot run this machine's Go, want Linux")
	}
	if missing != nil && !inCI() {
		fmt.Fprintf(out, "not checked: %v\n", missing)
		return nil
	}
	source, errSource := os.Getwd()
	root, errRoot := tools.Output(ctx, "go", "env", "GOROOT")
	modules, errModules := tools.Output(ctx, "go", "env", "GOMODCACHE")
	if err := errors.Join(missing, errSource, errRoot, errModules); err != nil {
		return err
	}
	const script = `mkdir clone && cd clone && tar -cC /source --exclude ./.git --exclude ./runs . | tar -x && ` +
		`PATH=/go/bin:/usr/bin:/bin GOMODCACHE=/modules GOPROXY=off exec go tool mage test`
	return command(ctx, out, nil, "docker", "run", "--rm", "--init", "--network", "none",
		"-v", source+":/source:ro", "-v", root+":/go:ro", "-v", modules+":/modules:ro",
		cmp.Or(image, "gossip"), "sh", "-c", script)
}

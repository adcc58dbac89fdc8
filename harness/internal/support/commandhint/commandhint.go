// Package commandhint writes the commands that messages suggest to the user. A user has the program
// gossiprpc, or a checkout in which mage runs the same tasks.
package commandhint

import (
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime"
	"strings"
	"sync"

	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/shell"
)

// Command returns a command line that the user can type: this program with arguments, or a mage
// target if mage has started this program.
func Command(arguments, target string) string {
	if os.Getenv(targets.Mage) != "" {
		return "go tool mage " + target
	}
	return Program() + " " + arguments
}

var plain = regexp.MustCompile(`^[\w./:,+=@%-]+$`)

// Path returns a path, or any other argument, as the user must type it in a command: in quotes if a shell would split
// or expand it.
func Path(path string) string {
	switch windows := runtime.GOOS == "windows"; {
	case plain.MatchString(path), windows && plain.MatchString(strings.NewReplacer(`\`, "/", "~", "_").Replace(path)):
		return path
	case windows:
		return `"` + path + `"`
	}
	return shell.Quote(path)
}

type finalWarningsKey struct{}

// KeepLast returns a context that collects the lines of [Last], and a function that prints each of them once.
func KeepLast(ctx context.Context, out io.Writer) (_ context.Context, flush func()) {
	lines := new(sync.Map)
	return context.WithValue(ctx, finalWarningsKey{}, lines), func() {
		for line := range lines.Range {
			fmt.Fprintln(out, line)
		}
	}
}

// Last keeps a warning for the end of a command, where people read the result. Without [KeepLast] it prints it now.
func Last(ctx context.Context, out io.Writer, line string) {
	if lines, ok := ctx.Value(finalWarningsKey{}).(*sync.Map); ok {
		lines.Store(line, true)
		return
	}
	fmt.Fprintln(out, line)
}

package hint

import (
	"context"
	"fmt"
	"io"
	"sync"
)

type lastKey struct{}

// KeepLast returns a context that collects the lines of [Last], and a function that prints each of them once.
func KeepLast(ctx context.Context, out io.Writer) (_ context.Context, flush func()) {
	lines := new(sync.Map)
	return context.WithValue(ctx, lastKey{}, lines), func() {
		for line := range lines.Range {
			fmt.Fprintln(out, line)
		}
	}
}

// Last keeps a warning for the end of a command, where people read the result. Without [KeepLast] it prints it now.
func Last(ctx context.Context, out io.Writer, line string) {
	if lines, ok := ctx.Value(lastKey{}).(*sync.Map); ok {
		lines.Store(line, true)
		return
	}
	fmt.Fprintln(out, line)
}

// Command take makes the pictures in docs/pictures, for go tool mage dev lab:pictures. It is a program of its own, so
// that the other targets do not wait for chromedp to compile.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"gossiprpc/harness/internal/dev/pictures"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := pictures.Task(ctx, os.Stdout, "docs/pictures")
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

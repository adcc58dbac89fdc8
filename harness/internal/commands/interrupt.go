package commands

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"

	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/mage"
	"gossiprpc/internal/command"
)

// exitNoReader is the exit code that shells show for a process that SIGPIPE has ended.
const exitNoReader = 141

// ErrNoReader is the error of a command whose output has lost its reader, as with "| head". It needs no message.
var ErrNoReader error = exitError{exitNoReader, errors.New("the output has no reader")}

// Interruptible runs a command, and returns its error as [Ended] does. The command's context ends at the first SIGINT,
// SIGTERM or SIGHUP, with mage, or when its output has lost its reader. In each case the command can still save its
// finished work. A second SIGINT ends the process at once.
func Interruptible(run func(context.Context) error) error {
	interrupted, release := signal.NotifyContext(context.Background(), os.Interrupt)
	defer release()
	context.AfterFunc(interrupted, release)
	hungUp, releaseHangUp := command.WithHangUp(interrupted)
	defer releaseHangUp()
	signalled, releaseTerm := signal.NotifyContext(hungUp, syscall.SIGTERM)
	defer releaseTerm()
	mage.EndWithMage(releaseTerm)
	ctx, lostReader := whileRead(signalled)
	ctx, flush := commandhint.KeepLast(ctx, os.Stderr)
	err := Ended(ctx, run(ctx))
	flush()
	if lostReader() && signalled.Err() == nil {
		return ErrNoReader
	}
	return err
}

// brokenPipes receives SIGPIPE until the process ends, so that not even the last message can change the exit code.
var brokenPipes = make(chan os.Signal, 1)

// whileRead returns a context that ends when a write finds that standard output or standard error has no reader. The
// caller must call lost, which stops the watch and reports whether that has happened.
func whileRead(ctx context.Context) (_ context.Context, lost func() bool) {
	signal.Notify(brokenPipes, syscall.SIGPIPE)
	ctx, cancel := context.WithCancel(ctx)
	broken, result := make(chan os.Signal, 1), make(chan bool, 1)
	signal.Notify(broken, syscall.SIGPIPE)
	go func() {
		defer close(result)
		defer cancel()
		for range broken {
			if outputIsBroken() { // a closed connection gives the same signal
				result <- true
				return
			}
		}
	}()
	return ctx, func() bool {
		signal.Stop(broken)
		close(broken)
		return <-result
	}
}

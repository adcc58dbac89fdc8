//go:build !unix

package tasks

// outputIsBroken is never called, because this system has no SIGPIPE.
func outputIsBroken() bool { return false }

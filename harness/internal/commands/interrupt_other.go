//go:build !unix

package commands

// outputIsBroken is never called, because this system has no SIGPIPE.
func outputIsBroken() bool { return false }

// Package attacks tests real processes with the calls that a stranger could send. The processes
// must stay within their limits (see SECURITY.md), keep running, and still answer other
// callers.
package attacks

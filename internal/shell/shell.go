// Package shell writes arguments for the command lines of Unix shells.
package shell

import "strings"

// Quote returns text as one word that a shell does not expand.
func Quote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

//go:build !linux

package regular

// hasACL returns false: access control lists are detected only on Linux.
func hasACL(string) bool { return false }

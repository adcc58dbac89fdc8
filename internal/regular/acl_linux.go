package regular

import (
	"errors"
	"syscall"
)

// hasACL reports whether a file may have an access control list, which its mode does not show.
func hasACL(path string) bool {
	_, err := syscall.Getxattr(path, "system.posix_acl_access", nil)
	return !errors.Is(err, syscall.ENODATA) && !errors.Is(err, syscall.ENOTSUP)
}

//go:build aix || linux || solaris

package command

import "golang.org/x/sys/unix"

const getTermios = unix.TCGETS

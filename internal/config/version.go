package config

import (
	"fmt"
	"runtime"
	"runtime/debug"
)

// release is the version of a release archive. The linker sets it.
var release string

// Version returns what the program was built from: the module's version, the commit if it is known,
// and Go's version.
func Version() string {
	if release != "" {
		return fmt.Sprintf("%s, %s", release, runtime.Version())
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	v := info.Main.Version
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			v += " " + s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			v += " modified"
		}
	}
	return fmt.Sprintf("%s, %s", v, info.GoVersion)
}

// Package buildinfo has the project's version. It imports little, because the browser's simulator includes it.
package buildinfo

import (
	"fmt"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
)

// Release is the version number of this source. docs/UPGRADING.md says what it promises.
const Release = "1.4.0"

// commit is the commit of a release archive. The linker sets it.
var commit string

// Version returns what the program was built from, such as "1.0.0+0123456789ab, go1.27.5". The part after the plus sign
// is the commit, and is left out if that is unknown.
func Version() string {
	v := Release
	if commit != "" {
		v += "+" + commit
	} else if info, ok := debug.ReadBuildInfo(); ok {
		v += origin(info)
	}
	return v + ", " + runtime.Version()
}

// origin returns what the go command knows of a program's source, as a suffix for the version number.
func origin(info *debug.BuildInfo) string {
	vcs := map[string]string{}
	for _, s := range info.Settings {
		vcs[s.Key] = s.Value
	}
	revision := fmt.Sprintf("%.12s", vcs["vcs.revision"])
	if vcs["vcs.modified"] == "true" {
		revision += "-modified"
	}
	type here struct{}
	switch ours := strings.HasPrefix(reflect.TypeFor[here]().PkgPath(), info.Main.Path+"/"); {
	case info.Main.Sum != "" && info.Main.Version != "v"+Release: // downloaded by go install
		return fmt.Sprintf(" in %s %s", info.Main.Path, info.Main.Version)
	case vcs["vcs.revision"] == "":
		return ""
	case !ours: // the commit is that of a user's detector
		return fmt.Sprintf(" in %s %s", info.Main.Path, revision)
	}
	return "+" + revision
}

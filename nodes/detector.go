package nodes

import (
	"cmp"
	_ "embed"
	"fmt"
	"go/version"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"

	"golang.org/x/mod/modfile"
)

var (
	//go:embed detector/detector.go.txt
	detectorFile string
	//go:embed detector/main.go.txt
	mainFile string
)

// module is the path of this module, which changes when it is published.
var module = path.Dir(reflect.TypeFor[file]().PkgPath())

// BeginDetector writes a Go module with a failure detector of this name to a folder, as [Begin] writes a node.
// The module needs this project's source. If source is empty, it takes the published version that this program is,
// or the folder source beside the program, or the folder in which the program was built.
func BeginDetector(name, folder, source string) ([]string, error) {
	needs, err := requirements(name, source)
	if err != nil {
		return nil, err
	}
	return write(folder, append([]file{
		{"detector.go", []byte(strings.ReplaceAll(detectorFile, "NAME", name))}, {"main.go", []byte(mainFile)},
	}, needs...))
}

// requirements returns go.mod and go.sum. They repeat those of the source, so that Go need not search for anything.
func requirements(name, source string) ([]file, error) {
	source = cmp.Or(source, OwnSource())
	own := "detector/" + name // a bare name could be that of a standard package
	if info, ok := debug.ReadBuildInfo(); ok && source == "" && info.Main.Sum != "" {
		return []file{{"go.mod", publishedGoMod(own, info)}}, nil
	}
	if !isSource(source) {
		return nil, fmt.Errorf("no source code of %s in %q, want --source with the folder of a checkout",
			module, source)
	}
	source, err := filepath.Abs(source)
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(filepath.Join(source, "go.mod"))
	if err != nil {
		return nil, err
	}
	sums, err := os.ReadFile(filepath.Join(source, "go.sum"))
	if err != nil {
		return nil, err
	}
	mod, err := modfile.ParseLax("go.mod", text, nil)
	if err != nil {
		return nil, err
	}
	text = fmt.Appendf(nil, "module %s\n\ngo %s\n\nrequire %s v0.0.0\n\nreplace %[3]s => %[4]s\n\nrequire (\n",
		own, mod.Go.Version, module, modfile.AutoQuote(source))
	for _, r := range mod.Require {
		text = fmt.Appendf(text, "\t%s %s // indirect\n", r.Mod.Path, r.Mod.Version)
	}
	return []file{{"go.mod", append(text, ")\n"...)}, {"go.sum", sums}}, nil
}

// publishedGoMod returns a go.mod that requires the published version of this program. Its Go is the one that has
// built the program, so it is new enough for that version.
func publishedGoMod(own string, info *debug.BuildInfo) []byte {
	built, _, _ := strings.Cut(info.GoVersion, " ") // a distribution may add its name
	return fmt.Appendf(nil, "module %s\n\ngo %s.0\n\nrequire %s %s\n",
		own, strings.TrimPrefix(version.Lang(built), "go"), module, info.Main.Version)
}

// OwnSource returns the folder with this program's source, or "" if there is none or Go downloads it.
func OwnSource() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Sum != "" {
		return ""
	}
	if program, err := os.Executable(); err == nil {
		program, err = filepath.EvalSymlinks(program)
		if err == nil && isSource(filepath.Join(program, "..", "source")) {
			return filepath.Join(program, "..", "source")
		}
	}
	if _, self, _, ok := runtime.Caller(0); ok && filepath.IsAbs(self) && isSource(filepath.Join(self, "..", "..")) {
		return filepath.Join(self, "..", "..")
	}
	return ""
}

func isSource(folder string) bool {
	text, err := os.ReadFile(filepath.Join(folder, "go.mod"))
	return err == nil && modfile.ModulePath(text) == module
}

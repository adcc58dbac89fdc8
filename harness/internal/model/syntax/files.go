package syntax

import (
	"bytes"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/txtar"
)

// UnusedFile returns the first line such as "-- part 2 --" that begins a file which no command uses. It is probably a
// heading, and the lines below it would never run. The line's Err is nil if all files are used.
func (s Script) UnusedFile() Line {
	if slices.ContainsFunc(s.Files, isLesson) {
		return Line{}
	}
	number := len(s.source)
	for _, f := range s.Files {
		if !s.usesFile(f) {
			return Line{Number: number, Err: fmt.Errorf(`"-- %s --" begins an embedded file that no command uses, so the `+
				`lines below it would not run; for a heading, write "# %[1]s"`, f.Name)}
		}
		number += 1 + bytes.Count(f.Data, []byte("\n"))
	}
	return Line{}
}

// isLesson reports whether a file makes its script a lesson of the course, which reads all the files.
func isLesson(f txtar.File) bool {
	return f.Name == "lesson" && bytes.Contains(f.Data, []byte("title:"))
}

// withoutFiles are those of [EngineCommands] that take no file.
var withoutFiles = strings.Fields("env skip stderr stdout stop ttyout wait")

// usesFile reports whether a command may use an embedded file. A program or a variable can lead to any file, so that
// suffices unless the file has commands for the cluster. Such a file must be named.
func (s Script) usesFile(f txtar.File) bool {
	name := regexp.QuoteMeta(strings.ToValidUTF8(path.Base(f.Name), ""))
	names := regexp.MustCompile(`(^|[^\w.-])` + name + `($|[^\w.-])`).MatchString
	forCluster := func(l Line) bool { return Lookup(l.Command).Name != "" }
	isScript := slices.ContainsFunc(Parse(f.Data).Lines, forCluster)
	inOtherFile := slices.ContainsFunc(s.Files, func(o txtar.File) bool { return o.Name != f.Name && names(string(o.Data)) })
	for i, l := range s.Expand(nil) {
		if !slices.Contains(EngineCommands, l.Command) || slices.Contains(withoutFiles, l.Command) {
			continue
		}
		indirect := l.Command == "exec" || len(s.Lines[i].Variables()) > 0 || strings.Contains(f.Name, "/")
		if slices.ContainsFunc(l.Args, names) || indirect && (!isScript || inOtherFile) {
			return true
		}
	}
	return false
}

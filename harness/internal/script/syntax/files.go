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

// unusedFile returns the first line such as "-- part 2 --" that begins a file which nothing uses. It is probably a
// heading, and the text below it would be ignored. The line's Err is nil if there is no such file.
func (s Script) unusedFile() Line {
	if len(s.Files) == 0 || slices.ContainsFunc(s.Files, isLesson) {
		return Line{}
	}
	uses, number := s.fileUses(), len(s.source)
	for _, f := range s.Files {
		commands := slices.DeleteFunc(Parse(f.Data).Lines, func(l Line) bool { return !isCommand(l) })
		if len(bytes.TrimSpace(f.Data)) > 0 && !uses.include(f, commands) {
			lost := `its text would be ignored; for a comment, begin each line with #`
			if len(commands) > 0 {
				lost = fmt.Sprintf(`the command %s in line %d would not run; for a heading, write "# %s"`,
					commands[0].Command, number+commands[0].Number, f.Name)
			}
			err := fmt.Errorf(`"-- %s --" begins an embedded file that no command uses, so %s`, f.Name, lost)
			return Line{Number: number, Err: err}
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

// isCommand reports whether a line of an embedded file is a valid command. Prose may begin with the same word, as in
// "Kill the last node" or "Wait a minute." A check counts even with a mistake, because the run could pass without it.
func isCommand(l Line) bool {
	if l.written == "await" || l.written == "expect" {
		return true
	}
	isName := func(arg string) bool { return processName.MatchString(arg) || strings.ContainsAny(arg, "$'") }
	return Exists(l.Command) && Check(l.Command, l.Args) == nil && !punctuation.MatchString(join(l.Command, l.Args)) &&
		(!Lookup(l.Command).Has(OnNodes) || isName(l.Args[0]))
}

var (
	// punctuation matches a word with a punctuation mark after it, before any quote.
	punctuation = regexp.MustCompile(`^[^']*\pL[.,:?!]( |$)`)
	// namePart matches a usual file name, or one character of an unusual one.
	namePart = regexp.MustCompile(`[\w.-]+|\S`)
)

// nameKeys returns the parts of a text, and each pair of neighbours for names such as "part 2".
func nameKeys(text string) []string {
	keys := namePart.FindAllString(text, -1)
	for i := range len(keys) - 1 {
		keys = append(keys, keys[i]+" "+keys[i+1])
	}
	return keys
}

// nameIndex counts the possible file names in some texts.
type nameIndex map[string]int

func (x nameIndex) add(text string) nameIndex {
	for _, part := range nameKeys(text) {
		x[part]++
	}
	return x
}

// has reports whether the texts name a file, apart from those of them that are also in except.
func (x nameIndex) has(file string, except nameIndex) bool {
	absent := func(part string) bool { return x[part] == except[part] }
	return !slices.ContainsFunc(nameKeys(path.Base(file)), absent)
}

// fileUses says how the commands of a script can reach its embedded files.
type fileUses struct {
	inArgs, inFiles nameIndex
	// some is true if any command takes a file, and indirect if such a command runs a program or has a variable.
	some, indirect bool
}

func (s Script) fileUses() *fileUses {
	u := &fileUses{inArgs: nameIndex{}, inFiles: nameIndex{}}
	for i, l := range s.Expand(nil) {
		if slices.Contains(EngineCommands, l.Command) && !slices.Contains(withoutFiles, l.Command) {
			u.some, u.indirect = true, u.indirect || l.Command == "exec" || len(s.Lines[i].Variables()) > 0
			for _, arg := range l.Args {
				u.inArgs.add(arg)
			}
		}
	}
	for _, f := range s.Files {
		u.inFiles.add(string(f.Data))
	}
	return u
}

// include reports whether a command may use a file that has these commands. A program or a variable can lead to any
// file, so that suffices unless the file has commands for the cluster. Such a file must be named.
func (u *fileUses) include(f txtar.File, commands []Line) bool {
	isScript := slices.ContainsFunc(commands, func(l Line) bool { return Lookup(l.Command).Name != "" })
	indirect := u.indirect || u.some && strings.Contains(f.Name, "/")
	return u.inArgs.has(f.Name, nil) ||
		indirect && (!isScript || u.inFiles.has(f.Name, nameIndex{}.add(string(f.Data))))
}

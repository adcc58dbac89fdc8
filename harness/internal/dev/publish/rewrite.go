package publish

import (
	"bytes"
	"fmt"
	"go/format"
	"go/scanner"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/mod/modfile"
)

// modulePathRewriter gives a module another path.
type modulePathRewriter struct {
	from, to string
	imports  *regexp.Regexp // matches import paths of the module's packages
}

// cloned is how README tells people to install the program from a repository without an address.
const cloned = "go install ./harness/gossiprpc"

// newModulePathRewriter prepares to rename a module. folders are the top-level folders that contain packages.
// They distinguish import paths such as gossiprpc/harness from other uses of the module's name.
func newModulePathRewriter(from, to string, folders []string) modulePathRewriter {
	for i, f := range folders {
		folders[i] = regexp.QuoteMeta(f)
	}
	return modulePathRewriter{from, to, regexp.MustCompile(
		`(^|[^\w./-])` + regexp.QuoteMeta(from) + `(/(?:` + strings.Join(folders, "|") + `)\b)`)}
}

// files renames the module in the given files below dir. It leaves binary files alone.
func (r modulePathRewriter) files(dir string, names []string) error {
	for _, name := range names {
		file := filepath.Join(dir, filepath.FromSlash(name))
		info, err := os.Lstat(file)
		if err != nil {
			return err
		}
		if !info.Mode().IsRegular() {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		renamed, err := r.file(name, text)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if bytes.Equal(renamed, text) {
			continue
		}
		if err := os.WriteFile(file, renamed, info.Mode()); err != nil {
			return err
		}
	}
	return nil
}

func (r modulePathRewriter) file(name string, text []byte) ([]byte, error) {
	switch {
	case !utf8.Valid(text) || bytes.IndexByte(text, 0) >= 0:
		return text, nil
	case path.Base(name) == "go.mod":
		return r.goMod(name, text)
	case path.Ext(name) == ".go":
		return r.goFile(text)
	case name == ".golangci.yml":
		return regexp.MustCompile(`\b`+regexp.QuoteMeta(r.from)+`\b`).ReplaceAllLiteral(text, []byte(r.to)), nil
	case name == "docs/LIBRARY.md":
		text = bytes.ReplaceAll(text, []byte("-replace "+r.from+"="), []byte("-replace "+r.to+"="))
	case name == "README.md":
		text = bytes.ReplaceAll(text, []byte(cloned), []byte("go install "+r.to+"/harness/gossiprpc@latest"))
	}
	return r.words(text), nil
}

// words renames the module in the import paths of a text.
func (r modulePathRewriter) words(text []byte) []byte {
	return r.imports.ReplaceAll(text, []byte("${1}"+r.to+"${2}"))
}

func (r modulePathRewriter) goMod(name string, text []byte) ([]byte, error) {
	f, err := modfile.ParseLax(name, text, nil)
	if err != nil {
		return nil, err
	}
	if f.Module == nil {
		return text, nil
	}
	rest, found := strings.CutPrefix(f.Module.Mod.Path+"/", r.from+"/")
	if !found {
		return text, nil
	}
	if err := f.AddModuleStmt(strings.TrimSuffix(r.to+"/"+rest, "/")); err != nil {
		return nil, err
	}
	text, err = f.Format()
	return r.words(text), err // the module may have a tool of its own
}

// goFile renames the module in string literals, which include all imports, and in comments.
func (r modulePathRewriter) goFile(text []byte) ([]byte, error) {
	files := token.NewFileSet()
	file := files.AddFile("", files.Base(), len(text))
	var s scanner.Scanner
	s.Init(file, text, nil, scanner.ScanComments)
	var renamed bytes.Buffer
	copied := 0
	for {
		pos, kind, literal := s.Scan()
		if kind == token.EOF {
			break
		}
		if kind != token.STRING && kind != token.COMMENT {
			continue
		}
		at := file.Offset(pos)
		renamed.Write(text[copied:at])
		renamed.Write(r.words([]byte(literal)))
		copied = at + len(literal)
	}
	renamed.Write(text[copied:])
	if bytes.Equal(renamed.Bytes(), text) || s.ErrorCount > 0 {
		return text, nil // a file with errors is a test's input
	}
	return format.Source(renamed.Bytes())
}

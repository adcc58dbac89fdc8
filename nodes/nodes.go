// Package nodes has gossip nodes in other languages than Go, and the beginning of a failure detector in Go.
//
// The folders python and ruby have finished nodes. The folder start has their beginnings, from which users
// write nodes of their own. Beside each node the file command says how to start it: see package usernode.
package nodes

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

//go:embed start
var beginnings embed.FS

// Languages returns the languages that [Begin] knows.
func Languages() []string {
	entries, err := beginnings.ReadDir("start")
	if err != nil {
		panic(err) // the folder is part of the program
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names
}

// Begin writes the beginning of a node in a language to a folder, which it makes if there is none. It returns
// the paths of the files. It does not overwrite a file: if there is one of the same name, it writes nothing.
func Begin(language, folder string) ([]string, error) {
	from := "start/" + strings.ToLower(language)
	entries, err := beginnings.ReadDir(from)
	if err != nil {
		return nil, fmt.Errorf("%q is not a language with a beginning, want %s", language, strings.Join(Languages(), " or "))
	}
	files := make([]file, len(entries))
	for i, e := range entries {
		files[i].name = e.Name()
		if files[i].text, err = beginnings.ReadFile(from + "/" + e.Name()); err != nil {
			return nil, err
		}
	}
	return write(folder, files)
}

type file struct {
	name string
	text []byte
}

// write writes the files, or none if one of them exists.
func write(folder string, files []file) ([]string, error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, err
	}
	paths := make([]string, len(files))
	for i, f := range files {
		paths[i] = filepath.Join(folder, f.name)
		switch _, err := os.Lstat(paths[i]); {
		case err == nil:
			return nil, fmt.Errorf("%s exists already, want another folder", paths[i])
		case !errors.Is(err, fs.ErrNotExist):
			return nil, err
		}
	}
	for i, f := range files {
		if err := create(paths[i], f.text); err != nil {
			return nil, err
		}
	}
	return paths, nil
}

// create writes a new file. It fails if somebody else has created the file by now.
func create(path string, text []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	return errors.Join(err, f.Close())
}

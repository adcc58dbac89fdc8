package grade

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/harness/internal/backend/usernode"
)

// clutter reports whether a system or a tool has made the file or folder with this name.
func clutter(name string) bool {
	return strings.HasPrefix(name, "._") || slices.Contains([]string{
		"__macosx", ".ds_store", "thumbs.db", "desktop.ini", ".git", "__pycache__", "node_modules", "venv", ".venv",
	}, strings.ToLower(name))
}

// locate returns the folder of the program in the copy of a submission. command is the teacher's, or
// empty. The program may be in a subfolder, or in a ZIP file of up to limit bytes, which locate unpacks.
func locate(home, command string, limit int64) (string, error) {
	files, err := list(home)
	if err != nil {
		return "", err
	}
	folders := holders(files, command)
	if zips := ending(files, ".zip"); len(folders) == 0 && len(zips) == 1 {
		if err := unzip(home, zips[0], limit); err != nil {
			return "", fmt.Errorf("unpack the ZIP file: %w", err)
		}
		if files, err = list(home); err != nil {
			return "", err
		}
		folders = holders(files, command)
	}
	switch scripts := ending(files, ".py", ".rb"); {
	case len(folders) == 1:
		return filepath.Join(home, folders[0]), nil
	case len(folders) > 1:
		return "", fmt.Errorf("it has programs in %s, want one; name each folder as a submission", some(folders))
	case command != "":
		return home, nil
	case len(scripts) == 1:
		script := filepath.Join(home, scripts[0])
		return filepath.Dir(script), os.Rename(script, filepath.Join(filepath.Dir(script), usualName(script)))
	}
	return "", fmt.Errorf("it has %s, want a file %s, node.py or node.rb, or one ZIP file with it",
		some(files), usernode.CommandFile)
}

// list returns the files and folders below a folder, without clutter. Those nearest to the top come first.
func list(folder string) (paths []string, err error) {
	for open := []string{"."}; len(open) > 0; open = open[1:] {
		entries, err := os.ReadDir(filepath.Join(folder, open[0]))
		if err != nil {
			return nil, err
		}
		for _, e := range slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return clutter(e.Name()) }) {
			path := filepath.Join(open[0], e.Name())
			paths = append(paths, path)
			if e.IsDir() {
				open = append(open, path)
			}
		}
	}
	return paths, nil
}

// holders returns the topmost folders with a file that the command names, or that starts without one.
func holders(files []string, command string) (folders []string) {
	names := []string{usernode.CommandFile, "node.py", "node.rb"}
	if strings.TrimSpace(command) != "" {
		names = strings.Fields(command)
		if !strings.Contains(names[0], "/") {
			names = names[1:] // the shell looks for it in PATH
		}
		for i, word := range names {
			names[i], _, _ = strings.Cut(filepath.Clean(strings.Trim(word, `"';`)), string(filepath.Separator))
		}
	}
	depth := -1
	for _, file := range files {
		d := strings.Count(file, string(filepath.Separator))
		if slices.Contains(names, filepath.Base(file)) && (depth < 0 || d == depth) {
			depth, folders = d, append(folders, filepath.Dir(file))
		}
	}
	return slices.Compact(folders)
}

// ending returns the files with one of the extensions, in any letter case.
func ending(files []string, extensions ...string) []string {
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		return !slices.Contains(extensions, strings.ToLower(filepath.Ext(file)))
	})
}

// some lists the first names for people.
func some(names []string) string {
	const most = 5
	switch {
	case len(names) == 0:
		return "no files"
	case len(names) > most:
		return fmt.Sprintf("%s and %d more", some(names[:most]), len(names)-most)
	}
	return strings.ToValidUTF8(strings.Join(names, ", "), "?")
}

// unzip replaces a ZIP file in a folder by the regular files in it. Nothing outside the folder is read or written.
func unzip(folder, name string, limit int64) error {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return err
	}
	defer root.Close()
	if _, err := root.Stat(name); err != nil { // it may be a link to somebody else's file
		return err
	}
	archive, err := zip.OpenReader(filepath.Join(folder, name))
	if err != nil {
		return err
	}
	defer archive.Close()
	left := uint64(limit)
	for _, f := range archive.File {
		if f.UncompressedSize64 > left { // package zip reads no more than this size
			return fmt.Errorf("it holds more than %d MB, the limit of files", limit>>20)
		}
		left -= f.UncompressedSize64
		if err := extract(root, f); err != nil {
			return fmt.Errorf("%q: %w", f.Name, err)
		}
	}
	return errors.Join(archive.Close(), root.Remove(name)) // Windows removes no open file
}

func extract(root *os.Root, f *zip.File) error {
	const encrypted = 1
	// Tools on Windows write backslashes, and names in the machine's code page.
	name := strings.ToValidUTF8(strings.ReplaceAll(f.Name, `\`, "/"), "_")
	switch {
	case strings.HasSuffix(name, "/") || !f.Mode().IsRegular():
		return nil
	case f.Flags&encrypted != 0:
		return errors.New("it has a password")
	}
	in, err := f.Open()
	if err != nil {
		return err
	}
	defer in.Close()
	if err := root.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	out, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o755) // many ZIP files have no modes
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}

package grade

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// submission is a student's program: a folder, a ZIP file or a single file.
type submission struct {
	name string // for people; no other submission has the same
	path string
}

// find returns the submissions at some paths. It leaves out clutter, which a pattern such as * matches too.
func find(paths []string) ([]submission, error) {
	paths = slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return clutter(filepath.Base(path)) })
	if len(paths) == 0 {
		return nil, errors.New("no path is a submission, want folders, ZIP files or programs")
	}
	all := make([]submission, len(paths))
	times := map[string]int{}
	for i, path := range paths {
		if _, err := os.Stat(path); err != nil {
			return nil, err
		}
		absolute, err := filepath.Abs(path) // the path may be "."
		if err != nil {
			return nil, err
		}
		all[i] = submission{filepath.Base(absolute), absolute}
		times[all[i].name]++
	}
	for i, s := range all {
		if times[s.name] > 1 {
			all[i].name = filepath.Clean(paths[i])
		}
	}
	return all, nil
}

// copyTo copies the submission to a new folder. So programs can write there, and the
// original stays as it is. A single file gets the name under which the folder's command is found.
func (s submission) copyTo(folder string) error {
	info, err := os.Stat(s.path)
	if err != nil {
		return err
	}
	switch {
	case info.IsDir():
		err = os.CopyFS(folder, os.DirFS(s.path))
	case info.Mode().IsRegular():
		err = copyFile(s.path, filepath.Join(folder, usualName(s.path)))
	default:
		err = fmt.Errorf("%s is not a file or a folder", s.path)
	}
	if err != nil {
		return fmt.Errorf("copy: %w", err)
	}
	return nil
}

// usualName returns the name under which a program starts without a command.
func usualName(program string) string { return "node" + strings.ToLower(filepath.Ext(program)) }

// openTo lets a user enter a new temporary folder, which stays closed to the users of other submissions. User 0
// means the owner.
func openTo(folder string, user int) error {
	if user == 0 {
		return nil
	}
	return errors.Join(os.Chown(folder, -1, user), os.Chmod(folder, 0o750))
}

// handOver makes a user the owner of all in a folder. User 0 means that the owner stays.
func handOver(folder string, user int) error {
	if user == 0 {
		return nil
	}
	return filepath.WalkDir(folder, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Lchown(path, user, user)
	})
}

func copyFile(from, to string) error {
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	return os.WriteFile(to, text, 0o755)
}

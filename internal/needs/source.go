package needs

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
)

// Source says that the test starts a program that reads files of this module, such as go build or python3. Go's test
// cache sees only the files that the test's own process opens. After Source, any edit in the module makes go test run
// the package's tests again.
//
// [Seconds], [Minutes], [Processes], [Containers], [Browser] and [Program] call Source.
func Source(tb testing.TB) {
	tb.Helper()
	if err := visitOnce(); err != nil {
		tb.Fatalf("tell Go's test cache about the source: %v", err)
	}
}

// startFolder is the working directory before any test has changed it.
var startFolder, errStartFolder = os.Getwd()

var visitOnce = sync.OnceValue(func() error {
	for dir := startFolder; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return visit(dir)
		}
	}
	return errStartFolder // outside of a module, go test has not started this program
})

// generated names the files and folders in the module's root that change without an edit.
var generated = []string{".git", "bin", "dist", "figures", "mage_output_file.go", "runs"}

// visit opens each folder below root. The test cache then depends on the name, size and time of each file in them.
//
// The root itself is opened by a system call, which the cache does not see, because mage and git keep changing it.
func visit(root string) error {
	fd, err := syscall.Open(root, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return &fs.PathError{Op: "open", Path: root, Err: err}
	}
	folder := os.NewFile(uintptr(fd), root)
	defer folder.Close()
	names, err := folder.Readdirnames(0)
	for _, name := range names {
		if !slices.Contains(generated, name) {
			err = errors.Join(err, filepath.WalkDir(filepath.Join(root, name), skipUnreadable))
		}
	}
	return err
}

// skipUnreadable lets a walk continue after a file that no program of the test could read either.
func skipUnreadable(_ string, _ fs.DirEntry, err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return err
}

package needs

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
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
// [Seconds], [Minutes], [Processes], [Containers], [Browser], [Program], [Swarm] and [Kubernetes] call Source.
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
			os.Getenv(SourceVersion) // the cache depends on each variable that a test reads
			return walk(dir, skipUnreadable)
		}
	}
	return errStartFolder // outside of a module, go test has not started this program
})

// generated names the files and folders in the module's root that change without an edit.
var generated = []string{".git", "bin", "dist", "figures", "mage_output_file.go", "runs"}

// SourceVersion is a variable that "mage test" sets to the [Version] of the module before the tests begin. The test
// cache looks at files only after a package's tests have ended, and does not see new names in the module's root. With
// this variable, a result is reused only for the source that it began with.
const SourceVersion = "TEST_SOURCE_VERSION"

// Version returns a hash of the names, sizes and times of the files in a module.
func Version(root string) (string, error) {
	hash := sha256.New()
	err := walk(root, func(path string, entry fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = entry.Info()
		}
		if err == nil && !info.IsDir() {
			fmt.Fprintln(hash, path, info.Size(), info.ModTime().UnixNano())
		}
		return skipUnreadable(path, entry, err)
	})
	return hex.EncodeToString(hash.Sum(nil)), err
}

// walk opens each folder below root. In a test, the cache then depends on the name, size and time of each file in them.
//
// The root itself is opened by a system call, which the cache does not see, because mage and git keep changing it.
func walk(root string, visit fs.WalkDirFunc) error {
	fd, err := syscall.Open(root, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return &fs.PathError{Op: "open", Path: root, Err: err}
	}
	folder := os.NewFile(uintptr(fd), root)
	defer folder.Close()
	names, err := folder.Readdirnames(0)
	for _, name := range slices.Sorted(slices.Values(names)) {
		if !slices.Contains(generated, name) {
			err = errors.Join(err, filepath.WalkDir(filepath.Join(root, name), visit))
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

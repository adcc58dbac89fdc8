// Package testfile reads and writes files for tests. An error ends the test.
package testfile

import (
	"archive/zip"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Read returns the content of a file.
func Read(tb testing.TB, path string) []byte {
	tb.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		tb.Fatal(err)
	}
	return content
}

// Text returns the content of a file as a string.
func Text(tb testing.TB, path string) string {
	tb.Helper()
	return string(Read(tb, path))
}

// Write creates or replaces a file, and creates its folder if necessary. Only the owner can read a new file.
func Write[T string | []byte](tb testing.TB, path string, content T) {
	tb.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		tb.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		tb.Fatal(err)
	}
}

// Temp writes a file into a new temporary folder, and returns its path.
func Temp(tb testing.TB, name, text string) string {
	tb.Helper()
	path := filepath.Join(tb.TempDir(), name)
	Write(tb, path, text)
	return path
}

// Copy copies a folder into a new temporary one, and returns that.
func Copy(tb testing.TB, folder string) string {
	tb.Helper()
	to := tb.TempDir()
	if err := os.CopyFS(to, os.DirFS(folder)); err != nil {
		tb.Fatal(err)
	}
	return to
}

// Unzip unpacks the archives that match a pattern into a new temporary folder, and returns that. The files of a.zip go
// into its subfolder a.
func Unzip(tb testing.TB, pattern string) string {
	tb.Helper()
	archives, err := filepath.Glob(pattern)
	if err != nil || len(archives) == 0 {
		tb.Fatalf("no archive matches %s: %v", pattern, err)
	}
	to := tb.TempDir()
	for _, path := range archives {
		archive, err := zip.OpenReader(path)
		if err == nil {
			folder := filepath.Join(to, strings.TrimSuffix(filepath.Base(path), ".zip"))
			err = errors.Join(os.CopyFS(folder, archive), archive.Close())
		}
		if err != nil {
			tb.Fatalf("unpack %s: %v", path, err)
		}
	}
	return to
}

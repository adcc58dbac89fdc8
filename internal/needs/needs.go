// Package needs lets a test say what it needs: time, processes, containers, a browser, a [Port] or a [Buffer]. The test
// calls these functions first, also through a helper.
//
// The tests have three sizes. A test is in the quick set (go test ./...) unless it calls [Seconds], [Containers] or
// [Browser], which leave it to CI, or [Minutes], which leaves it to go tool mage test:all.
//
// A failed test gets a second try only if it has called [Processes], [Containers] or [Browser], because a busy machine
// can make such a test fail. A skip for any other reason than the size fails CI.
//
// No test sees the settings that the user has exported, such as BACKEND: see [HideSettings].
package needs

import (
	"errors"
	"flag"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"testing"
)

// The environment variables that add tests to the quick set. Any value turns them on, and -short overrides both.
const (
	// Long adds the tests of [Seconds]. CI sets it.
	Long = "TEST_LONG"
	// All adds the tests of [Seconds] and [Minutes]. go tool mage test:all sets it.
	All = "TEST_ALL"
)

// The keys of the attributes by which the test runner learns of a test's needs.
const (
	LeftTo   = "left-to"   // the test is skipped because of its size; the value is CI, test:all, kubernetes:test or Unraced
	RealTime = "real-time" // the test gets a second try; the value says what runs in real time
)

// Quick reports whether only the quick set runs. A command that names its tests, or rewrites their files, gets the
// longer ones without [Long]. It would otherwise print "ok" and do nothing.
func Quick() bool {
	asked := os.Getenv(Long) != "" || os.Getenv(All) != ""
	flag.Visit(func(f *flag.Flag) {
		asked = asked || slices.Contains([]string{"test.run", "test.bench", "rewrite"}, f.Name)
	})
	return testing.Short() || !asked
}

// Seconds skips the test in the quick set. It is for tests that take more than about a second.
func Seconds(tb testing.TB) {
	tb.Helper()
	if Quick() {
		tb.Attr(LeftTo, "CI")
		tb.Skip("takes seconds: runs with " + Long + "=on and without -short")
	}
	Source(tb)
}

// Minutes skips the test except in test:all. It is for tests that take more than about half a minute.
func Minutes(tb testing.TB) {
	tb.Helper()
	if testing.Short() || os.Getenv(All) == "" {
		tb.Attr(LeftTo, "test:all")
		tb.Skip("takes long: runs with " + All + "=on and without -short")
	}
	Source(tb)
}

// BySize returns the first value, or in test:all the second. A value is a size of the test, such as a number of seeds.
func BySize[T any](usual, all T) T {
	if testing.Short() || os.Getenv(All) == "" {
		return usual
	}
	return all
}

// Processes says that the test depends on the timing of real processes. It does not change the test's size.
func Processes(tb testing.TB) {
	tb.Helper()
	Source(tb)
	tb.Attr(RealTime, "processes")
}

// Containers says that the test runs containers, and skips it in the quick set.
func Containers(tb testing.TB) {
	tb.Helper()
	Seconds(tb)
	tb.Attr(RealTime, "containers")
}

// Browser says that the test opens pages in Chromium, and skips it in the quick set.
func Browser(tb testing.TB) {
	tb.Helper()
	Seconds(tb)
	tb.Attr(RealTime, "browser")
}

// Present skips the test if err says that this machine lacks something, such as a program. CI fails for such a skip.
func Present(tb testing.TB, what string, err error) {
	tb.Helper()
	if err != nil {
		tb.Skipf("needs %s: %v", what, err)
	}
}

// Program skips the test unless a command succeeds. To find the program is not enough: Windows and macOS have a
// python3 that only says how to install it.
func Program(tb testing.TB, name string, args ...string) {
	tb.Helper()
	Source(tb)
	Present(tb, name, exec.CommandContext(tb.Context(), name, args...).Run())
}

// Unix skips the test on Windows, which lacks what is named: for example signals, or the modes of files.
func Unix(tb testing.TB, what string) {
	tb.Helper()
	if runtime.GOOS == "windows" {
		tb.Skipf("needs %s, which Windows lacks", what)
	}
}

// NoFolder returns this system's error text for a file in a missing folder. On Windows it is not that of ENOENT.
func NoFolder() string {
	_, err := os.Stat("no such folder/file")
	return errors.Unwrap(err).Error()
}

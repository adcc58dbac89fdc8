package junit

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// File is the name of the report in the folder of the runs.
const File = "junit.xml"

// Continued is the variable that mage sets for a program if the report has earlier targets of the same command line.
// [Remove] and [Save] then keep them.
const Continued = "GOSSIPRPC_REPORT_CONTINUED"

// Remove removes the report of an earlier command. CI would otherwise publish it if this command ends before its first
// run. A missing folder is no error.
func Remove(runs string) error {
	if os.Getenv(Continued) != "" {
		return nil
	}
	err := os.Remove(filepath.Join(runs, File))
	if err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil
	}
	return fmt.Errorf("replace the report for CI: %w", err)
}

// Save writes the report in the folder of the runs.
func Save(runs, suite string, cases []Case) (err error) {
	var earlier report
	if os.Getenv(Continued) != "" {
		if earlier, err = load(runs); err != nil {
			return err
		}
	}
	return earlier.with(suite, cases).store(runs)
}

// ReplaceSuite replaces one suite of the report, and keeps the others. Without cases, it removes the suite.
func ReplaceSuite(runs, suite string, cases []Case) error {
	r, err := load(runs)
	if err != nil {
		return err
	}
	r.Suites = slices.DeleteFunc(r.Suites, func(s testSuite) bool { return s.Name == suite })
	if len(cases) > 0 {
		r = r.with(suite, cases)
	}
	return r.store(runs)
}

// load returns an empty report if there is none.
func load(runs string) (r report, _ error) {
	file := filepath.Join(runs, File)
	text, err := os.ReadFile(file)
	if err == nil {
		err = xml.Unmarshal(text, &r)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return r, fmt.Errorf("read the report %s: %w", file, err)
	}
	return r, nil
}

// store replaces the file in one step, so that a kill leaves either the old report or the new one.
// It cannot use regularfile.Replace, because the magefile imports this package and must not need golang.org/x/sys.
func (r report) store(runs string) error {
	var text bytes.Buffer
	if err := r.write(&text); err != nil {
		return err
	}
	draft := filepath.Join(runs, fmt.Sprintf(".%s.%x", File, rand.Uint64()))
	defer os.Remove(draft)
	err := os.WriteFile(draft, text.Bytes(), 0o644)
	if err == nil {
		err = os.Rename(draft, filepath.Join(runs, File))
	}
	if err != nil {
		return fmt.Errorf("write the report for CI: %w", err)
	}
	return nil
}

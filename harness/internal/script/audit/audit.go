// Package audit feeds the flight records of a run to package rules.
//
// A record has all inputs of a process, but only a hash of its outputs. The package recovers the outputs by a replay,
// and the hash proves that the process really had them. A run of other programs, such as those in an older image, is
// therefore skipped and never judged by what this version would have done.
package audit

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/script/rules"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
)

// Run is a run whose cluster has been closed.
type Run struct {
	Spec  harness.ClusterSpec
	Names map[gossip.Address]string // of all nodes
	Began time.Time                 // times in messages count from here
}

// ErrUnrecorded is the error for a run without any flight record.
var ErrUnrecorded = errors.New("the run has no flight records")

// ErrOtherVersion is wrapped by the error for a record that this version of the programs would not have made.
var ErrOtherVersion = errors.New("the cluster ran another version of the programs than the harness was built with")

// Check returns the result of each rule, and the nodes that were left out because they have no record. An error says
// why the run cannot be checked.
func (r Run) Check() (results []rules.Result, unrecorded []string, err error) {
	if runtime.GOOS == "js" { // the browser's simulator records nothing, so the linker may drop the rules from it
		return nil, nil, ErrUnrecorded
	}
	checker := rules.New(r.Spec.Protocol.Name, r.Names)
	paths := slices.Concat(r.records(harness.Monitor), r.records(harness.Provider))
	for _, name := range slices.SortedFunc(maps.Values(r.Names), harness.CompareNames) {
		own := r.records(name)
		if len(own) == 0 {
			unrecorded = append(unrecorded, name)
		}
		paths = append(paths, own...)
	}
	if len(paths) == 0 {
		return nil, nil, ErrUnrecorded
	}
	for _, path := range paths {
		if err := r.checkRecord(checker, path); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", filepath.Base(path), err)
		}
	}
	return checker.Results(), unrecorded, nil
}

// records returns the paths of a process's records, in the order of its starts.
func (r Run) records(name string) []string {
	var paths []string
	for {
		path := r.Spec.RecordFile(name, len(paths)+1)
		if path == "" {
			return nil
		}
		switch _, err := os.Stat(path); {
		case errors.Is(err, fs.ErrNotExist):
			return paths
		case err != nil:
			return append(paths, path) // checkRecord reports the error
		}
		paths = append(paths, path)
	}
}

func (r Run) checkRecord(checker *rules.Checker, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	reader, err := recording.NewReader(file)
	if errors.Is(err, recording.ErrNoHeader) {
		return nil // the process was killed at its very start
	}
	if err != nil {
		return err
	}
	ahead, err := recording.ReadAhead(path)
	if err != nil {
		return err
	}
	var m machine.Machine
	switch began := r.Began.Add(ahead); {
	case reader.Header.Kind == recording.Monitor:
		m, err = watchMonitor(checker, reader.Header.Settings, began)
	case reader.Header.Kind == recording.Provider:
		m, err = watchProvider(checker, reader.Header.Settings, began)
	case rules.Defines(r.Spec.Protocol.Name):
		m, err = watchNode(checker, reader.Header.Settings, began)
	default:
		return nil
	}
	if err != nil {
		return fmt.Errorf("settings: %w", err)
	}
	for _, err := range recording.Play(reader, m) {
		if _, differs := errors.AsType[*recording.Difference](err); differs {
			return ErrOtherVersion
		}
		if err != nil {
			return err
		}
	}
	return nil
}

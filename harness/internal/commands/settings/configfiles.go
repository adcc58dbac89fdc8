package settings

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/internal/config"
)

// shippedFiles has the fields of the files in config_files, as the project ships them.
var shippedFiles = map[string]map[string]any{
	"config1.json":  {"port": 5000, "seed_host": "node2", "seed_port": 5000},
	"config2.json":  {"port": 5000, "seed_host": "node1", "seed_port": 5000},
	"monitor.json":  {"host": "localhost", "port": 8000},
	"provider.json": {"host": "localhost", "port": 9000},
}

// The fields of config_files that runs apply. Any other field could make the processes incompatible, or contradict the
// settings that the run prints.
var (
	ofCluster = strings.Fields("heartbeat gossip fail profile")
	ofProcess = strings.Fields("log_level quiet max_body memory connections record_limit")
	ofLocal   = strings.Fields("web web_host metrics")
)

// changedConfigField is a field in config_files that differs from the shipped one.
type changedConfigField struct {
	file, field string
	value       any
}

// readConfigFiles reads config_files in the working directory. The shipped files serve for those that are missing.
func (in *allFields) readConfigFiles() error {
	for _, file := range slices.Sorted(maps.Keys(shippedFiles)) {
		path := "config_files/" + file
		fields, warnings, err := config.Read(path)
		in.warnings = append(in.warnings, warnings...)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return WrongUse{err}
		}
		for _, field := range slices.Sorted(maps.Keys(fields)) {
			if slices.Contains(ofCluster, field) {
				if err := in.readInterval(path, field, fields[field]); err != nil {
					return err
				}
			} else if !sameValue(fields[field], shippedFiles[file][field]) {
				in.edits = append(in.edits, changedConfigField{file, field, fields[field]})
				in.typed[file+field] = rawValue{as: field, file: path} // without the value, which may be a secret
			}
		}
	}
	return nil
}

// sameValue reports whether a program reads a file's value as the shipped one. For example, 8000.0 is 8000.
func sameValue(value, shipped any) bool {
	if number, err := config.Text(value, config.Whole); err == nil {
		value = number
	}
	return fmt.Sprint(value) == fmt.Sprint(shipped)
}

// readInterval reads an interval or a profile with the code that the programs use.
func (in *allFields) readInterval(path, name string, value any) error {
	if in.flagsOnly {
		return nil
	}
	field := config.Field{Name: name, Kind: config.Duration}
	if name == "profile" {
		field.Kind = config.Choice
	}
	text, err := field.Text(path, value)
	if err != nil {
		return WrongUse{err}
	}
	return in.configure(rawValue{name, text, path})
}

// configure gives the whole cluster an interval from a file, unless the user or an earlier file has set it.
func (in *allFields) configure(e rawValue) error {
	if t, ok := protocol.ProfileTiming(e.text); ok && e.as == "profile" {
		part := func(as string, d time.Duration) error {
			return in.configure(rawValue{as, d.String(), "the profile of " + e.file})
		}
		return cmp.Or(part("heartbeat", t.Heartbeat), part("gossip", t.Gossip), part("fail", t.Fail))
	}
	name := strings.ToUpper(e.as)
	read := allFields{typed: map[string]rawValue{name: e}}
	if name == "PROFILE" || !settingNamed(name).read(&read, e.text) {
		return read.refuse(name, "")
	}
	t, set := protocol.Timing{Heartbeat: read.Heartbeat, Gossip: read.Gossip, Fail: read.Fail}, in.Intervals
	if first := cmp.Or(in.Typed(name), in.Typed("PROFILE")); first == "" {
		in.typed[name], in.Intervals = e, set.Or(t)
	} else if t.Or(set) != set {
		in.typed[e.String()], in.overruled[e.String()] = e, first+" overrides it"
	}
	return nil
}

// Configs returns the config files with which the processes start: the shipped ones with the user's changes. leftOut
// has the reason for each change that the run cannot apply.
func (v Values) Configs() (texts map[string][]byte, leftOut Reasons) {
	texts, leftOut = map[string][]byte{}, Reasons{}
	for file, shipped := range shippedFiles {
		fields := maps.Clone(shipped)
		for _, e := range v.edits {
			if why := v.disobeys(e); why != "" {
				leftOut[e.file+e.field] = why
			} else if e.file == file {
				fields[e.field] = e.value
			}
		}
		texts[file], _ = json.Marshal(fields) // the values come from JSON
	}
	return texts, leftOut
}

// disobeys returns why a run ignores an edit of config_files, or "" if the run applies it.
func (v Values) disobeys(e changedConfigField) string {
	known, ofNode := slices.Concat(ofCluster, ofProcess, ofLocal), strings.HasPrefix(e.file, "config")
	switch near := config.Nearest(e.field, known); {
	case shippedFiles[e.file][e.field] != nil:
		return "a run chooses its own addresses"
	case v.Backend == "compose": // the programs read the files in their containers, and the backend has the notes
		return ""
	case near == "":
		return "test runs do not read this field"
	case near != e.field:
		return "test runs do not read this field; did you mean " + near + "?"
	case v.Backend != "local" && slices.Contains(ofLocal, e.field):
		return "only BACKEND=local uses it"
	case !slices.Contains([]string{"", "local", "docker"}, v.Backend):
		return "only BACKEND=local or docker uses it"
	case ofNode && (v.Choice.Runs != detectors.Ours || v.isForPython(e.file)),
		!ofNode && (v.Choice.Alone() || v.cluster != nil && v.cluster.Alone()):
		return "no process of this cluster reads that file"
	}
	return ""
}

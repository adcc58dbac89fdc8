// Package baseline has measurements of the original. Its authors recorded some of them, and others
// were made for this project. The JSON files say how reliable they are. They are shown for
// comparison only, and no test expects them.
package baseline

import (
	"embed"
	"encoding/json"
	"fmt"
	"slices"
)

//go:embed recorded.json measured.json
var files embed.FS

// Reading is the result of one test case with the original, at its normal speed.
type Reading struct {
	Protocol      string  `json:"protocol"`
	Case          int     `json:"case"`
	Nodes         int     `json:"nodes"` // 8, 16 or 32
	Seconds       float64 `json:"seconds"`
	Messages      float64 `json:"messages"`
	FalseFailures float64 `json:"false_failures"`
}

// Recorded returns the measurements of the original's authors. According to them, each is the mean
// of ten runs.
func Recorded() ([]Reading, error) { return read("recorded.json") }

// Measured returns measurements of single runs of the original in containers. A case's time ends
// when its result is in results.txt.
func Measured() ([]Reading, error) { return read("measured.json") }

// read leaves out test cases that never ended. Their numbers are null in the file.
func read(name string) ([]Reading, error) {
	text, err := files.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var file struct {
		Runs []Reading `json:"runs"`
	}
	if err := json.Unmarshal(text, &file); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return slices.DeleteFunc(file.Runs, func(r Reading) bool { return r.Seconds == 0 }), nil
}

// Time returns the recorded time of a test case, divided by speed, as a text. It returns "-" if
// there is no record.
func Time(protocol string, kase, nodes int, speed float64) string {
	all, err := Recorded()
	if err != nil {
		return err.Error()
	}
	for _, r := range all {
		if r.Protocol == protocol && r.Case == kase && r.Nodes == nodes {
			return fmt.Sprintf("%.1f s", r.Seconds/speed)
		}
	}
	return "-"
}

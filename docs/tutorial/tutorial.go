// Package tutorial has the lessons of the course. The page and docs/TUTORIAL.md are made from them.
//
// Lessons are numbered in the order of their file names. Those in the folder path, the main course, come first.
//
// A lesson is one file, such as path/04-how-long.txt. It begins with a scenario script. Students see the run from the
// script's calm line, or else from its first fault. Sections such as "-- intro --" follow:
//
//	lesson    the settings below
//	intro     the introduction
//	question  the question that students answer before they watch
//	cues      captions for moments of the run, as in "kill: node6 dies."
//	reason    the explanation of the answer
//	play      optional script lines for the fault that students cause in the step "Try it"
//	change    one or two values of the cluster line or of play that students can change;
//	          "T_fail, s: fail={5|10}s" offers 5 s and 10 s
//	more      further notes
//	claims    ranges of results that the text relies on; a test checks them
//	answers   the measured results
//
// The section lesson has these settings:
//
//	title     the lesson's title
//	show      the visualisation, as in "silence node6"
//	predict   the kind of guess: "40" asks for a number up to 40, "nodes" for a set of nodes, and "highest" for the
//	          value in change that gives the highest result
//	measure   a metric, such as "time to the verdict, s"; repeat the line for more. Students predict the first.
//
// In internal/viewer/assets, episode.js defines the moments and lenses.js the visualisations. The metrics are in
// measure_test.go.
//
// The tests measure the answers. After a change of a lesson or of the protocols, this command writes
// the answers and docs/TUTORIAL.md anew:
//
//	go test ./harness/e2e/course -rewrite
package tutorial

import (
	"embed"
	"fmt"
	"io/fs"
)

//go:embed path/*.txt *.txt
var files embed.FS

// Lesson is one idea, with a script that shows it. Its texts are Markdown.
type Lesson struct {
	File    string `json:"-"`       // relative to this package's folder
	Name    string `json:"name"`    // of the file, without folder and extension
	Further bool   `json:"further"` // the lesson is not on the path for beginners

	Title    string `json:"title"`
	Intro    string `json:"intro"`
	Question string `json:"question"`
	Reason   string `json:"reason"` // explains the answer
	More     string `json:"more"`   // explains what the controls change

	Show     string   `json:"show"`     // what the picture of the cluster shows, such as "silence node6"
	Predict  string   `json:"predict"`  // "nodes", "highest", or the largest number that can be predicted
	Measures []string `json:"measures"` // the first is predicted
	Cues     []Cue    `json:"cues"`

	Controls []Control `json:"controls"`
	Variants []Variant `json:"variants"` // one for each combination of the controls' values
	Played   int       `json:"played"`   // index of the variant with the file's own script
	Nodes    []string  `json:"nodes"`    // the right prediction, if nodes are predicted
	Claims   []Claim   `json:"-"`
}

// Cue is a text that the page shows at a moment of the run, such as "first suspicion".
type Cue struct {
	Moment string `json:"moment"`
	Text   string `json:"text"`
}

// Control is something that the student can change in a lesson's script.
type Control struct {
	Label  string   `json:"label"`
	Values []string `json:"values"`
}

// Variant is a lesson's script with one value for each control.
type Variant struct {
	Values []string `json:"values"`
	Script string   `json:"script"`
	// Play has the script lines with which the student's own cluster begins: the lesson's fault, if it has one.
	Play string `json:"play,omitempty"`
	// Answers has each measure's values for the seeds from 1 on. The page plays seed 1.
	Answers map[string][]float64 `json:"answers"`
}

// Claim is a range of a measure that a lesson's texts rely on.
type Claim struct {
	Variants    string // a pattern for names of variants, as in [path.Match]
	Measure     string
	Least, Most float64
}

// Lessons returns the path for beginners, and then the further exercises.
func Lessons() ([]Lesson, error) {
	var all []Lesson
	for _, pattern := range []string{"path/*.txt", "*.txt"} {
		names, err := fs.Glob(files, pattern)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			text, err := files.ReadFile(name)
			if err != nil {
				return nil, err
			}
			l, err := Parse(name, text)
			if err != nil {
				return nil, fmt.Errorf("lesson %s: %w", name, err)
			}
			all = append(all, l)
		}
	}
	return all, nil
}

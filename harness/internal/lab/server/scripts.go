package server

import (
	"errors"

	"gossiprpc/docs/tutorial"
	"gossiprpc/harness/scenario"
	"gossiprpc/internal/viewer"
)

// scripts returns the scripts that the lab's page offers: first those of the course, and then the
// scenarios that come with the project.
func scripts() ([]viewer.Script, error) {
	lessons, err := tutorial.Lessons()
	var all []viewer.Script
	for _, l := range lessons {
		all = append(all, viewer.Script{Name: l.Name, Text: "# " + l.Title + "\n" + l.Variants[l.Played].Script})
	}
	names, texts, e := scenario.Shipped()
	for i, name := range names {
		all = append(all, viewer.Script{Name: name, Text: texts[i]})
	}
	return all, errors.Join(err, e)
}

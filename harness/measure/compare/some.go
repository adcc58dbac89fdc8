package compare

import (
	"fmt"

	"gossiprpc/harness/history"
)

// fewJudges returns the largest number of judges that have found a death of the entry, and of how many. It returns
// zeros if all judges have found any of the deaths, or if no judge has. In a system with a leader, only some ever do.
func (e entry) fewJudges() (found, of int) {
	for _, h := range e.Histories {
		for _, d := range h.Deaths {
			_, missed := d.Verdicts.Mean()
			if missed == 0 {
				return 0, 0
			}
			if all := len(d.Verdicts.By); all-missed > found {
				found, of = all-missed, all
			}
		}
	}
	return found, of
}

// missed returns the cell for an entry with a death that not all judges have found.
func (e entry) missed() string {
	if found, _ := e.fewJudges(); found > 0 {
		return "some"
	}
	return "miss"
}

// somes returns a sentence for each cell that says "some".
func somes(all []entry) (sentences []string) {
	for _, e := range all {
		if found, of := e.fewJudges(); found > 0 && e.Fault == nil {
			sentences = append(sentences, fmt.Sprintf(
				"%s, %s: at most %d of %d members said down; first verdict, s: %v",
				e.Name, e.under.name, found, of, e.Mean(history.Forgiven)))
		}
	}
	return sentences
}

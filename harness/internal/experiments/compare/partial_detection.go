package compare

// fewJudges returns the largest number of judges that have found a death of the entry, and of how many. It returns
// zeros if all judges have found any of the deaths, or if no judge has. In a system with a leader, only some ever do.
func (e resultRow) fewJudges() (found, of int) {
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

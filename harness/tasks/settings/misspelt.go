package settings

import (
	"slices"
	"strings"
)

// elsewhere are names that other programs use, and that differ from one of our settings by a
// single letter.
var elsewhere = []string{"LESS", "LOGS", "MAIL"}

// common are settings that other programs use as variables too. Similar names are not taken for misspellings.
var common = strings.Fields("NODE MIX DETECTOR AGREE MONITOR KEY SLOW DELAY WITHIN BYTES EFFORT CONTEXT HOSTS " +
	"FIRST_PORT PROFILE")

// meant returns the setting that name is probably a misspelling of. One letter may be
// missing, extra, wrong, or swapped with its neighbour. In settings of five letters or more
// there may be two such errors if the first letter is right. For correct names and for all
// others, meant returns "".
func meant(name string) string {
	best, least := "", 3
	for _, s := range allSettings() {
		known := s.variable()
		d := distance(name, known)
		switch {
		case d == 0 || slices.Contains(elsewhere, name):
			return ""
		case slices.Contains(common, known), d == 2 && (len(known) < 5 || name[0] != known[0]):
		case d < least:
			best, least = known, d
		}
	}
	return best
}

// distance returns how many letters must be removed, added, changed, or swapped with their
// neighbours to turn a into b.
func distance(a, b string) int {
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		rows[i][0] = i
		for j := range rows[i] {
			if i == 0 {
				rows[i][j] = j
				continue
			}
			if j == 0 {
				continue
			}
			change := 1
			if a[i-1] == b[j-1] {
				change = 0
			}
			d := min(rows[i-1][j]+1, rows[i][j-1]+1, rows[i-1][j-1]+change)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				d = min(d, rows[i-2][j-2]+1)
			}
			rows[i][j] = d
		}
	}
	return rows[len(a)][len(b)]
}

package settings

import (
	"slices"
	"strings"

	"gossiprpc/internal/config"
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
		d := config.Edits(name, known)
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

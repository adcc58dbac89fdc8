package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// maxRepeat is the maximum number of repetitions. There is a limit because scripts may
// come over the network.
const maxRepeat = 1000

// repeated parses the arguments of repeat: the number of repetitions, and the lines to repeat.
func repeated(args []string) (times int, lines [][]string, err error) {
	times, err = strconv.Atoi(args[0])
	if err != nil && !strings.HasPrefix(args[0], "$") || err == nil && (times < 1 || times > maxRepeat) {
		return 0, nil, fmt.Errorf("repeat %s: want a whole number from 1 to %d", args[0], maxRepeat)
	}
	line := []string(nil)
	for _, arg := range append(slices.Clone(args[1:]), ";") {
		if arg != ";" {
			line = append(line, arg)
			continue
		}
		if len(line) == 0 {
			return 0, nil, errors.New(`repeat: no word between ";"`)
		}
		if _, ok := commandTable()[line[0]]; !ok || line[0] == "repeat" {
			return 0, nil, fmt.Errorf("repeat: %q cannot be repeated, want one of %s but repeat itself",
				line[0], ownWords())
		}
		if err := checkWord(line[0], line[1:]); err != nil {
			return 0, nil, err
		}
		lines, line = append(lines, line), nil
	}
	return times, lines, nil
}

func runRepeat(r *run, l line) error {
	times, lines, err := repeated(l.args)
	if err != nil {
		return err
	}
	r.log.say("%d times: %s", times, strings.Join(l.args[1:], " "))
	defer r.log.hideRepeats()()
	for range times {
		for _, words := range lines {
			if err := r.execute(line{words[0], words[1:]}, false); err != nil {
				return err
			}
		}
	}
	return nil
}

package harness

import (
	"fmt"
	"strconv"
	"strings"
)

// MostLoss is the largest share of messages that simulations may lose permanently. With more loss,
// nodes hardly ever hear of each other.
const MostLoss = 0.9

// ParseLoss parses a share of lost messages from 0 to 1. It also accepts percentages: 0.1 and 10%
// are the same.
func ParseLoss(text string) (share float64, err error) {
	number, percent := strings.CutSuffix(text, "%")
	share, err = strconv.ParseFloat(number, 64)
	if percent {
		share /= 100
	}
	if err != nil || !(share >= 0 && share <= 1) {
		return 0, fmt.Errorf("invalid message loss %q: want 0 to 1, such as 0.1 or 10%%", text)
	}
	return share, nil
}

// LossOfOne is a word for [Can]: a single node loses a share of what it sends or receives. It needs loss too.
const LossOfOne = "loss of one"

// HeavyLoss is the loss on a node's link from or to the provider at which a start no longer waits for the node's
// registration. That could take minutes, and all other faults would last that much longer.
const HeavyLoss = 0.5

package rules

import "fmt"

// checkRestart checks that a restarted node has a higher generation. Generations count seconds, so that is not due
// within the same second, or after the clock was set back.
func (n *Node) checkRestart(s Step) (int, error) {
	if n.steps > 1 {
		return 0, nil
	}
	former := n.run.starts[n.Self]
	n.run.starts[n.Self] = s
	switch {
	case !n.restarted || s.Wall.Unix() <= former.Wall.Unix():
		return 0, nil
	case s.Generation <= former.Generation:
		return 1, fmt.Errorf("%s restarted with generation %d, which is not higher than its former generation %d",
			n.name(), s.Generation, former.Generation)
	}
	return 1, nil
}

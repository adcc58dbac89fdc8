package syntax

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"gossiprpc/harness"
)

// MachineWord begins the name of a machine: "machine 2" and machine2 are the same.
const MachineWord = "machine"

// MachineNumber parses the number of a machine, or a number of machines.
func MachineNumber(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, fmt.Errorf("%q is not a whole number from 1", text)
	}
	return n, nil
}

// JoinMachines returns a copy of the arguments, in which "machine" and the number after it are one word. That includes
// a machine in a list, as in "node1,machine 2".
func JoinMachines(args []string) (joined []string) {
	for i, arg := range args {
		if i > 0 && strings.HasSuffix(","+strings.ToLower(args[i-1]), ","+MachineWord) {
			joined[len(joined)-1] += arg
		} else {
			joined = append(joined, arg)
		}
	}
	return joined
}

// checkMachines returns an error if a machine's number is missing or cannot be right.
func checkMachines(args []string) error {
	for i, arg := range args {
		if !strings.EqualFold(arg, MachineWord) {
			continue
		}
		if i+1 == len(args) {
			return errors.New(`which machine? want a number, such as "machine 2"`)
		}
		if number, _, _ := strings.Cut(args[i+1], ","); !strings.HasPrefix(number, "$") {
			if _, err := MachineNumber(number); err != nil {
				return fmt.Errorf("machine %s: %w", args[i+1], err)
			}
		}
	}
	return nil
}

// Machine returns the machine that a name such as machine2 means. ok is false if the name does not
// begin like a machine's name.
func (t NameParser) Machine(name string) (m harness.Machine, ok bool, err error) {
	number, ok := strings.CutPrefix(name, MachineWord)
	if !ok {
		return m, false, nil
	}
	n, err := MachineNumber(number)
	switch {
	case err != nil:
		return m, true, fmt.Errorf("machine %s: %w", number, err)
	case t.Machines == nil:
		return m, true, fmt.Errorf(`machine %d: the nodes are not on several machines, first write "machines N"`, n)
	case n > len(t.Machines):
		return m, true, fmt.Errorf("machine %d: the nodes are on %s, want 1 to %d", n,
			machines(len(t.Machines)), len(t.Machines))
	}
	return t.Machines[n-1], true, nil
}

func machines(n int) string {
	if n == 1 {
		return "1 " + MachineWord
	}
	return fmt.Sprintf("%d %ss", n, MachineWord)
}

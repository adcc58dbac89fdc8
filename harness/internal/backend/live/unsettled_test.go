package live

import (
	"context"
	"sync/atomic"
	"testing"
)

// joining has four nodes, and counts the calls to them.
type joining struct {
	Processes
	awaits map[string]string
	err    error
	calls  atomic.Int32
}

func (*joining) Running() []Node { return []Node{{Name: "a"}, {Name: "b"}, {Name: "c"}, {Name: "d"}} }

func (j *joining) Awaits(_ context.Context, name string) (string, error) {
	j.calls.Add(1)
	return j.awaits[name], j.err
}

func TestUnsettledNodesAreAskedOneAtATime(t *testing.T) {
	nodes := &joining{}
	s := &Servers{Processes: nodes}
	for i, step := range []struct {
		awaits           map[string]string
		err              error
		calls, unsettled int
	}{
		{nil, context.DeadlineExceeded, 4, 4},
		{nil, context.DeadlineExceeded, 1, 4},
		{map[string]string{"c": "a message"}, nil, 3, 2},
		{nil, nil, 2, 0},
		{map[string]string{"a": "a newcomer"}, nil, 4, 1},
	} {
		nodes.awaits, nodes.err = step.awaits, step.err
		unrest, err := s.Unsettled(t.Context())
		if calls := int(nodes.calls.Swap(0)); err != nil || calls != step.calls || len(unrest.Awaits) != step.unsettled {
			t.Errorf("step %d: %d calls give %v, %v; want %+v", i, calls, unrest, err, step)
		}
	}
}

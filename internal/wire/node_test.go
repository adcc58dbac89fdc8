package wire

import (
	"context"
	"testing"
)

// settledNode is a node that supports getAwaits.
type settledNode struct {
	recorder
	awaits string
}

func (s *settledNode) Awaits(context.Context) (string, error) { return s.awaits, s.err }

func TestNodeAnswersGetAwaits(t *testing.T) {
	s := &settledNode{}
	hostport, c := serve(t, NodeMethods(s))
	for _, want := range []string{"", "a handshake with <node7>:5000 is due"} {
		s.awaits = want
		got, err := ask(t.Context(), c, hostport, getAwaits, "what it awaits", reader.text)
		if err != nil || got != want {
			t.Errorf("awaits %q, %v, want %q", got, err, want)
		}
	}
}

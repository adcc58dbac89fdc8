package sweep

import (
	"fmt"
	"strings"
	"testing"
)

func TestADetectorsParametersVary(t *testing.T) {
	environ, script := []string{"PROTOCOL=classic"}, []byte("cluster $NODES $PROTOCOL\nsleep 1s\n")
	s, err := New(environ, "a.txt", script, []string{"cleanup=1,3"})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Points[1].options.Protocol; got != "classic:cleanup=3" {
		t.Errorf("the second point runs %s, want classic:cleanup=3", got)
	}
	for want, vary := range map[string][]string{
		"cleanup=x: want a number":      {"cleanup=1,x"},
		"want parameters in its values": {"cleanup=1,3", "protocol=rr,brr"},
	} {
		if _, err := New(environ, "a.txt", script, vary); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v: %v, want %s", vary, err, want)
		}
	}
}

package member_test

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"testing"

	"gossiprpc/gossipnode/member"
)

func TestStateIsWrittenByName(t *testing.T) {
	for state := member.Joined; state <= member.Updated; state++ {
		event := member.Event{State: state}
		stored, err := json.Marshal(event)
		if want := fmt.Sprintf(`"State":"%s"`, state); err != nil || !strings.Contains(string(stored), want) {
			t.Errorf("got %s and %v, want %s", stored, err, want)
		}
		var log bytes.Buffer
		slog.New(slog.NewJSONHandler(&log, nil)).Info("change", "state", state)
		if want := fmt.Sprintf(`"state":"%s"`, state); !strings.Contains(log.String(), want) {
			t.Errorf("the log has %s, want %s", &log, want)
		}
	}
}

// TestEachStateIsReadBack includes the values without a name, such as that of the zero Member.
func TestEachStateIsReadBack(t *testing.T) {
	type states struct {
		Value, Null member.State
		Keys        map[member.State]bool
	}
	for number := range 256 {
		state := member.State(number)
		want := states{Value: state, Keys: map[member.State]bool{state: true}}
		byName, err := json.Marshal(want)
		if err != nil {
			t.Fatal(err)
		}
		byNumber := fmt.Appendf(nil, `{"Value": %d, "Null": null, "Keys": {"%[1]d": true}}`, number)
		for _, stored := range [][]byte{byName, byNumber} {
			var v1, v2 states
			if err := json.Unmarshal(stored, &v1); err != nil || !reflect.DeepEqual(v1, want) {
				t.Errorf("%s gives %v and %v", stored, v1, err)
			}
			if err := jsonv2.Unmarshal(stored, &v2); err != nil || !reflect.DeepEqual(v2, want) {
				t.Errorf("%s gives %v and %v with json/v2", stored, v2, err)
			}
		}
	}
}

func TestInvalidStateIsAnError(t *testing.T) {
	for _, stored := range []string{`""`, `"dead"`, `256`, `-1`, `1.5`, `true`, `{}`} {
		state := member.Left
		if err := json.Unmarshal([]byte(stored), &state); err == nil || state != member.Left {
			t.Errorf("%s gives %v and %v, want an error and no change", stored, state, err)
		}
	}
}

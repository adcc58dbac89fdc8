package live

import (
	"testing"
	"time"

	"gossiprpc/internal/wire/statesfile"

	"github.com/google/go-cmp/cmp"
)

func TestMissing(t *testing.T) {
	collected, err := parse([]byte(`{
		"a:1": {"a:1": {"heartBeat": {"generation": 100}}, "b:1": {"heartBeat": {"generation": 99}},
			"c:1": {"heartBeat": {"generation": 100}}},
		"b:1": {"a:1": {"heartBeat": {"generation": 100}}, "b:1": {"heartBeat": {"generation": 100}},
			"c:1": {"heartBeat": {"generation": 101}}}
	}`))
	if err != nil {
		t.Fatal(err)
	}
	at := time.Unix(100, 999)
	got := collected.Missing([]Node{{"a", "a:1", at, 0, 0}, {"b", "b:1", at, 0, 0}, {"c", "c:1", at, 0, 0}})
	want := map[string][]string{
		"a": {"b"}, // b has the generation of an earlier process
		"c": {"a", "b", "c"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("missing (-want +got):\n%s", diff)
	}
	if got := collected.Missing([]Node{{"b", "b:1", at, 0, 0}}); len(got) != 0 {
		t.Errorf("b alone lacks %v", got)
	}
}

func TestReadHalfAFile(t *testing.T) {
	for _, text := range []string{"", `{"a:1": {"a:1"`} {
		if _, err := parse([]byte(text)); err == nil {
			t.Errorf("%q: no error", text)
		}
	}
}

func parse(text []byte) (Collected, error) { return statesfile.Generations(text) }

func TestGenerationsAreOnTheNodesClock(t *testing.T) {
	for _, ahead := range []int64{-20, -1, 20} {
		n := Node{Name: "node1", Address: "a:1", Started: time.Unix(1000, 0), Ahead: time.Duration(ahead) * time.Second}
		for generation, want := range map[int64]int{1000 + ahead: 0, 999 + ahead: 1} {
			if got := (Collected{"a:1": {"a:1": generation}}).Missing([]Node{n}); len(got) != want {
				t.Errorf("%d s ahead, generation %d: %v missing, want %d", ahead, generation, got, want)
			}
		}
	}
}

package settings

import (
	"testing"

	"gossiprpc/harness/sim"
	"gossiprpc/internal/testfile"
)

func TestMostNodes(t *testing.T) {
	for _, c := range []struct {
		target, script string
		want           int
	}{
		{"scenario:run", "cluster 3 rr\n# add nothing\n", 3},
		{"scenario:run", "cluster $NODES rr\nadd\nawait joined\nrepeat 2 add\n[!sim] add\n", 11},
		{"scenario:all", "", 8},
		{"scenario:extra", "", 16},
	} {
		var in Input
		if c.script != "" {
			in.Script = []byte(c.script)
		}
		v, err := in.Plan(c.target)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := v.MostNodes(t.Context(), sim.Backend{}); got != c.want || err != nil {
			t.Errorf("%+v: got %d, %v", c, got, err)
		}
	}
}

// The programs in Compose's containers read their whole config files, so only the backend knows a field's effect.
func TestNoFieldIsCalledUnusedOnCompose(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "config_files/config1.json", `{"detector":"phi","agree":true}`)
	for backend, want := range map[string]int{"compose": 0, "docker": 2} {
		v, err := Input{}.With("BACKEND", backend).Plan("demo")
		if _, unused := v.Configs(); err != nil || len(unused) != want {
			t.Errorf("%s: %q, %v; want %d unused fields", backend, unused, err, want)
		}
	}
}

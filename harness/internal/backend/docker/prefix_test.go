package docker

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

// A process writes its own name in lower case, so the harness must expect that name.
func TestAPrefixMayHaveCapitals(t *testing.T) {
	b := backend(t)
	b.Prefix = strings.ToUpper(b.Prefix)
	runScript(t, b, "rr", 3, `
cluster $NODES $PROTOCOL
await joined
kill node3
await dead node3
`)
}

func TestPrefixesThatDifferInCaseAreTheSame(t *testing.T) {
	first, free := (&Backend{Prefix: "PR42-"}).reserve()
	defer free()
	second, free := (&Backend{Prefix: "pr42-"}).reserve()
	defer free()
	if first != "pr42-" || second != "pr42-c2-" {
		t.Errorf("two clusters have the prefixes %q and %q, want pr42- and pr42-c2-", first, second)
	}
}

func TestCleanTakesAPrefixWithCapitals(t *testing.T) {
	var asked atomic.Int32
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Api-Version", leastAPI)
		if filters := r.FormValue("filters"); filters != "" {
			asked.Add(1)
			if want := Label + "=pr42-"; !strings.Contains(filters, want) {
				t.Errorf("%s has the filters %s, want %s", r.URL.Path, filters, want)
			}
			fmt.Fprint(w, "[]")
		}
	}))
	defer engine.Close()
	err := Clean(t.Context(), "tcp://"+engine.Listener.Addr().String(), "PR42-", t.Output())
	if err != nil || asked.Load() != 2 {
		t.Errorf("%d lists were read, error %v; want those of containers and networks", asked.Load(), err)
	}
}

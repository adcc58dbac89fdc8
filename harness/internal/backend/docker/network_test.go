package docker

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// refusingEngine returns the address of an engine that has one network of an earlier run, and refuses to remove it.
// containers is the JSON of the containers that it lists in that network.
func refusingEngine(t *testing.T, containers string) string {
	t.Helper()
	network := fmt.Sprintf(`{"Name": "run-network", "Id": "old", "Labels": {%q: "run-"}, "Containers": %s}`, Label, containers)
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Api-Version", leastAPI)
		w.Header().Set("Content-Type", "application/json")
		switch path := r.URL.Path; {
		case r.Method == http.MethodDelete:
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, `{"message": "error while removing network: network run-network id old has active endpoints"}`)
		case r.Method == http.MethodPost:
			t.Errorf("POST %s, although the network exists", path)
		case strings.HasSuffix(path, "/containers/json"):
			fmt.Fprint(w, "[]")
		case strings.HasSuffix(path, "/networks"):
			fmt.Fprintf(w, "[%s]", network)
		case strings.Contains(path, "/networks/"):
			fmt.Fprint(w, network)
		}
	}))
	t.Cleanup(engine.Close)
	return "tcp://" + engine.Listener.Addr().String()
}

// Docker can miscount the containers of a network, and then refuses to remove it although it is empty.
func TestOnlyANetworkInUseIsAnObstacle(t *testing.T) {
	for containers, obstacle := range map[string]bool{`{}`: false, `{"c1": {"Name": "theirs"}}`: true} {
		host := refusingEngine(t, containers)
		engine, err := Dial(t.Context(), host)
		if err != nil {
			t.Fatal(err)
		}
		g := &ground{backend: &Backend{}, engine: engine, prefix: "run-", free: func() {}, home: "old", parts: []string{"old"}}
		var out bytes.Buffer
		id, errMake := g.makeNetwork(t.Context(), "network")
		for what, err := range map[string]error{
			"start": errMake, "heal": g.heal(t.Context()), "end": g.Close(), "clean": Clean(t.Context(), host, "", &out),
		} {
			if (err != nil) != obstacle {
				t.Errorf("%s with the containers %s: got the error %v", what, containers, err)
			}
		}
		if !obstacle && (id != "old" || !strings.Contains(out.String(), "until it restarts")) {
			t.Errorf("the run has the network %q, want old; clean must tell that it stays, and says: %s", id, &out)
		}
	}
}

package settings

import (
	"strings"
	"testing"
)

func TestPythonNodesChooseTheirBackendAndMix(t *testing.T) {
	for given, want := range map[string]string{
		"PYTHON_NODES=local":                   "local half",
		"PYTHON_NODES=local SPEED=3 MIX=all":   "local all",
		"--python-nodes=theirs --mix=3":        "docker 3",
		"PYTHON_NODES=theirs FAIL=10s KEY=off": "docker half",
	} {
		for _, target := range []string{"demo", "scenario:run", "scenario:all", "scenario:extra"} {
			if v, notes := valuesWithNotes(t, target, given); v.Backend+" "+v.Mix != want || notes != "" {
				t.Errorf("%s %s: %s %s with the notes %q, want %s", given, target, v.Backend, v.Mix, notes, want)
			}
		}
	}
}

func TestPythonNodesRefuseWhatTheOriginalCannotDo(t *testing.T) {
	for _, c := range []struct{ variables, clusters, reason string }{
		{"KEY=new", "rr key=new|rr tls=on", "cannot authenticate"},
		{"FAIL=20s GOSSIP=2s HEARTBEAT=2s PROFILE=lan", "rr fail=20s", "intervals are fixed"},
		{"PROTOCOL=swim PROTOCOL=library", "swim", "only the protocols"},
		{"DETECTOR=phi AGREE=on PROTOCOL=rr+emission", "brr+phi|rr freshness=emission", "a fixed timeout"},
		{"MONITOR=off", "rr monitor=off", "need a monitor"},
		{"BACKEND=sim BACKEND=compose BACKEND=ssh BACKEND=swarm BACKEND=kubernetes", "", "want BACKEND="},
		{"NODE=./mine_{port}", "", "only one of them"},
	} {
		for _, python := range []string{"PYTHON_NODES=local", "PYTHON_NODES=theirs"} {
			for variable := range strings.FieldsSeq(c.variables) {
				for _, target := range []string{"demo", "scenario:extra"} {
					_, err := From([]string{python, variable}).Plan(target)
					refused(t, variable, err, c.reason)
				}
			}
			for line := range strings.FieldsFuncSeq(c.clusters, func(r rune) bool { return r == '|' }) {
				in := From([]string{python})
				in.Script = []byte("cluster 4 " + line + "\n")
				_, err := in.Plan("scenario:run")
				refused(t, line, err, c.reason)
			}
		}
	}
	_, err := From([]string{"PYTHON_NODES=theirs", "SPEED=5"}).Plan("demo")
	refused(t, "an image at another speed", err, "intervals are fixed")
}

package settings

import (
	"cmp"
	"slices"
	"strings"

	"gossiprpc/harness/internal/detectors"
)

// onlyOn has the settings that only some backends use.
var onlyOn = []struct{ setting, backends string }{
	{"IMAGE", "docker kubernetes swarm"},
	{"BUILD_BASE", "docker swarm"},
	{"RUN_BASE", "docker swarm"},
	{"PREFIX", "docker"},
	{"CONTEXT", "kubernetes"},
	{"PER_POD", "kubernetes"},
	{"HOSTS", "ssh"},
	{"FIRST_PORT", "ssh"},
	{"DELAY", "sim"},
}

// ChooseBackend sets Backend to one that can run the detectors with these settings. It returns an error if the user's
// BACKEND cannot. Without BACKEND, it prefers a backend that uses the given flags, such as ssh for --hosts. An empty
// Backend means docker if that is available, and else local.
func (v *Values) ChooseBackend(of ...detectors.Detector) error {
	able := detectors.Detector{}.Backends()
	// narrow restricts the candidates to the given backends. If that would exclude all of them, or the user's choice,
	// it changes nothing and returns false.
	narrow := func(to ...string) bool {
		left := slices.DeleteFunc(slices.Clone(able), func(b string) bool { return !slices.Contains(to, b) })
		if len(left) == 0 || v.Given("BACKEND") && !slices.Contains(left, v.Backend) {
			return false
		}
		able = left
		return true
	}
	for _, d := range of {
		switch own := d.Runs == detectors.Command; {
		case !narrow(d.Backends()...):
			nodes := d.Label()
			if v.Choice.Source == d.Source {
				nodes = cmp.Or(v.Typed(v.ofNodes()), nodes)
			}
			return v.Errorf("BACKEND", "%s does not run there, want BACKEND=%s", nodes, oneOf(d.Backends()))
		case own && v.NodeImage == "" && !narrow("local"):
			return v.Errorf("BACKEND", "to run NODE in containers, name their image with NODE_IMAGE")
		case own && v.NodeImage != "" && !narrow("docker"):
			return v.Errorf("NODE_IMAGE", "%s runs no containers, want BACKEND=docker", v.Typed("BACKEND"))
		}
	}
	if on, why := v.pythonBackend(); v.PythonNodes != "" && !narrow(on) {
		return v.Errorf("BACKEND", "%s %s, want BACKEND=%s", v.Typed("PYTHON_NODES"), why, on)
	}
	if v.Key != "" && !narrow("local", "docker", "kubernetes", "ssh", "swarm", "compose") {
		return v.Errorf("BACKEND", "the simulator has no connections to encrypt; leave out KEY")
	}
	for _, only := range onlyOn {
		// Variables such as HOSTS stay set from other commands, and must not move a run to other computers.
		if v.typed[only.setting].isFlag() || only.setting == misleading && v.Given(misleading) {
			narrow(strings.Fields(only.backends)...) // on failure, [Values.Unused] reports the flag
		}
	}
	switch {
	case slices.Contains(able, v.Backend):
	case slices.Contains(able, "docker") && slices.Contains(able, "local"):
		v.Backend = ""
	default:
		v.Backend = able[0]
	}
	return nil
}

// oneOf returns a text such as "local, docker or ssh".
func oneOf(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

package settings

import (
	"slices"
	"strings"

	"gossiprpc/harness/internal/backend/python"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/detectors"
)

// applyPython applies PYTHON_NODES. It returns an error if the settings need anything that the original cannot do.
func (v *Values) applyPython() error {
	if v.PythonNodes == "" {
		return nil
	}
	if !v.Given("MIX") {
		v.Mix = usernode.Half
	}
	if v.Choice.Runs != detectors.Ours {
		return v.Errorf("PYTHON_NODES", "%s replaces the nodes too; set only one of them", v.Typed(v.ofNodes()))
	}
	c := v.planned()
	if v.cluster == nil {
		c.Speed, c.Timing = v.Speed, c.Timing.Scaled(v.Speed)
	}
	if err := python.Check(v.PythonNodes, c.ClusterSpec); err != nil {
		return v.Errorf("PYTHON_NODES", "%w", err)
	}
	return nil
}

// pythonBackend returns the only backend that can run the Python nodes, and why.
func (v Values) pythonBackend() (name, why string) {
	if v.PythonNodes == python.StandIns {
		return "local", "runs Python processes on this machine"
	}
	return "docker", "needs new containers of that image"
}

// isForPython reports whether a file in config_files belongs to a Python node, which does not get the edits.
func (v Values) isForPython(file string) bool {
	nodes, _ := python.Nodes(v.Mix, v.Nodes) // complete has checked MIX
	return v.PythonNodes != "" && slices.Contains(nodes, strings.NewReplacer("config", "node", ".json", "").Replace(file))
}

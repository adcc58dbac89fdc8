package kubernetes

import (
	"crypto/rand"
	_ "embed" // for the overlay
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"text/template"

	"gossiprpc/deploy/kubernetes"
)

//go:embed overlay.yaml
var overlayText string

var overlayTemplate = template.Must(template.New("overlay").Parse(overlayText))

// overlay has what a run changes in the manifests of deploy/kubernetes.
type overlay struct {
	Namespace, Image string
	Pods, PerPod     int      // pods for nodes, and nodes in each
	Machines         []string // machines for the nodes; empty: any
	Renewed          string
}

// newNamespace returns a name that no other run has.
func newNamespace() string { return "gossip-run-" + strings.ToLower(rand.Text()[:8]) }

// Label and Lease return the names of the namespace's label and annotation.
func (overlay) Label() string { return Label }
func (overlay) Lease() string { return renewed }

// CPU and Memory return what a pod of nodes requests, in thousandths of a processor and in MiB. A
// node of a large cluster needs 2 thousandths and 10 MiB.
func (o overlay) CPU() int    { return 10 + 2*(o.PerPod-1) }
func (o overlay) Memory() int { return 32 + 10*(o.PerPod-1) }

// MonitorCPU returns what the monitor requests. On a busy machine each pod gets a part of the processor
// in proportion to its request, and the monitor must keep up with the reports of all nodes.
func (o overlay) MonitorCPU() int { return 100 + o.Pods*o.PerPod/2 }

// write writes the manifests and the overlay to a new folder.
func (o overlay) write(folder string) error {
	if err := os.CopyFS(filepath.Join(folder, "base"), kubernetes.Manifests); err != nil {
		return fmt.Errorf("write the manifests: %w", err)
	}
	var text strings.Builder
	if err := overlayTemplate.Execute(&text, o); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, "kustomization.yaml"), []byte(text.String()), 0o644)
}

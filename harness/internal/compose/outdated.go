package compose

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/client"

	"gossiprpc/harness/tasks/image"
	"gossiprpc/internal/plaintext"
)

// outdated reports whether the image of a container is older than the checkout in dir.
func (p *project) outdated(ctx context.Context, engine *client.Client, dir string) (bool, error) {
	seen := map[string]bool{}
	for _, c := range p.all() {
		if seen[c.image] {
			continue
		}
		seen[c.image] = true
		found, err := engine.ImageInspect(ctx, c.image)
		if cerrdefs.IsNotFound(err) { // newer engines drop an image when a build takes its name
			return true, nil
		}
		if err != nil {
			return false, fmt.Errorf("inspect the image of container %s: %w", c.name, err)
		}
		built, _ := time.Parse(time.RFC3339, found.Created) // an image without a date counts as old
		var labels map[string]string
		if found.Config != nil {
			labels = found.Config.Labels
		}
		if older, err := image.Older(dir, labels, built); older || err != nil {
			return older, err
		}
	}
	return false, nil
}

func (p *project) howToRecreate() string {
	return "To recreate the containers, which removes their results.txt:\n  go tool mage image\n  " + p.up(len(p.nodes))
}

// editedConfigs returns a note for each config file in the containers that differs from the one in dir. If dir lacks a
// file, the text in shipped takes its place.
func (p *project) editedConfigs(dir string, shipped map[string][]byte) (notes []string) {
	for _, c := range p.all() {
		if c.configFile == "" {
			continue
		}
		here, err := os.ReadFile(filepath.Join(dir, c.configFile))
		if err != nil { // the settings have reported a file that exists but cannot be read
			here = shipped[path.Base(c.configFile)]
		}
		if !sameJSON(here, []byte(c.config)) {
			notes = append(notes, fmt.Sprintf("note: %s has its own version of %s. The program starts with it, but "+
				"takes its addresses and intervals from the settings of the run.", c.name, c.configFile))
		}
	}
	return notes
}

// sameJSON reports whether two files have the same text or the same values.
func sameJSON(a, b []byte) bool {
	a, b = plaintext.Decode(a), plaintext.Decode(b)
	var inA, inB any
	if json.Unmarshal(a, &inA) != nil || json.Unmarshal(b, &inB) != nil {
		return strings.TrimSpace(string(a)) == strings.TrimSpace(string(b))
	}
	return reflect.DeepEqual(inA, inB)
}

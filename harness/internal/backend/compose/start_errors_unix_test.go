//go:build unix

package compose

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// The other version of Compose would recreate the monitor's container, without its results.
func TestAdviceNamesTheComposeThatMadeTheContainers(t *testing.T) {
	needs.Source(t)
	const both = "docker docker-compose" // this docker has the plug-in
	for _, c := range []struct{ installed, monitor, others, want string }{
		{both, "1.29.2", "1.29.2", "docker-compose"},
		{both, "2.40.3", "2.40.3", "docker compose"},
		{both, "1.29.2", "2.40.3", "docker-compose"},
		{both, "2.40.3", "1.29.2", "docker compose"},
		{both, "removed", "1.29.2", "docker-compose"},
		{both, "removed", "removed", "docker compose"},
		{"docker", "1.29.2", "1.29.2", "docker compose"},
		{"docker-compose", "2.40.3", "2.40.3", "docker-compose"}, // v2 can be installed under the old name
		{"docker-compose", "removed", "removed", "docker-compose"},
		{"", "1.29.2", "1.29.2", "docker-compose"}, // the harness runs in a container
		{"", "2.40.3", "2.40.3", "docker compose"},
	} {
		dir := t.TempDir()
		for name := range strings.FieldsSeq(c.installed) {
			if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		t.Setenv("PATH", dir)
		all := listed(usualProject, "_")
		left := all[:0]
		for _, each := range all {
			version := c.others
			if each.Labels[serviceLabel] == monitorService {
				version = c.monitor
			}
			if each.Labels["com.docker.compose.version"] = version; version != "removed" {
				left = append(left, each)
			}
		}
		if _, err := choose(left, "", 8); !strings.Contains(fmt.Sprint(err), indented(c.want+" up")) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

package archive

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness/internal/dev/release"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
)

// visit unpacks the archive from standard input into an empty folder, and uses it as a new user does.
const visit = `set -eu
if command -v go; then echo "this machine has Go"; exit 1; fi
cd "$(mktemp -d)"
tar xz
cd gossiprpc-*
echo "folder $(basename "$PWD")"
./gossiprpc --version
./monitor version
source completion/gossiprpc.bash
COMP_WORDS=(gossiprpc de) COMP_CWORD=1
_gossiprpc
echo "completed ${COMPREPLY[*]}"
./gossiprpc site /tmp/site
cmp site/sim.wasm /tmp/site/sim.wasm
./gossiprpc demo --speed 5
`

// TestArchive runs the demo from an archive, with real processes, in a container that has no
// network. The container's image has neither Go nor the source code.
func TestArchive(t *testing.T) {
	needs.Minutes(t)
	needs.Containers(t)
	const image = "gossip"
	if _, err := tools.Output(t.Context(), "docker", "image", "inspect", "--format", "{{.Id}}", image); err != nil {
		t.Skip(err)
	}
	folder := t.TempDir()
	if err := release.Make(t.Context(), t.Output(), "../../..", folder, "linux/amd64"); err != nil {
		t.Fatal(err)
	}
	archives, err := filepath.Glob(filepath.Join(folder, "*-linux-amd64.tar.gz"))
	if err != nil || len(archives) != 1 {
		t.Fatalf("archives %q, %v", archives, err)
	}
	sums := exec.CommandContext(t.Context(), "sha256sum", "--check", release.Sums)
	sums.Dir = folder
	if out, err := sums.CombinedOutput(); err != nil {
		t.Errorf("checksums: %v\n%s", err, out)
	}
	said := run(t, archives[0], image)
	name := strings.TrimSuffix(filepath.Base(archives[0]), ".tar.gz")
	version := strings.TrimSuffix(strings.TrimPrefix(name, "gossiprpc-"), "-linux-amd64")
	for _, want := range []string{
		"folder " + name + "\n", "gossiprpc " + version + ", go", "monitor " + version + ", go", "completed demo\n", "pass",
	} {
		if !strings.Contains(said, want) {
			t.Errorf("no %q in\n%s", want, said)
		}
	}
}

func run(t *testing.T, archive, image string) string {
	t.Helper()
	packed, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer packed.Close()
	cmd := exec.CommandContext(t.Context(), "docker", "run", "--rm", "--interactive", "--network", "none", image, "bash", "-c", visit)
	var said strings.Builder
	cmd.Stdin, cmd.Stdout, cmd.Stderr = packed, io.MultiWriter(&said, t.Output()), t.Output()
	if err := cmd.Run(); err != nil {
		t.Fatalf("in the container: %v\n%s", err, &said)
	}
	return said.String()
}

package local

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
)

// Self is the path of a program that contains the commands monitor, provider and node. Clusters then
// consist of this program, and nothing is built. A program that contains them sets it when it starts.
var Self string

// packages are the packages of the programs in a cluster.
var packages = []string{"./monitor", "./provider", "./gossipnode"}

// Build builds the programs of the module in the working directory, and returns the folder that
// contains them. The folder is the same each time, so that Go rebuilds only what has changed.
func Build(ctx context.Context) (string, error) {
	root, err := moduleRoot(ctx)
	if err != nil {
		return "", err
	}
	return buildIn(ctx, root, nil, packages...)
}

// BuildForLinux builds the program gossiprpc for other computers with this GOARCH, and returns its path.
func BuildForLinux(ctx context.Context, architecture string) (string, error) {
	root, err := moduleRoot(ctx)
	if err != nil {
		return "", err
	}
	folder, err := buildIn(ctx, root, forLinux(architecture), "-tags=light", "-ldflags=-s -w", "./harness/gossiprpc")
	return filepath.Join(folder, "gossiprpc"), err
}

// forLinux returns the variables with which Go builds programs that need no C library.
func forLinux(architecture string) []string {
	return []string{"GOOS=linux", "GOARCH=" + architecture, "CGO_ENABLED=0"}
}

// building lets one build run at a time. Clusters that start together would else write the same files.
var building sync.Mutex

// buildIn builds programs of the module in a folder. env has additional variables, and args are for go build.
func buildIn(ctx context.Context, root string, env []string, args ...string) (dir string, err error) {
	building.Lock()
	defer building.Unlock()
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir() // there may be no home folder, for example in a container
	}
	sum := sha256.Sum256([]byte(root + strings.Join(env, " ")))
	dir = filepath.Join(cache, "gossiprpc", hex.EncodeToString(sum[:6]))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("build: %w", err)
	}
	// Setting cmd.Dir would make Go's test cache depend on the root folder, which each run of mage changes.
	cmd := exec.CommandContext(ctx, "go", append([]string{"build", "-C", root, "-o", dir + "/"}, args...)...)
	cmd.Env = append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build: %w\n%s", err, bytes.TrimSpace(out))
	}
	return dir, nil
}

func moduleRoot(ctx context.Context) (string, error) {
	out, err := exec.CommandContext(ctx, "go", "env", "GOMOD").Output()
	if err != nil {
		return "", fmt.Errorf("find the module: %w", err)
	}
	file := strings.TrimSpace(string(out))
	if file == "" || file == os.DevNull {
		return "", fmt.Errorf("find the module: the working directory is in none")
	}
	return filepath.Dir(file), nil
}

// programs has the path and the first arguments of each program of a cluster.
type programs map[string][]string

// contained returns the programs that the program at path contains.
func contained(path string) programs {
	return programs{"monitor": {path, "monitor"}, "provider": {path, "provider"}, "gossipnode": {path, "node"}}
}

// inFolder returns the programs that Build has put into a folder.
func inFolder(dir string) programs {
	all := programs{}
	for _, p := range packages {
		name := filepath.Base(p)
		all[name] = []string{executable(dir, name)}
	}
	return all
}

// executable returns the path of a program in a folder.
func executable(dir, name string) string {
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	return filepath.Join(dir, name)
}

package publish

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"gossiprpc/internal/buildinfo"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// TestInstall installs the program by the module's public address, from a module proxy in a folder, and
// runs the demo.
func TestInstall(t *testing.T) {
	needs.Minutes(t)
	version := module.Version{Path: "example.org/you/lab", Version: "v" + buildinfo.Release}
	tree := copyOf(t, "../../../..")
	p := publisher{t.Context(), tree}
	if err := p.rename(tree, "gossiprpc", version.Path); err != nil {
		t.Fatal(err)
	}
	readme, err := os.ReadFile(filepath.Join(tree, "README.md"))
	if want := "`go install example.org/you/lab/harness/gossiprpc@latest`"; err != nil || !strings.Contains(string(readme), want) {
		t.Errorf("README.md, %v: no %s", err, want)
	}
	proxy := t.TempDir()
	offer(t, proxy, version, tree)

	empty, bin := t.TempDir(), t.TempDir()
	cache, err := p.run(tree, "go", "env", "GOMODCACHE")
	if err != nil {
		t.Fatal(err)
	}
	install := exec.CommandContext(t.Context(), "go", "install", version.Path+"/harness/gossiprpc@latest")
	install.Dir = empty
	install.Env = append(os.Environ(), "GOBIN="+bin, "GOMODCACHE="+t.TempDir(), "GOSUMDB=off",
		"GOFLAGS=-modcacherw -trimpath", // trimpath: what other tests have compiled can be reused
		"GOPROXY=file://"+filepath.ToSlash(proxy)+",file://"+filepath.ToSlash(filepath.Join(cache, "cache", "download")))
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for args, want := range map[string]string{"--version": buildinfo.Release + ", go", "demo --backend sim": "pass"} {
		cmd := exec.CommandContext(t.Context(), filepath.Join(bin, "gossiprpc"), strings.Fields(args)...)
		cmd.Dir = empty
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Errorf("gossiprpc %s: %v, want %q\n%s", args, err, want, out)
		}
	}
}

// copyOf copies a working tree, without the files that git ignores, into a repository of its own.
func copyOf(t *testing.T, from string) string {
	t.Helper()
	tree := t.TempDir()
	for name := range strings.SplitSeq(git(t, from, "ls-files", "-z", "--cached", "--others", "--exclude-standard"), "\x00") {
		info, err := os.Lstat(filepath.Join(from, name))
		if name == "" || err != nil || !info.Mode().IsRegular() { // deleted files are still listed
			continue
		}
		text := testfile.Text(t, filepath.Join(from, name))
		testfile.Write(t, filepath.Join(tree, name), text)
	}
	git(t, tree, "init", "--quiet")
	git(t, tree, "add", ".")
	return tree
}

// offer puts a version of a module into a folder in the form of a module proxy.
func offer(t *testing.T, proxy string, version module.Version, tree string) {
	t.Helper()
	folder := filepath.Join(proxy, filepath.FromSlash(version.Path), "@v")
	info, err := json.Marshal(map[string]string{"Version": version.Version})
	if err != nil {
		t.Fatal(err)
	}
	goMod := testfile.Text(t, filepath.Join(tree, "go.mod"))
	testfile.Write(t, filepath.Join(folder, "list"), version.Version+"\n")
	testfile.Write(t, filepath.Join(folder, version.Version+".info"), string(info))
	testfile.Write(t, filepath.Join(folder, version.Version+".mod"), goMod)
	packed, err := os.Create(filepath.Join(folder, version.Version+".zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer packed.Close()
	if err := zip.CreateFromDir(packed, version, tree); err != nil {
		t.Fatal(err)
	}
}

// Package release builds the archives that people install the program from. An archive has the
// program, the lab as a web site, the config files, completion scripts, nodes in other languages, the
// docs and all licences.
//
// The same commit gives the same bytes, if the same release of Go builds it.
package release

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/dev/supply"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/buildinfo"
)

// Systems are the operating systems and processors that archives are built for.
var Systems = []string{
	"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64", "windows/amd64", "windows/arm64",
}

// Sums is the name of the file with the archives' checksums.
const Sums = "SHA256SUMS"

const (
	program = "./harness/gossiprpc"
	// versioned is the package with the variable that the linker sets to the commit.
	versioned = "./internal/buildinfo"
)

// Task checks the code with go vet for every system, and builds all archives into the folder dist.
func Task(ctx context.Context, out io.Writer) error {
	r := &release{ctx: ctx, dir: "."}
	for i, system := range Systems {
		fmt.Fprintf(out, "%d of %d: go vet for %s\n", i+1, len(Systems), system)
		if err := r.vet(system); err != nil {
			return fmt.Errorf("%s: %w", system, err)
		}
	}
	return Make(ctx, out, ".", "dist", Systems...)
}

// Make builds an archive for each of the systems, such as "linux/amd64", into the folder to. It
// reads the source code of the module in dir, and prints what it does.
func Make(ctx context.Context, out io.Writer, dir, to string, systems ...string) error {
	for _, s := range systems {
		if !slices.Contains(Systems, s) {
			return settings.Wrongf("no archives for %q, want one of %s", s, strings.Join(Systems, ", "))
		}
	}
	work, err := os.MkdirTemp("", "gossip-release-")
	if err != nil {
		return err
	}
	r := &release{ctx: ctx, out: out, dir: dir, work: work}
	return errors.Join(r.make(to, systems), os.RemoveAll(work))
}

type release struct {
	ctx       context.Context
	out       io.Writer
	dir, work string
	version   string
	flags     []string // of go build
	when      time.Time
	shared    []archivedFile // what all archives have
}

func (r *release) make(to string, systems []string) error {
	if err := r.identify(); err != nil {
		return err
	}
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	fmt.Fprintf(r.out, "version %s: the lab's web site and the completion scripts\n", r.version)
	if err := r.prepare(); err != nil {
		return err
	}
	var sums bytes.Buffer
	for i, system := range systems {
		began := time.Now()
		fmt.Fprintf(r.out, "%d of %d: %s ... ", i+1, len(systems), system)
		name, archive, err := r.archive(system)
		if err != nil {
			fmt.Fprintln(r.out, "failed")
			return fmt.Errorf("archive for %s: %w", system, err)
		}
		if err := os.WriteFile(filepath.Join(to, name), archive, 0o644); err != nil {
			return err
		}
		fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(archive), name)
		fmt.Fprintf(r.out, "%s, %.1f MB, in %v\n", filepath.Join(to, name), float64(len(archive))/1e6,
			time.Since(began).Round(time.Second))
	}
	if err := os.WriteFile(filepath.Join(to, Sums), sums.Bytes(), 0o644); err != nil {
		return err
	}
	fmt.Fprintf(r.out, "%s has their checksums\n", filepath.Join(to, Sums))
	return nil
}

func (r *release) run(env []string, name string, args ...string) (string, error) {
	env = append([]string{"CGO_ENABLED=0", "GOAMD64=v1"}, env...) // for processors of any age
	return tools.OutputIn(r.ctx, r.dir, env, name, args...)
}

// identify finds the version and the time of the last commit.
func (r *release) identify() error {
	commit, err := r.run(nil, "git", "rev-parse", "--short=12", "HEAD") // git's own length differs between clones
	changed, errChanged := r.run(nil, "git", "status", "--porcelain")
	if err := cmp.Or(err, errChanged); err != nil {
		return fmt.Errorf("find the commit: %w", err)
	}
	if changed != "" {
		commit += "-modified"
	}
	seconds, err := r.run(nil, "git", "log", "-1", "--format=%ct")
	unix, errNumber := strconv.ParseInt(seconds, 10, 64)
	if err := cmp.Or(err, errNumber); err != nil {
		return fmt.Errorf("find the time of the last commit: %w", err)
	}
	variable, err := r.run(nil, "go", "list", versioned)
	if err != nil {
		return err
	}
	r.version, r.when = buildinfo.Release+"+"+commit, time.Unix(unix, 0)
	r.flags = []string{"-trimpath", "-buildvcs=false", "-ldflags", "-s -w -X " + variable + ".commit=" + commit}
	return nil
}

// prepare makes everything that is the same in all archives.
func (r *release) prepare() error {
	own := filepath.Join(r.work, "own.exe") // Windows starts no program without this ending
	if _, err := r.run(nil, "go", append(append([]string{"build"}, r.flags...), "-o", own, program)...); err != nil {
		return err
	}
	for shell, name := range map[string]string{"bash": "gossiprpc.bash", "zsh": "_gossiprpc", "fish": "gossiprpc.fish"} {
		script, err := r.run(nil, own, "completion", shell)
		if err != nil {
			return err
		}
		r.shared = append(r.shared, archivedFile{name: "completion/" + name, text: []byte(script + "\n"), mode: 0o644})
	}
	site := filepath.Join(r.work, "site")
	if _, err := r.run(nil, own, "site", site); err != nil {
		return err
	}
	pages, err := os.ReadDir(site)
	if err != nil {
		return err
	}
	for _, page := range pages {
		if err := r.add("site/"+page.Name(), filepath.Join(site, page.Name())); err != nil {
			return err
		}
	}
	return errors.Join(
		r.addListed("", "README.md", "LICENSE", "ARCHITECTURE.md", "SECURITY.md", "CHANGELOG.md", "config_files", "docs",
			"nodes",
			":!*.go"),
		// The modules of "gossiprpc new detector" are built against this folder.
		r.addListed("source/", ":!*_test.go", ":!*/testdata/*", ":!docs/pictures", ":!.*"),
	)
}

// addListed adds the repository's files that match git's patterns, with a prefix before their names.
func (r *release) addListed(prefix string, patterns ...string) error {
	listed, err := r.run(nil, "git", append([]string{"ls-files", "-z", "--"}, patterns...)...)
	if err != nil {
		return err
	}
	for name := range strings.SplitSeq(strings.Trim(listed, "\x00"), "\x00") {
		if err := r.add(prefix+name, filepath.Join(r.dir, filepath.FromSlash(name))); err != nil {
			return err
		}
	}
	return nil
}

func (r *release) add(name, file string) error {
	text, err := os.ReadFile(file)
	r.shared = append(r.shared, archivedFile{name: name, text: text, mode: 0o644})
	return err
}

// archive builds the program for a system, and returns the archive and its name.
func (r *release) archive(system string) (string, []byte, error) {
	goos, goarch, _ := strings.Cut(system, "/")
	env := environment(system)
	built := filepath.Join(r.work, goos+"-"+goarch)
	if _, err := r.run(env, "go", append(append([]string{"build"}, r.flags...), "-o", built, program)...); err != nil {
		return "", nil, err
	}
	text, err := os.ReadFile(built)
	if err != nil {
		return "", nil, err
	}
	licences, err := supply.Texts(r.ctx, r.dir, env, program)
	if err != nil {
		return "", nil, err
	}
	entries := append(programs(goos, text), archivedFile{name: "LICENSES-OF-LIBRARIES", text: licences, mode: 0o644})
	entries = append(entries, r.shared...)
	slices.SortFunc(entries, func(a, b archivedFile) int { return strings.Compare(a.name, b.name) })
	name := strings.Join([]string{"gossiprpc", r.version, goos, goarch}, "-")
	for i := range entries {
		entries[i].name = name + "/" + entries[i].name
	}
	var archive bytes.Buffer
	if goos == "windows" {
		err = writeZip(&archive, entries, r.when)
		return name + ".zip", archive.Bytes(), err
	}
	err = writeTar(&archive, entries, r.when)
	return name + ".tar.gz", archive.Bytes(), err
}

// programs returns the program, and the names under which it is a monitor, a provider or a node.
func programs(goos string, text []byte) []archivedFile {
	if goos == "windows" {
		all := []archivedFile{{name: "gossiprpc.exe", text: text, mode: 0o755}}
		for name, command := range processes {
			all = append(all, archivedFile{
				name: name + ".cmd", text: []byte("@\"%~dp0gossiprpc.exe\" " + command + " %*\r\n"), mode: 0o755,
			})
		}
		return all
	}
	all := []archivedFile{{name: "gossiprpc", text: text, mode: 0o755}}
	for name := range processes {
		all = append(all, archivedFile{name: name, link: "gossiprpc", mode: 0o755})
	}
	return all
}

// processes has the commands of the program for the processes of a cluster, by the names that these
// have as programs of their own.
var processes = map[string]string{"monitor": "monitor", "provider": "provider", "gossipnode": "node"}

// environment makes the go command build for a system.
func environment(system string) []string {
	goos, goarch, _ := strings.Cut(system, "/")
	return []string{"GOOS=" + goos, "GOARCH=" + goarch}
}

// vet checks the code of this module that is in the program for a system.
func (r *release) vet(system string) error {
	env := environment(system)
	packages, err := r.run(env, "go", "list", "-deps", "-f", "{{with .Module}}{{if .Main}}{{$.ImportPath}}{{end}}{{end}}", program)
	if err != nil {
		return err
	}
	_, err = r.run(env, "go", append([]string{"vet", "-trimpath"}, strings.Fields(packages)...)...)
	return err
}

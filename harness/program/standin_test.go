//go:build !light

package program

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/alecthomas/kong"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands"
	"gossiprpc/harness/internal/commands/containers"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/sim"
)

// offline is an engine whose backends are all available. It asks no real engine and no computer.
type offline struct{ containers.Engine }

func (offline) Pick(_ context.Context, _ io.Writer, v settings.Values) (harness.Backend, error) {
	b, err := containers.Describe(v)
	if on, ok := b.(*docker.Backend); ok && v.Choice.Folder != nil {
		return docker.Contestant{On: on, Folder: v.Choice.Folder}, err
	}
	return b, err
}

func (offline) Follow(harness.Backend) bool { return true }

// standIn has the name and the limits of a real backend. It notes each cluster, and simulates it.
type standIn struct {
	harness.Backend
	note func(string)
}

func (b standIn) Cannot() []string {
	if limited, ok := b.Backend.(harness.Limited); ok {
		return limited.Cannot()
	}
	return nil
}

func (b standIn) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	s.Dir, s.Unrecorded = "", true
	b.note(pointers.ReplaceAllString(fmt.Sprintf("%s %+v", describe(b.Backend), s), ""))
	s.Key = ""
	return sim.Backend{}.Start(ctx, s)
}

var pointers = regexp.MustCompile(`0x[0-9a-f]+`)

// describe returns all fields of a backend.
func describe(b harness.Backend) string {
	switch b := b.(type) {
	case local.Memberlist:
		return "memberlist " + describe(b.On)
	case docker.Contestant:
		return b.Folder.String() + " " + describe(b.On)
	case *local.Backend:
		return fmt.Sprintf("local %+v %v %s", b, b.Own, b.Configs)
	case *docker.Backend:
		return fmt.Sprintf("docker %+v %v %s", b, b.Own, b.Configs)
	}
	return fmt.Sprintf("%s %+v", b.Name(), b)
}

// result is what a command line has done.
type result struct {
	err      error
	out      string
	clusters []string // that real backends were asked for, in order of their text
	files    []string // names and figures of the results, without anything that only repeats a setting
}

// try runs a command line in an empty folder. Simulated clusters stand in for all real ones.
func try(t *testing.T, args ...string) result {
	t.Helper()
	t.Chdir(t.TempDir())
	return tryHere(t, args...)
}

func tryHere(t *testing.T, args ...string) result {
	t.Helper()
	return tryUntil(t.Context(), t, args...)
}

func tryUntil(ctx context.Context, t *testing.T, args ...string) (r result) {
	t.Helper()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	engine, usual := commands.Containers, commands.StandIn
	defer func() { commands.Containers, commands.StandIn = engine, usual }()
	var mutex sync.Mutex
	note := func(cluster string) {
		mutex.Lock()
		defer mutex.Unlock()
		if r.clusters = append(r.clusters, cluster); args[0] == "lab" {
			cancel() // the lab runs until Ctrl-C
		}
	}
	commands.Containers, commands.StandIn = offline{}, func(b harness.Backend) harness.Backend {
		if virtual, ok := b.(sim.Backend); ok && args[0] != "lab" {
			virtual.World = func(c sim.Config) (*sim.World, error) {
				t.Logf("%q runs with the seed %d", args, c.Seed) // without --seed, the command draws one
				if c.Stall > 0 || c.Outage > 0 {                 // they change no result if nodes only crash
					note(fmt.Sprint("simulated with ", c.Voting))
				}
				return sim.New(c)
			}
			return virtual
		}
		return standIn{b, note}
	}
	parsed, err := kong.Must(newCommands(), kong.Vars{"version": ""}).Parse(args)
	if err != nil {
		return result{err: settings.WrongUse{Err: err}}
	}
	var out strings.Builder
	parsed.BindTo(ctx, (*context.Context)(nil))
	parsed.BindTo(&out, (*io.Writer)(nil))
	r.err = parsed.Run()
	r.out, r.files = out.String(), results(t)
	slices.Sort(r.clusters)
	return r
}

// results returns the figures in the files below the working directory, each after the name of its top folder.
func results(t *testing.T) (all []string) {
	t.Helper()
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != "verdict.json" && filepath.Ext(path) != ".csv" {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		top, _, _ := strings.Cut(filepath.ToSlash(path), "/")
		if filepath.Ext(path) == ".csv" {
			all = append(all, top+settingCells.ReplaceAllString(string(text), ""))
			return nil
		}
		var run struct {
			Measures any
			Took     int64 `json:"took_ns"`
		}
		err = json.Unmarshal(text, &run)
		all = append(all, fmt.Sprint(top, run))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(all)
	return all
}

// settingCells matches the cells that repeat the settings: the cluster, and the command at the end of a run's row.
var settingCells = regexp.MustCompile(`\d+ \S+ heartbeat=[^,\n]*|,"?[^,\n]* (measure|compare) .*`)

package harness

import (
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/needs"
)

// room is a row of the table below. It says what the packages in a folder may import. It also
// applies to subfolders without a row of their own. Packages in a pure room do no I/O, read no
// clock and use no global random source.
type room struct {
	folder  string
	own     string // allowed folders of this module
	foreign string // allowed other modules; "*": any
	pure    bool
}

// The backends (local, docker, sim) start clusters, but must not depend on scripts. So none of them
// may import harness/scenario.
var rooms = []room{
	{"internal/gossip", "", "", true},
	{"internal/machine", "internal/gossip", "", true},
	{"internal/consensus", "internal/gossip internal/machine", "", true},
	{"internal/consensus/transcript", "internal/consensus internal/gossip internal/machine", "*", false},
	{"internal/host", "internal/machine internal/regular internal/spool internal/wire internal/xmlrpc", "", false},
	{"internal/property", "internal/needs", "pgregory.net/rapid", false},
	{"internal/needs", "", "", false},
	{"internal/recording", "internal/gossip internal/machine internal/regular", "", false},
	{"internal/viewer", "internal/gossip", "", false},
	{"internal/wire", "internal/gossip internal/machine internal/xmlrpc", "", false},
	{"internal/wire/size", "internal/gossip internal/machine", "", true},
	{"internal/wire/statesfile", "internal/gossip", "", true},
	{"internal/names", "", "golang.org/x/sync", false},
	{"internal/names/namestest", "", "golang.org/x/net", false},
	{
		"internal/xmlrpc", "internal/conns internal/names internal/needs internal/plaintext",
		"golang.org/x/sync golang.org/x/text", false,
	},
	{"internal/conns", "", "", false},
	{"internal/packets", "", "github.com/google/nftables golang.org/x/sys", false},
	{
		"internal/admission",
		"internal/conns internal/gossip internal/machine internal/names internal/plaintext internal/regular " +
			"internal/shell internal/xmlrpc",
		"", false,
	},
	{"internal/regular", "", "", false},
	{"internal/spool", "", "", false},
	{"internal/plaintext", "", "golang.org/x/text", true},
	{"internal/guard", "internal/conns internal/gossip", "", false},
	{
		"internal/config",
		"internal/gossip internal/plaintext internal/regular internal/shell",
		"github.com/alecthomas/kong github.com/miekg/dns", false,
	},
	{
		"internal/command",
		"internal/admission internal/config internal/conns internal/gossip internal/machine internal/metrics " +
			"internal/recording internal/spool internal/wire internal/xmlrpc",
		"github.com/alecthomas/kong golang.org/x/sync golang.org/x/sys golang.org/x/term", false,
	},
	{"internal/metrics", "internal/config internal/xmlrpc", "github.com/prometheus/client_golang", false},
	{"gossipnode/agreement", "internal/gossip", "", true},
	{"gossipnode/detector", "internal/gossip", "", true},
	{"gossipnode/bounds", "", "", true},
	{"internal/panics", "", "", false},
	{"gossipnode/door", "internal/gossip", "", true},
	{"gossipnode/door/textbook", "gossipnode/door", "", true},
	{
		"gossipnode/protocol",
		"gossipnode/agreement gossipnode/bounds gossipnode/detector gossipnode/door gossipnode/door/textbook " +
			"gossipnode/swim internal/gossip internal/panics",
		"", true,
	},
	{"gossipnode/swim", "internal/gossip", "", true},
	{"gossipnode/process", "gossipnode/agreement gossipnode/detector gossipnode/protocol internal/gossip internal/machine", "", true},
	{
		"gossipnode/agent",
		"gossipnode/agreement gossipnode/process gossipnode/protocol internal/admission internal/gossip " +
			"internal/host internal/machine internal/names internal/wire internal/xmlrpc",
		"*", false,
	},
	{
		"gossipnode/member",
		"gossipnode/agent gossipnode/agreement gossipnode/process gossipnode/protocol internal/admission internal/gossip " +
			"internal/spool internal/wire internal/xmlrpc",
		"", false,
	},
	{"gossipnode/member/membertest", "gossipnode/member", "", false},
	{"gossipnode", "gossipnode/program", "", false},
	{
		"gossipnode/program",
		"gossipnode/agent gossipnode/agreement gossipnode/process gossipnode/detector gossipnode/protocol internal/command " +
			"internal/gossip internal/metrics internal/recording internal/regular",
		"*", false,
	},
	{"monitor/consensus", "internal/consensus internal/machine", "", true},
	{"monitor/testcase", "gossipnode/protocol internal/consensus internal/gossip", "", true},
	{
		"monitor/core",
		"internal/consensus monitor/testcase gossipnode/detector gossipnode/protocol internal/gossip internal/machine " +
			"internal/wire/statesfile",
		"", true,
	},
	{
		"monitor/feed",
		"gossipnode/protocol internal/consensus monitor/core monitor/testcase internal/gossip internal/machine " +
			"internal/viewer",
		"", true,
	},
	{
		"monitor/service",
		"monitor/core internal/gossip internal/host internal/machine internal/regular internal/wire internal/xmlrpc",
		"", false,
	},
	{
		"monitor/dashboard",
		"internal/gossip internal/guard internal/viewer internal/wire internal/xmlrpc monitor/testcase",
		"*", false,
	},
	{"monitor", "monitor/program", "", false},
	{
		"monitor/program",
		"monitor/core monitor/feed monitor/service monitor/dashboard monitor/testcase gossipnode/protocol " +
			"internal/command internal/guard internal/machine internal/metrics internal/recording internal/regular " +
			"internal/spool internal/viewer internal/wire internal/xmlrpc",
		"*", false,
	},
	{"provider/registry", "gossipnode/protocol internal/gossip internal/machine", "", true},
	{"provider", "provider/program", "", false},
	{
		"provider/program",
		"provider/registry gossipnode/protocol internal/command internal/config internal/host " +
			"internal/metrics internal/recording internal/wire",
		"*", false,
	},
	{"docs", "", "", false},
	{"docs/tutorial", "internal/plaintext", "github.com/rogpeppe/go-internal", false},
	{"harness", "gossipnode/protocol internal/gossip", "", false},
	{"harness/internal/support/tools", "", "", false},
	{"harness/internal/model/rules", "internal/gossip", "", true},
	{
		"harness/internal/model/audit",
		"gossipnode/detector gossipnode/process gossipnode/protocol harness harness/internal/model/rules " +
			"internal/consensus internal/gossip internal/machine internal/recording monitor/core monitor/testcase " +
			"provider/registry",
		"", false,
	},
	{
		"harness/internal/tasks/batch",
		"gossipnode/protocol harness harness/internal/support/junit harness/measure harness/scenario " +
			"harness/internal/support/terminal",
		"", false,
	},
	{
		"harness/internal/tasks/rerun",
		"harness harness/history harness/internal/support/targets harness/internal/support/hint harness/tasks/settings " +
			"harness/tasks/start internal/gossip",
		"", false,
	},
	{
		"harness/internal/model/syntax",
		"gossipnode/protocol harness harness/internal/model/timeline internal/plaintext monitor/testcase",
		"github.com/rogpeppe/go-internal", false,
	},
	{"internal/flagtable", "internal/command internal/config", "*", false},
	{"harness/internal/tasks/legend", "harness/history", "", false},
	{"harness/internal/support/junit", "", "", false},
	{"harness/internal/model/timeline", "harness", "", true},
	{"internal/shell", "", "", false},
	{"harness/internal/support/targets", "harness/internal/support/junit", "", false},
	{
		"harness/internal/backend/python",
		"gossipnode/detector gossipnode/protocol harness harness/backend/cluster harness/backend/local " +
			"harness/backend/own internal/gossip",
		"", false,
	},
	{
		"harness/internal/backend/python/original",
		"harness harness/backend/docker harness/internal/backend/python harness/internal/backend/image",
		"", false,
	},
	{"harness/internal/model/story", "gossipnode/protocol harness harness/internal/model/timeline internal/viewer", "", true},
	{"harness/internal/model/scripttest", "", "", true},
	{"harness/internal/support/terminal", "", "github.com/jedib0t/go-pretty/v6 golang.org/x/term", false},
	{
		"harness/scenario",
		"gossipnode/detector gossipnode/door/textbook gossipnode/protocol gossipnode/swim harness " +
			"harness/choice harness/exam harness/history harness/internal/model/audit harness/internal/model/rules " +
			"harness/internal/model/syntax harness/internal/model/timeline harness/sim harness/internal/support/terminal " +
			"harness/watch/replay internal/gossip internal/plaintext monitor/testcase",
		"github.com/rogpeppe/go-internal", false,
	},
	{"harness/backend/authority", "internal/gossip", "", false},
	{"harness/watch/authors", "", "", false},
	{
		"harness/backend/live",
		"harness internal/admission internal/gossip internal/plaintext internal/wire internal/wire/statesfile " +
			"internal/xmlrpc",
		"github.com/kolo/xmlrpc golang.org/x/sync", false,
	},
	{
		"harness/backend/local",
		"harness harness/backend/cluster harness/backend/local/relay harness/backend/own nodes " +
			"harness/backend/place",
		"", false,
	},
	{
		"harness/backend/place",
		"harness harness/backend/child harness/backend/own",
		"", false,
	},
	{
		"harness/backend/cluster",
		"internal/recording harness harness/backend/authority harness/backend/live harness/backend/own harness/backend/place " +
			"harness/contestant harness/internal/support/usage internal/admission internal/gossip internal/wire internal/xmlrpc",
		"golang.org/x/sync", false,
	},
	{
		"harness/backend/ssh",
		"harness harness/backend/cluster harness/backend/live harness/backend/local harness/backend/own " +
			"harness/backend/place",
		"golang.org/x/sync", false,
	},
	{"harness/backend/child", "", "", false},
	{"harness/contestant", "internal/plaintext", "", false},
	{"harness/backend/own", "gossipnode/protocol internal/plaintext internal/shell", "", false},
	{"harness/backend/local/relay", "harness", "golang.org/x/sys", false},
	{
		"harness/backend/docker",
		"harness harness/backend/cluster harness/backend/live harness/backend/own harness/backend/place " +
			"harness/contestant harness/internal/backend/dockerio harness/internal/support/tools",
		"github.com/containerd/errdefs github.com/moby/moby golang.org/x/sync", false,
	},
	{"harness/internal/backend/dockerio", "harness/backend/place", "github.com/moby/moby", false},
	{
		"harness/internal/backend/compose",
		"harness harness/backend/cluster harness/backend/docker harness/backend/live harness/backend/place " +
			"harness/internal/backend/dockerio harness/internal/support/hint harness/internal/backend/image internal/plaintext",
		"github.com/containerd/errdefs github.com/moby/moby golang.org/x/sync", false,
	},
	{
		"harness/backend/swarm",
		"harness harness/backend/docker harness/backend/live harness/internal/support/tools internal/admission " +
			"internal/gossip internal/wire internal/xmlrpc",
		"github.com/containerd/errdefs github.com/moby/moby golang.org/x/sync", false,
	},
	{"deploy/kubernetes", "", "", false},
	{
		"harness/backend/kubernetes",
		"deploy/kubernetes harness harness/backend/child harness/backend/cluster harness/backend/live " +
			"harness/backend/place harness/internal/support/tools",
		"golang.org/x/sync", false,
	},
	{
		"harness/sim",
		"gossipnode/agreement gossipnode/detector gossipnode/process gossipnode/protocol gossipnode/swim harness " +
			"harness/history harness/internal/model/timeline internal/consensus internal/gossip internal/machine " +
			"internal/recording internal/wire/size monitor/core monitor/testcase provider/registry",
		"", false,
	},
	{
		"harness/watch",
		"gossipnode/agreement gossipnode/detector gossipnode/process gossipnode/protocol harness " +
			"harness/internal/model/story internal/gossip internal/machine internal/viewer monitor/core monitor/feed " +
			"provider/registry",
		"", true,
	},
	{
		"harness/watch/replay",
		"gossipnode/process gossipnode/protocol harness/history harness/internal/model/story harness/internal/support/terminal " +
			"harness/watch internal/gossip internal/machine internal/recording internal/viewer internal/wire/size " +
			"monitor/core monitor/feed monitor/testcase provider/registry",
		"golang.org/x/sync", false,
	},
	{
		"harness/sim/shown",
		"harness/internal/model/story harness/sim harness/watch internal/gossip internal/machine internal/viewer",
		"", false,
	},
	{
		"harness/sim/steered",
		"gossipnode/protocol harness harness/internal/model/story harness/scenario harness/sim harness/sim/shown " +
			"harness/internal/model/syntax harness/internal/model/timeline harness/watch/replay internal/viewer",
		"", false,
	},
	{
		"harness/faults",
		"gossipnode/agreement gossipnode/detector gossipnode/protocol harness harness/scenario harness/sim " +
			"harness/internal/model/syntax harness/internal/model/timeline internal/consensus internal/gossip internal/machine " +
			"monitor/testcase",
		"", false,
	},
	{
		"harness/faults/chaos",
		"gossipnode/protocol harness harness/faults harness/scenario harness/sim harness/internal/support/terminal",
		"", false,
	},
	{
		"harness/faults/small",
		"gossipnode/protocol harness harness/faults harness/sim harness/internal/support/hint harness/internal/support/terminal",
		"", false,
	},
	{"harness/check/judge", "gossipnode/protocol internal/gossip internal/machine", "", true},
	{
		"harness/check",
		"harness harness/backend/child harness/backend/local harness/backend/own harness/check/judge harness/scenario " +
			"gossipnode/protocol " +
			"internal/gossip internal/machine internal/wire internal/xmlrpc",
		"", false,
	},
	{
		"harness/grade", "harness/backend/own harness/check harness/internal/support/terminal gossipnode/protocol",
		"github.com/prometheus/procfs golang.org/x/sys", false,
	},
	{"harness/tasks/start", "harness/internal/support/targets", "", false},
	{"harness/internal/support/hint", "harness/tasks/start internal/shell", "", false},
	{
		"harness/tasks/settings",
		"gossipnode/detector gossipnode/protocol harness harness/backend/own harness/choice harness/contestant " +
			"harness/exam harness/internal/backend/python harness/internal/model/syntax harness/internal/support/targets harness/scenario " +
			"harness/sim harness/internal/support/hint harness/tasks/start harness/internal/support/terminal internal/config " +
			"internal/plaintext",
		"github.com/alecthomas/kong", false,
	},
	{"harness/choice", "gossipnode/detector gossipnode/protocol harness/contestant", "", false},
	{"harness/history", "harness internal/gossip", "", false},
	{
		"harness/exam",
		"gossipnode/agreement gossipnode/door/textbook gossipnode/process gossipnode/protocol harness " +
			"harness/sim internal/machine",
		"", false,
	},
	{
		"harness/measure",
		"gossipnode/protocol harness harness/history harness/internal/model/story harness/internal/model/timeline harness/sim " +
			"harness/internal/support/terminal internal/gossip",
		"golang.org/x/sync", false,
	},
	{
		"harness/measure/internal/description",
		"harness harness/history harness/internal/tasks/legend harness/measure harness/tasks/settings", "", false,
	},
	{
		"harness/measure/figures",
		"gossipnode/protocol harness harness/backend/docker harness/backend/local harness/history " +
			"harness/internal/tasks/legend harness/measure harness/scenario harness/sim harness/internal/backend/image " +
			"harness/tasks/settings harness/internal/support/terminal harness/watch/authors",
		"gonum.org/v1/plot", false,
	},
	{
		"harness/measure/compare",
		"gossipnode/protocol harness harness/choice harness/contestant harness/exam harness/history " +
			"harness/internal/tasks/legend harness/internal/tasks/rerun harness/measure harness/measure/figures " +
			"harness/measure/internal/description harness/scenario harness/tasks harness/tasks/settings " +
			"harness/internal/support/terminal harness/watch/replay internal/config",
		"", false,
	},
	{
		"harness/measure/advise",
		"gossipnode/detector gossipnode/protocol harness harness/history harness/measure harness/sim " +
			"harness/internal/support/hint harness/tasks/settings harness/internal/support/terminal",
		"", false,
	},
	{
		"harness/measure/sweep",
		"gossipnode/protocol harness harness/choice harness/exam harness/history harness/internal/tasks/legend harness/internal/model/syntax " +
			"harness/internal/tasks/rerun harness/internal/support/targets harness/measure/internal/description " +
			"harness/measure harness/measure/figures harness/scenario harness/tasks harness/tasks/settings " +
			"harness/internal/support/terminal internal/config internal/plaintext",
		"", false,
	},
	{
		"harness/peers/interop",
		"gossipnode/protocol harness harness/backend/docker harness/internal/tasks/batch harness/internal/support/junit " +
			"harness/internal/backend/python harness/internal/backend/python/original harness/internal/tasks/rerun harness/scenario " +
			"harness/tasks harness/internal/backend/image harness/tasks/settings harness/internal/support/terminal internal/gossip",
		"", false,
	},
	{"harness/peers/ourmembers", "gossipnode/member", "golang.org/x/sync", false},
	{
		"harness/faults/soak",
		"harness harness/backend/local harness/scenario harness/internal/support/terminal gossipnode/protocol internal/gossip internal/machine " +
			"internal/wire internal/xmlrpc",
		"github.com/prometheus/common github.com/prometheus/procfs", false,
	},
	{
		"harness/upkeep/mutants",
		"harness/tasks/settings harness/tasks/start harness/internal/support/terminal harness/internal/support/tools internal/needs", "", false,
	},
	{"harness/upkeep/mutants/seeds", "harness/faults harness/faults/chaos", "", false},
	{"harness/accept/attacks", "", "", false},
	{
		"harness/measure/bench",
		"harness harness/backend/child harness/peers/interop harness/backend/local harness/tasks harness/tasks/settings harness/internal/support/terminal harness/internal/support/usage " +
			"gossipnode/protocol internal/gossip internal/machine internal/wire internal/xmlrpc",
		"github.com/kolo/xmlrpc", false,
	},
	{
		"harness/measure/scale",
		"gossipnode/agent gossipnode/process gossipnode/protocol harness harness/backend/child " +
			"harness/backend/kubernetes harness/backend/live harness/backend/local harness/history " +
			"harness/measure harness/measure/figures harness/internal/support/usage harness/scenario harness/internal/backend/image " +
			"harness/tasks/settings harness/internal/support/terminal internal/gossip internal/xmlrpc",
		"github.com/alecthomas/kong golang.org/x/sync/errgroup", false,
	},
	{"harness/internal/support/usage", "harness", "github.com/prometheus/procfs golang.org/x/sys", false},
	{"harness/internal/backend/image", "harness/internal/support/hint harness/tasks/start harness/internal/support/tools", "", false},
	{"harness/upkeep/publish", "harness/tasks/settings harness/internal/support/tools", "golang.org/x/mod", false},
	{"harness/upkeep/release", "harness/tasks/settings harness/internal/support/tools harness/upkeep/supply", "", false},
	{"harness/upkeep/supply", "harness/internal/support/tools", "", false},
	{"harness/accept/addprotocol", "", "", false},
	{"harness/accept/archive", "", "", false},
	{"harness/accept/byhand", "", "", false},
	{"harness/accept/outputs", "", "", false},
	{"harness/accept/scrape", "", "", false},
	{"harness/accept/browser", "", "", false},
	{
		"harness/upkeep/pictures",
		"harness/sim harness/sim/shown harness/internal/lab gossipnode/protocol internal/viewer",
		"github.com/chromedp/chromedp", false,
	},
	{
		"harness/internal/lab",
		"docs/tutorial harness harness/watch/authors harness/watch/replay harness/scenario harness/sim/steered gossipnode/protocol " +
			"internal/guard internal/viewer",
		"golang.org/x/sync", false,
	},
	{
		"harness/tasks",
		"gossipnode/protocol harness harness/backend/authority harness/backend/local harness/backend/own " +
			"harness/check harness/choice harness/exam harness/faults harness/faults/chaos harness/faults/small " +
			"harness/grade harness/history harness/internal/tasks/batch harness/internal/support/junit harness/internal/tasks/legend " +
			"harness/internal/backend/python harness/internal/tasks/rerun harness/internal/model/syntax harness/measure " +
			"harness/scenario harness/sim harness/internal/support/hint harness/internal/backend/image harness/tasks/settings " +
			"harness/tasks/start harness/internal/support/terminal harness/internal/support/tools harness/watch/authors harness/internal/lab " +
			"harness/watch/replay internal/plaintext",
		"", false,
	},
	{
		"harness/tasks/containers",
		"harness harness/backend/docker harness/backend/kubernetes harness/backend/local harness/backend/own " +
			"harness/backend/ssh harness/backend/swarm harness/internal/backend/compose harness/internal/backend/python/original " +
			"harness/internal/backend/image harness/tasks/settings",
		"", false,
	},
	{
		"harness/upkeep/targets",
		"gossipnode/protocol harness harness/backend/docker harness/backend/local harness/backend/swarm " +
			"harness/faults/soak harness/internal/tasks/batch harness/measure/bench harness/measure/figures " +
			"harness/measure/scale harness/peers/interop harness/scenario harness/tasks harness/tasks/containers " +
			"harness/internal/support/hint harness/internal/backend/image harness/tasks/settings harness/tasks/start " +
			"harness/internal/support/terminal harness/internal/support/tools harness/upkeep/mutants harness/upkeep/publish " +
			"harness/upkeep/release harness/upkeep/supply harness/watch/replay internal/needs",
		"golang.org/x/sync", false,
	},
	{"nodes", "", "golang.org/x/mod", false},
	{"harness/gossiprpc", "harness/program", "", false},
	{
		"harness/program",
		"gossipnode/door gossipnode/program gossipnode/protocol harness harness/backend/local harness/choice " +
			"harness/grade harness/internal/support/targets harness/measure/advise harness/measure/compare " +
			"harness/measure/sweep harness/tasks harness/tasks/containers harness/internal/support/hint harness/internal/backend/image " +
			"harness/tasks/settings internal/admission internal/config monitor/program nodes provider/program",
		"github.com/alecthomas/kong", false,
	},
}

// module is the path of this module.
var module = path.Dir(reflect.TypeFor[room]().PkgPath())

type listed struct {
	ImportPath, Dir           string
	Imports, GoFiles          []string
	TestImports, XTestImports []string
}

func listPackages(t *testing.T) []listed {
	t.Helper()
	needs.Source(t)
	cmd := exec.CommandContext(t.Context(), "go", "list",
		"-json=ImportPath,Dir,Imports,GoFiles,TestImports,XTestImports", module+"/...")
	cmd.Env = append(cmd.Environ(), "GOOS=linux") // other systems leave files out
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var all []listed
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listed
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	return all
}

// roomOf returns the row with the longest folder name that contains the folder.
func roomOf(folder string) (room, bool) {
	var best room
	for _, r := range rooms {
		if within(folder, r.folder) && len(r.folder) > len(best.folder) {
			best = r
		}
	}
	return best, best.folder != ""
}

func within(folder, parent string) bool {
	return folder == parent || strings.HasPrefix(folder, parent+"/")
}

// objections lists the imports that a package in this room must not have.
func objections(r room, folder string, imports []string) []string {
	var bad []string
	for _, path := range imports {
		if own, ok := strings.CutPrefix(path, module+"/"); ok {
			if target, known := roomOf(own); !known || !slices.Contains(strings.Fields(r.own), target.folder) &&
				target.folder != r.folder {
				bad = append(bad, path)
			}
			continue
		}
		if first, _, _ := strings.Cut(path, "/"); strings.Contains(first, ".") {
			if r.foreign != "*" && !slices.ContainsFunc(strings.Fields(r.foreign),
				func(m string) bool { return within(path, m) }) {
				bad = append(bad, path)
			}
			continue
		}
		if r.pure && doesIO(path) {
			bad = append(bad, path)
		}
	}
	return bad
}

func doesIO(path string) bool {
	for _, p := range []string{
		"os", "net", "syscall", "log", "context", "database", "embed", "io/fs", "io/ioutil",
		"path/filepath", "crypto/rand", "runtime", "testing", "unsafe",
	} {
		if within(path, p) && path != "net/netip" { // netip only parses addresses
			return true
		}
	}
	return false
}

func TestRooms(t *testing.T) {
	packages := listPackages(t)
	if len(packages) < len(rooms)/2 {
		t.Fatalf("go list found %d packages only", len(packages))
	}
	for _, p := range packages {
		if len(p.GoFiles) == 0 {
			continue // used by tests only, which may import everything
		}
		folder := strings.TrimPrefix(p.ImportPath, module+"/")
		r, ok := roomOf(folder)
		if !ok {
			t.Errorf("%s is in no room: give it a row here and in ARCHITECTURE.md", folder)
			continue
		}
		for _, path := range objections(r, folder, p.Imports) {
			t.Errorf("%s imports %s, which the room %s may not", folder, path, r.folder)
		}
		if r.pure {
			for _, file := range p.GoFiles {
				checkPure(t, filepath.Join(p.Dir, file))
			}
		}
	}
}

// TestLightStart checks that the first mage demo does not compile large packages. With an empty build
// cache they would take more than a minute.
func TestLightStart(t *testing.T) {
	needs.Source(t)
	for _, c := range []struct {
		what, tag, folder string
		allowed, heavy    string // modules; allowed is empty if all but the heavy ones are
	}{
		{
			"the magefile", "mage", ".",
			"github.com/magefile/mage " + module + "/harness/tasks/start " + module + "/harness/internal/support/targets " +
				module + "/harness/internal/support/junit",
			"",
		},
		{
			"gossiprpc, as mage builds it", "light", "./harness/gossiprpc", "",
			"gonum.org github.com/moby go.opentelemetry.io github.com/chromedp github.com/evanw " + module + "/harness/upkeep",
		},
	} {
		cmd := exec.CommandContext(t.Context(), "go", "list", "-C", "..", "-deps", "-tags", c.tag,
			"-f", "{{if not .Standard}}{{.ImportPath}}{{end}}", c.folder)
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v", c.what, err)
		}
		matches := func(path, modules string) bool {
			return slices.ContainsFunc(strings.Fields(modules), func(m string) bool { return within(path, m) })
		}
		found := strings.Fields(string(out))
		if len(found) == 0 {
			t.Errorf("%s: go list names no package", c.what)
		}
		for _, path := range found {
			if matches(path, c.heavy) || c.allowed != "" && path != module && !matches(path, c.allowed) {
				t.Errorf("%s imports %s, which makes the first start slow", c.what, path)
			}
		}
	}
}

// TestPropertiesLeaveNothing checks that a failing property writes no file to testdata. Other tests
// would read the file as a test case.
func TestPropertiesLeaveNothing(t *testing.T) {
	checked := 0
	for _, p := range listPackages(t) {
		imports := append(p.TestImports, p.XTestImports...)
		if !slices.Contains(imports, "pgregory.net/rapid") {
			continue
		}
		checked++
		if !slices.Contains(imports, module+"/internal/property") {
			t.Errorf("the tests of %s use rapid and do not import internal/property", p.ImportPath)
		}
	}
	if checked == 0 {
		t.Error("no package uses rapid")
	}
}

// TestRoomsAreNarrow checks that each row allows only imports that are used. Otherwise an unwanted
// import could go unnoticed.
func TestRoomsAreNarrow(t *testing.T) {
	used := map[string][]string{}
	for _, p := range listPackages(t) {
		r, _ := roomOf(strings.TrimPrefix(p.ImportPath, module+"/"))
		used[r.folder] = append(used[r.folder], p.Imports...)
	}
	for _, r := range rooms {
		for _, folder := range unused(r, used[r.folder]) {
			t.Errorf("room %s may import %s and does not: take it out of its row", r.folder, folder)
		}
	}
}

// unused lists the imports that a room's row allows but that no package in it has.
func unused(r room, imports []string) []string {
	var idle []string
	for _, folder := range strings.Fields(r.own) {
		if !slices.ContainsFunc(imports, func(path string) bool {
			target, _ := roomOf(strings.TrimPrefix(path, module+"/"))
			return target.folder == folder
		}) {
			idle = append(idle, folder)
		}
	}
	for _, m := range strings.Fields(strings.ReplaceAll(r.foreign, "*", "")) {
		if !slices.ContainsFunc(imports, func(path string) bool { return within(path, m) }) {
			idle = append(idle, m)
		}
	}
	return idle
}

func TestUnused(t *testing.T) {
	r := room{"harness/x", "harness internal/gossip", "github.com/a/b", false}
	imports := []string{"fmt", "gossiprpc/harness", "github.com/a/bc"}
	if got := strings.Join(unused(r, imports), " "); got != "internal/gossip github.com/a/b" {
		t.Errorf("unused: %q", got)
	}
	if got := unused(r, append(imports, "gossiprpc/internal/gossip", "github.com/a/b/c")); len(got) > 0 {
		t.Errorf("unused though all is used: %q", got)
	}
}

// checkPure reports uses of the clock and of the global random source.
func checkPure(t *testing.T, file string) {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt:
			t.Errorf("%s starts a goroutine", file)
		case *ast.SelectorExpr:
			if of, ok := n.X.(*ast.Ident); ok && impure(of.Name, n.Sel.Name) {
				t.Errorf("%s uses %s.%s", file, of.Name, n.Sel.Name)
			}
		}
		return true
	})
}

func impure(of, name string) bool {
	switch of {
	case "time":
		return slices.Contains([]string{
			"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer",
			"NewTicker",
		}, name)
	case "rand":
		return slices.Contains([]string{
			"Int", "IntN", "Int32", "Int32N", "Int64", "Int64N", "Uint32", "Uint32N",
			"Uint64", "Uint64N", "UintN", "N", "Float32", "Float64", "NormFloat64", "ExpFloat64", "Perm", "Shuffle",
		}, name)
	}
	return false
}

// TestObjections checks that the tests above can fail.
func TestObjections(t *testing.T) {
	for _, c := range []struct{ folder, imports, want string }{
		{"gossipnode/protocol", "time math/rand/v2 gossiprpc/internal/gossip", ""},
		{
			"gossipnode/protocol", "net/http os gossiprpc/internal/wire github.com/x/y",
			"net/http os gossiprpc/internal/wire github.com/x/y",
		},
		{"internal/xmlrpc", "net/http golang.org/x/text/encoding gossiprpc/internal/xmlrpc/xmlrpctest", ""},
		{
			"internal/xmlrpc", "gossiprpc/internal/gossip github.com/kolo/other",
			"gossiprpc/internal/gossip github.com/kolo/other",
		},
		{"monitor/dashboard", "gossiprpc/monitor/service", "gossiprpc/monitor/service"},
		{"harness/backend/cluster", "gossiprpc/harness gossiprpc/harness/backend/place gossiprpc/internal/wire", ""},
		{
			"harness/backend/local", "gossiprpc/monitor/service gossiprpc/gossipnode/agent",
			"gossiprpc/monitor/service gossiprpc/gossipnode/agent",
		},
		{"harness/backend/docker", "gossiprpc/harness gossiprpc/harness/scenario", "gossiprpc/harness/scenario"},
		{"harness/sim", "gossiprpc/harness gossiprpc/harness/scenario", "gossiprpc/harness/scenario"},
		{"harness/faults/chaos", "gossiprpc/harness/scenario github.com/moby/moby/client", "github.com/moby/moby/client"},
	} {
		r, _ := roomOf(c.folder)
		if got := strings.Join(objections(r, c.folder, strings.Fields(c.imports)), " "); got != c.want {
			t.Errorf("%s: objections %q, want %q", c.folder, got, c.want)
		}
	}
}

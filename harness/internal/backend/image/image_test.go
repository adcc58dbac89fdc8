package image

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

func TestMirrorFromAptSources(t *testing.T) {
	if _, err := exec.LookPath("apt-get"); err != nil {
		t.Skip(err)
	}
	stanzas := "Types: deb\nURIs: http://security.example/debian-security\n" +
		"Suites: bookworm-security\nComponents: main\n\n" +
		"Types: deb-src\nURIs: http://src.example/debian\nSuites: bookworm\nComponents: main\n\n" +
		"Types: deb\nEnabled: no\nURIs: http://off.example/debian\nSuites: bookworm\nComponents: main\n\n" +
		"Types: deb\nURIs: http://contrib.example/debian\nSuites: bookworm\nComponents: contrib\n\n" +
		"Types: deb deb-src\nURIs: http://mirror.example/debian http://second.example/debian\n" +
		"Suites: bookworm bookworm-updates\nComponents: main contrib\n"
	for name, c := range map[string]struct{ file, text, want string }{
		"one line":    {"sources.list", "deb http://mirror.example/debian bookworm main\n", "http://mirror.example/debian/"},
		"other suite": {"sources.list", "deb http://mirror.example/debian trixie main\n", ""},
		"stanzas":     {"sources.list.d/debian.sources", stanzas, "http://mirror.example/debian/"},
	} {
		dir := t.TempDir()
		t.Setenv("APT_CONFIG", filepath.Join(dir, "apt.conf"))
		testfile.Write(t, filepath.Join(dir, "apt.conf"), `Dir::Etc "`+dir+`/";`)
		testfile.Write(t, filepath.Join(dir, c.file), c.text)
		if got, err := mirror(t.Context()); err != nil || got != c.want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, c.want)
		}
	}
}

func TestArgument(t *testing.T) {
	text := "# ARG RUN_BASE=no\nARG BUILD_BASE=a:1\nARG RUN_BASE=\"b:2\"\nFROM ${RUN_BASE}\nARG GOPROXY\n"
	for name, want := range map[string]string{"BUILD_BASE": "a:1", "RUN_BASE": "b:2", "GOPROXY": ""} {
		if got, ok := argument(text, name); got != want || ok != (want != "") {
			t.Errorf("%s: got %q %t, want %q", name, got, ok, want)
		}
	}
}

// The Dockerfile must have public base images as defaults. Build reads them from there.
func TestDockerfileNamesItsBases(t *testing.T) {
	text := testfile.Text(t, "../../../../Dockerfile")
	for _, name := range []string{"BUILD_BASE", "RUN_BASE"} {
		base, ok := argument(text, name)
		if !ok || strings.Contains(base, "/") {
			t.Errorf("%s is %q, want an official image, no host's", name, base)
		}
	}
}

// COPY keeps the modes of the clone's files, which depend on the user's umask. So the last stage may copy only from
// the build stage, which sets the modes.
func TestTheLastStageCopiesNothingFromTheClone(t *testing.T) {
	stages := strings.Split(testfile.Text(t, "../../../../Dockerfile"), "\nFROM ")
	for line := range strings.Lines(stages[len(stages)-1]) {
		if (strings.HasPrefix(line, "COPY") || strings.HasPrefix(line, "ADD")) && !strings.Contains(line, "--from=build") {
			t.Errorf("this line copies from the clone: %s", line)
		}
	}
}

// The Swarm stack names no user, so only the image keeps its processes from running as root.
func TestTheLastStageDropsRoot(t *testing.T) {
	text := testfile.Text(t, "../../../../Dockerfile")
	stages, user := strings.Split(text, "\nFROM "), "root"
	for line := range strings.Lines(stages[len(stages)-1]) {
		if name, ok := strings.CutPrefix(line, "USER "); ok {
			user = strings.TrimSpace(name)
		}
	}
	if user != "app_user" {
		t.Errorf("the image runs as %s, want app_user", user)
	}
}

// The builder's tag must change if the certificates in it change.
func TestStandInTag(t *testing.T) {
	file := filepath.Join(t.TempDir(), "ca.crt")
	tags := map[string]bool{}
	for _, text := range []string{"one", "two"} {
		testfile.Write(t, file, text)
		tag, err := baseImageSources{goName: "go1.26.0 X:exp", cas: file}.tag()
		if err != nil || !strings.HasPrefix(tag, "go1.26.0-") || len(tag) != len("go1.26.0-")+8 {
			t.Errorf("tag %q, %v", tag, err)
		}
		tags[tag] = true
	}
	if len(tags) != 2 {
		t.Errorf("tags %v, want two", tags)
	}
}

// The error must name everything that is missing.
func TestMissingIsListed(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := survey(t.Context())
	if !errors.Is(err, ErrMissing) {
		t.Fatalf("got %v, want %v", err, ErrMissing)
	}
	for _, want := range []string{"debootstrap", "tar", "GOROOT"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%v: does not name %s", err, want)
		}
	}
}

func TestNoDocker(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	err := Build(t.Context(), Recipe{Dir: "../../../.."})
	if !errors.Is(err, ErrNoEngine) || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want one line of %v", err, ErrNoEngine)
	}
}

// The image must contain what readers of the README expect, and must be small.
func TestImage(t *testing.T) {
	needs.Containers(t)
	if !exists(t.Context(), "gossip") {
		t.Skip("no image gossip: go tool mage image")
	}
	for _, user := range []string{"app_user", "root"} {
		out, err := tools.Output(t.Context(), "docker", "run", "--rm", "-u", user, "gossip", "bash", "-c",
			"pwd; ls config_files config/monitor.json; which monitor provider gossipnode")
		want := "/home/app_user\nconfig/monitor.json\n\nconfig_files:\n" +
			"config1.json\nconfig2.json\nmonitor.json\nprovider.json\n" +
			"/usr/local/bin/monitor\n/usr/local/bin/provider\n/usr/local/bin/gossipnode"
		if err != nil || out != want {
			t.Errorf("as %s: %v\n%s", user, err, out)
		}
	}
	if out, err := tools.Output(t.Context(), "docker", "image", "inspect", "--format", "{{.Config.User}} {{.Config.Cmd}}",
		"gossip"); err != nil || out != "app_user [bash]" {
		t.Errorf("user and command %q, %v", out, err)
	}
	// The size that docker reports depends on the engine's image store.
	var added int
	out, err := Ask(t.Context(), "gossip", "du -sbc /usr/local/bin /home | tail -1")
	if _, errScan := fmt.Sscan(out, &added); err != nil || errScan != nil || added > MaxAdded || added < 1<<20 {
		t.Errorf("the image adds %q to its base, %v, want at most %d bytes", out, err, MaxAdded)
	}
}

// The checksum must change if and only if a file in the image changes.
func TestSource(t *testing.T) {
	dir := t.TempDir()
	for _, part := range Sources {
		if strings.Contains(part, ".") || part == "Dockerfile" {
			testfile.Write(t, dir+"/"+part, "x")
		} else {
			testfile.Write(t, dir+"/"+part+"/a.go", "x")
		}
	}
	sums := map[string]string{}
	sum := func(when string, fresh bool) {
		t.Helper()
		s, err := Source(dir)
		if err != nil {
			t.Fatal(err)
		}
		if _, known := sums[s]; known == fresh {
			t.Errorf("%s: the sum is that of %q", when, sums[s])
		}
		sums[s] = when
	}
	sum("at first", true)
	testfile.Write(t, dir+"/monitor/a.go", "y")
	sum("a changed file", true)
	testfile.Write(t, dir+"/monitor/b.go", "")
	sum("a new file", true)
	testfile.Write(t, dir+"/monitor/b_test.go", "y")
	testfile.Write(t, dir+"/monitor/testdata/b", "y")
	testfile.Write(t, dir+"/harness/a.go", "y")
	sum("what stays outside", false)
}

func TestOlder(t *testing.T) {
	dir := t.TempDir()
	for _, part := range Sources {
		testfile.Write(t, dir+"/"+part+"/a", "x")
	}
	sum, err := Source(dir)
	if err != nil {
		t.Fatal(err)
	}
	before, after := time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	for name, c := range map[string]struct {
		dir, sum string
		built    time.Time
		want     bool
	}{
		"the same source, checked out later": {dir, sum, before, false},
		"another source":                     {dir, "other", after, true},
		"no checksum, built before an edit":  {dir, "", before, true},
		"no checksum, built after all edits": {dir, "", after, false},
		"no checkout":                        {t.TempDir(), "other", before, false},
	} {
		if got, err := Older(c.dir, map[string]string{sourceLabel: c.sum}, c.built); got != c.want || err != nil {
			t.Errorf("%s: %t, %v, want %t", name, got, err, c.want)
		}
	}
}

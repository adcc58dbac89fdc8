//go:build unix

package image

import (
	"errors"
	"os"
	"strings"
	"testing"

	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/testfile"
)

// fakeDocker has one image, under any name. The file config has its labels, and the file programs its programs.
// While the file idle exists, it finds the image only by its ID, like Docker Desktop in Resource Saver mode.
const fakeDocker = `#!/bin/sh
case $1 in
image)
	case "$*" in
	"image ls "*) echo sha256:1 ;;
	*sha256:1) cat config ;;
	*) test ! -e idle && cat config ;;
	esac ;;
run) cat programs ;;
build)
	if grep mistake monitor; then exit 1; fi
	echo "$@" >>builds
	for a; do case $a in gossiprpc.*) labels="$labels,\"${a%%=*}\":\"${a#*=}\"" ;; esac; done
	echo "{\"Labels\":{${labels#,}}}" >config ;;
esac
`

// enterCheckout enters a checkout as a mage target does. Its image is from docker build.
func enterCheckout(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("PATH", dir+":/usr/bin:/bin")
	t.Setenv(targets.Mage, "1")
	if err := os.WriteFile("docker", []byte(fakeDocker), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, part := range Sources {
		testfile.Write(t, part, "ARG BUILD_BASE=go\nARG RUN_BASE=debian\n")
	}
	testfile.Write(t, "config", "{}")
	testfile.Write(t, "programs", "/usr/local/bin/gossipnode")
}

// runWith checks what a command with this image prints, and returns the builds that it causes.
func runWith(t *testing.T, o Recipe, want string, wantErr error) (builds string) {
	t.Helper()
	testfile.Write(t, "builds", "")
	var out strings.Builder
	o.Dir, o.Out = ".", &out
	ctx, flush := commandhint.KeepLast(t.Context(), &out)
	err := Current(ctx, o)
	out.WriteString("passed\n")
	flush()
	if got, _, _ := strings.Cut(out.String(), ","); got != want || !errors.Is(err, wantErr) {
		t.Errorf("got %q, %v, want %q, %v", got, err, want, wantErr)
	}
	text, err := os.ReadFile("builds")
	built, wantBuilt := len(text) > 0, want == rebuilt && wantErr == nil
	if err != nil || built != wantBuilt {
		t.Errorf("built an image: %t (%q, %v), want %t", built, text, err, wantBuilt)
	}
	return string(text)
}

const rebuilt = "bringing the image gossip up to date with this checkout\npassed\n"

func TestTargetsRunTheCheckout(t *testing.T) {
	enterCheckout(t)
	runWith(t, Recipe{RunBase: "mine"}, rebuilt, nil)
	runWith(t, Recipe{}, "passed\n", nil)
	testfile.Write(t, "monitor", "a mistake")
	runWith(t, Recipe{}, rebuilt, ErrBuild)
	testfile.Write(t, "monitor", "an edit")
	if build := runWith(t, Recipe{}, rebuilt, nil); !strings.Contains(build, "RUN_BASE=mine") {
		t.Errorf("%s: the image has lost its base", build)
	}
	runWith(t, Recipe{Tag: "gossip"}, "passed\n", nil)
}

func TestOtherImagesRunAsTheyAre(t *testing.T) {
	const warned = "passed\nwarning: the image gossip is not known to match this checkout"
	enterCheckout(t)
	runWith(t, Recipe{Tag: "gossip"}, warned, nil)
	t.Setenv(targets.Mage, "")
	runWith(t, Recipe{}, warned, nil)
	if err := os.Remove("Dockerfile"); err != nil {
		t.Fatal(err)
	}
	runWith(t, Recipe{}, "passed\n", nil)
}

func TestTheOriginalsImageStays(t *testing.T) {
	enterCheckout(t)
	testfile.Write(t, "programs", "")
	runWith(t, Recipe{}, "passed\n", ErrForeign)
	if err := Build(t.Context(), Recipe{Dir: "."}); !errors.Is(err, ErrForeign) || !strings.Contains(err.Error(), "README") {
		t.Errorf("got %v, want a refusal that names the original's README", err)
	}
	if err := Build(t.Context(), Recipe{Dir: ".", Tag: "gossip"}); err != nil {
		t.Errorf("asked by name: %v", err)
	}
}

func TestAnIdleDockerDesktopHasTheImage(t *testing.T) {
	enterCheckout(t)
	testfile.Write(t, "idle", "")
	runWith(t, Recipe{}, rebuilt, nil)
	runWith(t, Recipe{}, "passed\n", nil)
}

//go:build unix

package image

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// standInDocker has the images and can pull those whose names begin with a word in HAS and PULLS. It notes what it
// has pulled or built.
const standInDocker = `#!/bin/sh
for last; do :; done
case $1 in
image) names=$HAS ;;
pull) names=$PULLS ;;
build) names=- ;;
esac
for name in $names; do
	case $last in "$name"*) [ $1 = image ] || echo $1 >>"$0.log"; exit 0 ;; esac
done
exit 1
`

func TestProvidePrefersTheWantedImage(t *testing.T) {
	for _, c := range []struct{ has, pulls, image, work string }{
		{"wanted gossip-contestant", "wanted", "wanted", ""},
		{"gossip-contestant", "wanted", "wanted", "pull\n"},
		{"gossip-contestant", "", "gossip-contestant", ""},
		{"", "", "gossip-contestant", "build\n"},
	} {
		docker := filepath.Join(t.TempDir(), "docker")
		for file, text := range map[string]string{docker: standInDocker, docker + ".log": ""} {
			if err := os.WriteFile(file, []byte(text), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		t.Setenv("PATH", filepath.Dir(docker))
		t.Setenv("HAS", c.has)
		t.Setenv("PULLS", c.pulls)
		got, err := Provide(t.Context(), t.Output(), "wanted", "gossip", []string{"redis-server"})
		work, errLog := os.ReadFile(docker + ".log")
		if !strings.HasPrefix(got, c.image) || string(work) != c.work || err != nil || errLog != nil {
			t.Errorf("%+v: got %s after %q, %v, %v", c, got, work, err, errLog)
		}
	}
}

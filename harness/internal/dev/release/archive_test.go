package release

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/harness/internal/commands/settings"
)

// TestArchives reads both kinds of archive back. Two archives of the same files must be equal, in any
// time zone.
func TestArchives(t *testing.T) {
	when := time.Unix(1790000000, 0)
	for name, c := range map[string]struct {
		goos  string
		write func(io.Writer, []archivedFile, time.Time) error
		list  func(*testing.T, []byte) []string
		want  []string
	}{
		"tar": {"linux", writeTar, listTar, []string{
			"gossiprpc 755 code", "monitor -> gossiprpc", "provider -> gossiprpc", "gossipnode -> gossiprpc",
		}},
		"zip": {"windows", writeZip, listZip, []string{
			"gossiprpc.exe 755 code", `monitor.cmd 755 @"%~dp0gossiprpc.exe" monitor %*`,
			`provider.cmd 755 @"%~dp0gossiprpc.exe" provider %*`, `gossipnode.cmd 755 @"%~dp0gossiprpc.exe" node %*`,
		}},
	} {
		var first, second bytes.Buffer
		entries := programs(c.goos, []byte("code"))
		if err := errors.Join(c.write(&first, entries, when),
			c.write(&second, entries, when.In(time.FixedZone("east", 3600)))); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(first.Bytes(), second.Bytes()) {
			t.Errorf("%s: two archives of the same files differ", name)
		}
		got := c.list(t, first.Bytes())
		slices.Sort(got)
		slices.Sort(c.want)
		for i := range c.want {
			c.want[i] += " " + when.UTC().Format(time.RFC3339)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func listTar(t *testing.T, archive []byte) []string {
	t.Helper()
	unpacked, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for r := tar.NewReader(unpacked); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return all
		}
		text, errText := io.ReadAll(r)
		if err := errors.Join(err, errText); err != nil {
			t.Fatal(err)
		}
		line := fmt.Sprintf("%s %o %s", h.Name, h.Mode, text)
		if h.Linkname != "" {
			line = h.Name + " -> " + h.Linkname
		}
		all = append(all, line+" "+h.ModTime.UTC().Format(time.RFC3339))
	}
}

func listZip(t *testing.T, archive []byte) []string {
	t.Helper()
	r, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, f := range r.File {
		opened, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(opened)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, fmt.Sprintf("%s %o %s %s", f.Name, f.Mode(), strings.TrimSpace(string(text)),
			f.Modified.UTC().Format(time.RFC3339)))
	}
	return all
}

func TestNoSuchSystem(t *testing.T) {
	err := Make(t.Context(), io.Discard, "../../../..", t.TempDir(), "linux/amd64", "plan9/386")
	if !errors.As(err, new(settings.WrongUse)) || !strings.Contains(err.Error(), `"plan9/386", want one of linux/amd64, `) {
		t.Errorf("got %v", err)
	}
}

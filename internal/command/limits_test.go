package command

import (
	"io"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"gossiprpc/internal/config"
	"gossiprpc/internal/recording"
)

func parseFlags(t *testing.T, args ...string) (f Flags) {
	t.Helper()
	var output strings.Builder
	if code, done := config.Parse(&f, "test", "", args, &output, &output); done {
		t.Fatalf("exit %d: %s", code, &output)
	}
	return f
}

func TestDefaultRecordLimit(t *testing.T) {
	r, err := parseFlags(t, "--record", filepath.Join(t.TempDir(), "x.rec")).NewRecording(recording.Node, "a:1", nil)
	if err != nil {
		t.Fatal(err)
	}
	if r.limit != 256<<20 {
		t.Errorf("the limit is %d bytes, want 256 MiB", r.limit)
	}
}

func TestGarbageCollectorLimit(t *testing.T) {
	original := debug.SetMemoryLimit(-1)
	defer debug.SetMemoryLimit(original)
	for _, c := range []struct {
		flags, variable string
		want            int64
	}{
		{"", "", 256 << 20},
		{"--memory 33554432", "", 160 << 20},
		{"--memory 33554432", "1GiB", 1 << 30},
	} {
		t.Setenv("GOMEMLIMIT", c.variable)
		debug.SetMemoryLimit(1 << 30) // the runtime reads the variable only at its start
		f := parseFlags(t, strings.Fields("--advertise 127.0.0.1 "+c.flags)...)
		if _, err := f.Prepare(t.Context(), 5000, io.Discard); err != nil {
			t.Fatal(err)
		}
		if got := debug.SetMemoryLimit(-1); got != c.want {
			t.Errorf("%+v: the limit is %d", c, got)
		}
	}
}

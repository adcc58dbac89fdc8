package buildinfo

import (
	"runtime/debug"
	"strings"
	"testing"
)

func TestOrigin(t *testing.T) {
	ours := strings.TrimSuffix("gossiprpc/internal", "/internal") // publish:module renames import paths
	revision := debug.BuildSetting{Key: "vcs.revision", Value: "0123456789abcdef"}
	modified := debug.BuildSetting{Key: "vcs.modified", Value: "true"}
	for _, c := range []struct {
		main     debug.Module
		settings []debug.BuildSetting
		want     string
	}{
		{debug.Module{Path: ours, Version: "(devel)"}, nil, ""},
		{debug.Module{Path: ours}, []debug.BuildSetting{modified}, ""},
		{debug.Module{Path: ours}, []debug.BuildSetting{revision}, "+0123456789ab"},
		{debug.Module{Path: ours}, []debug.BuildSetting{revision, modified}, "+0123456789ab-modified"},
		{debug.Module{Path: ours, Version: "v" + Release, Sum: "h1:"}, nil, ""},
		{debug.Module{Path: ours, Version: "v0.1.0", Sum: "h1:"}, nil, " in " + ours + " v0.1.0"},
		{debug.Module{Path: "detector/mine"}, []debug.BuildSetting{revision}, " in detector/mine 0123456789ab"},
	} {
		if got := origin(&debug.BuildInfo{Main: c.main, Settings: c.settings}); got != c.want {
			t.Errorf("%v, %v: %q, want %q", c.main, c.settings, got, c.want)
		}
	}
}

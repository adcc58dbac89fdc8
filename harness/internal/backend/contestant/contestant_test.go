package contestant

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"gossiprpc/internal/testfile"
)

func TestShippedContestantsNameTheirTimeouts(t *testing.T) {
	for name, want := range map[string]string{
		"redis":                   "Redis Cluster, node-timeout=15s 15s [NODE_TIMEOUT=15s NODE_TIMEOUT_MS=15000]",
		"Redis:Node-Timeout=1.5s": "Redis Cluster, node-timeout=1.5s 1.5s [NODE_TIMEOUT=1.5s NODE_TIMEOUT_MS=1500]",
		"corosync":                "Corosync, token=3s 3s [TOKEN=3s TOKEN_MS=3000]",
		"erlang":                  "Erlang, net-ticktime=60s 1m0s [NET_TICKTIME=60s NET_TICKTIME_MS=60000]",
	} {
		c, err := Find(name)
		if err != nil || !Is(name) {
			t.Fatalf("%s: %v, is a contestant: %t", name, err, Is(name))
		}
		if got := fmt.Sprint(c, " ", c.Patience(), c.Environment()); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
	for _, name := range []string{"", ".", "swim", "python3 node.py {port}", "brr+phi:1"} {
		if Is(name) {
			t.Errorf("%q counts as a contestant", name)
		}
	}
}

func TestFolders(t *testing.T) {
	const timed = `{"parameters":{"wait":"2s","mode":"a"},"timeout":"wait"}`
	for _, c := range []struct{ description, script, settings, want string }{
		{"\ufeff{}\r\n", "\ufeffa\r\nb\r\n", "", `mine "a\nb\n"`},
		{timed, "a", ":mode=b c:wait=1m", `mine, mode=b c, wait=1m "a"`},
		{timed, "a", ":wait=5", "wait=5: want a duration"},
		{timed, "a", ":wiat=5s", `unknown parameter "wiat", want one of [mode wait]`},
		{"{}", "", "", "want a bash script with the name start"},
		{"{\"parameters\":{\"a\":\"1\"}},\n\"user\":\"root\"}", "a", "", "contestant.json: line 1, column 25: not JSON"},
		{"{\n\"user\":\"root\",\n}", "a", "", "line 3, column 1: not JSON"},
		{`{"parameters":{"a":"1"}`, "a", "", "not JSON: unexpected end"},
		{"user: root", "a", "", "line 1, column 1: not JSON"},
		{"{\"title\":\"K\xf6ln\"}", "a", "", "K\ufffdln"},
		{`{"imgae":"x"}`, "a", "", `unknown field "imgae"`},
		{`{"parameters":{"n":3}}`, "a", "", "parameters with texts as values"},
		{`{"parameters":{"a b":"3"}}`, "a", "", `parameter "a b"`},
		{`{"packages":["a b"]}`, "a", "", `package "a b"`},
		{`{"timeout":"wait"}`, "a", "", `timeout "wait"`},
		{`{"user":"root","capabilities":["NET_RAW"]}`, "a", "", `mine "a"`},
		{`{"user":"a b"}`, "a", "", `user "a b"`},
		{`{"capabilities":["net raw"]}`, "a", "", `capability "net raw"`},
	} {
		folder := filepath.Join(t.TempDir(), "mine")
		if err := os.CopyFS(folder, fstest.MapFS{
			Description: {Data: []byte(c.description)}, Script: {Data: []byte(c.script)}, "sub/file": {},
		}); err != nil {
			t.Fatal(err)
		}
		found, err := Find(folder + c.settings)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%v %q", found, found.Files[Script])
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s%s: %s, want %s", c.description, c.settings, got, c.want)
		}
	}
}

func TestFolderWithoutDescription(t *testing.T) {
	folder := t.TempDir()
	if _, err := Find(folder); Is(folder) || !strings.Contains(fmt.Sprint(err), "with the name start") {
		t.Errorf("an empty folder: %v, is a contestant: %t", err, Is(folder))
	}
	testfile.Write(t, filepath.Join(folder, Script), "a")
	if _, err := Find(folder); err != nil || !Is(folder) {
		t.Errorf("a folder with only a script: %v, is a contestant: %t", err, Is(folder))
	}
}

// TestSubfolders also has subfolders that cannot be copied. Earlier versions read none, so these must not be an error.
func TestSubfolders(t *testing.T) {
	files := fstest.MapFS{
		Script: {Data: []byte("a")}, Description: {Data: []byte("{}")}, "lib/deep/.b": {}, "zoo/a": {},
		".git/HEAD": {}, "runs/old/node1.log": {}, "large/a": {}, "large/b": {},
	}
	for i := range mostFiles {
		files[fmt.Sprint("many/", i)] = &fstest.MapFile{}
	}
	folder := t.TempDir()
	if err := cmp.Or(os.CopyFS(folder, files), os.Truncate(folder+"/large/b", mostBytes)); err != nil {
		t.Fatal(err)
	}
	c, err := Find(folder)
	if err != nil {
		t.Fatal(err)
	}
	const want = "[contestant.json lib/deep/.b start zoo/a] [large: the files have more than 128 MiB, want larger " +
		"programs in an image many: the subfolders have more than 1000 files, want an archive or an image]"
	if got := fmt.Sprint(slices.Sorted(maps.Keys(c.Files)), c.LeftOut); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

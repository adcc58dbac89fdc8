package usernode

import (
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/internal/testfile"
)

func TestInFolder(t *testing.T) {
	for _, c := range []struct{ file, text, want, wrong string }{
		{"command", " java Node {port}\n", "java Node {port}", ""},
		{"command", "\ufeffjavac Node.java\r\njava Node {port}\r\n", "javac Node.java\njava Node {port}", ""},
		{"node.py", "", "python3 node.py --name {name} ", ""},
		{"node.rb", "", "ruby node.rb --name {name} ", ""},
		{"command", "\n", "", "empty"},
		{"main.c", "", "", "want a file command, node.py or node.rb"},
	} {
		folder := t.TempDir()
		testfile.Write(t, filepath.Join(folder, c.file), c.text)
		got, err := InFolder(folder)
		if c.wrong == "" && (err != nil || !strings.HasPrefix(got, c.want)) ||
			c.wrong != "" && (err == nil || !strings.Contains(err.Error(), c.wrong)) {
			t.Errorf("%s %q: %q, %v; want %q%s", c.file, c.text, got, err, c.want, c.wrong)
		}
		if got == "" {
			continue
		}
		if found, err := Find(folder); err != nil || found != "cd '"+folder+"' && "+got {
			t.Errorf("%q, %v: want the command in its folder", found, err)
		}
	}
	if got, err := Find("node {port}"); got != "node {port}" || err != nil {
		t.Errorf("%q, %v: want the command itself", got, err)
	}
	if _, err := Find("my-nod"); err == nil || !strings.Contains(err.Error(), "neither a folder nor a command") {
		t.Errorf("%v: want an error about a folder that is missing", err)
	}
	if got := Quote("a'b"); got != `'a'\''b'` {
		t.Errorf("%s", got)
	}
}

func TestFindAFile(t *testing.T) {
	folder, command := t.TempDir(), "python3 my-node.py {port}"
	for _, c := range [][2]string{
		{CommandFile, command},
		{"my-node.py", command},
		{"node.py", "python3 './node.py'" + flags},
		{"My Node.RB", "ruby './My Node.RB'" + flags},
		{"node.c", ""},
	} {
		path := filepath.Join(folder, c[0])
		testfile.Write(t, path, command)
		if got, err := Find(path); (err != nil) != (c[1] == "") || err == nil && got != "cd "+Quote(folder)+" && "+c[1] {
			t.Errorf("%s: %q, %v, want %q", c[0], got, err, c[1])
		}
	}
}

package regular

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"testing"
)

func TestReplaceKeepsOwnerAndMode(t *testing.T) {
	t.Chdir(t.TempDir())
	defer syscall.Umask(syscall.Umask(0o077))
	user, group := os.Getuid(), os.Getgid()
	if user == 0 { // only root can give a file away
		user, group = 1234, 5678
	}
	for _, mode := range []fs.FileMode{0o600, 0o664, 0o666} {
		var got syscall.Stat_t
		err := errors.Join(os.WriteFile("file", nil, 0o600), os.Chown("file", user, group), os.Chmod("file", mode),
			Replace("file", []byte("new")), syscall.Stat("file", &got))
		if err != nil || int(got.Uid) != user || int(got.Gid) != group || fs.FileMode(got.Mode).Perm() != mode {
			t.Errorf("owner %d:%d, mode %o, %v; want %d:%d, %o", got.Uid, got.Gid, got.Mode, err, user, group, mode)
		}
	}
}

func TestReplaceKeepsHardLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	err := errors.Join(Replace("file", []byte("old")), os.Link("file", "link"), Replace("file", []byte("new")))
	text, errRead := os.ReadFile("link")
	files, errList := os.ReadDir(".")
	if err = errors.Join(err, errRead, errList); err != nil || string(text) != "new" || len(files) != 2 {
		t.Errorf("the link has %q, and the folder %v: %v", text, files, err)
	}
}

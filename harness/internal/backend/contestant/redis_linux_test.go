package contestant

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"gossiprpc/internal/needs"
)

// redisCLI answers CLUSTER NODES as Redis 7.0 does, while the second of two nodes fails. No other host answers.
const redisCLI = `#!/bin/sh
case "$*" in *-h*) exit 1 ;; *nodes) cat <<END
a1 10.0.0.1:5000@15000 myself,master - 0 0 1 connected 1
b2 10.0.0.2:5000@15000 master - 0 0 2 connected 2
b2 10.0.0.2:5000@15000 master,fail? - 0 0 2 connected 2
b2 10.0.0.2:5000@15000 master,fail? - 0 0 2 connected 2
b2 10.0.0.2:5000@15000 master,fail - 0 0 2 connected 2
END
esac
`

// TestRedisWritesWholeLines checks that the server's log cannot come between the words of an opinion. The member
// starts while all others are dead, and must not wait for them.
func TestRedisWritesWholeLines(t *testing.T) {
	needs.Processes(t)
	if _, err := exec.LookPath("mawk"); err != nil && os.Getenv("CI") == "" {
		t.Skip(err)
	}
	programs := t.TempDir()
	for name, text := range map[string]string{"redis-server": "#!/bin/sh\n", "redis-cli": redisCLI} {
		if err := os.WriteFile(filepath.Join(programs, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_CLOEXEC, 0) // keeps writes apart
	if err != nil {
		t.Fatal(err)
	}
	in, out := os.NewFile(uintptr(ends[0]), "in"), os.NewFile(uintptr(ends[1]), "out")
	defer in.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "redis/"+Script)
	cmd.Env, cmd.Stdout = []string{"PATH=" + programs + ":" + os.Getenv("PATH"), "MEMBERS=10.0.0.2"}, out
	if err := errors.Join(cmd.Run(), out.Close()); err != nil {
		t.Fatal(err)
	}
	var writes []string
	for piece := make([]byte, 100); ; {
		n, err := in.Read(piece)
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		writes = append(writes, string(piece[:n]))
	}
	if want := []string{"up 10.0.0.2\n", "suspect 10.0.0.2\n", "down 10.0.0.2\n"}; !slices.Equal(writes, want) {
		t.Errorf("the script writes %q, want %q", writes, want)
	}
}

package compose

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/moby/moby/client"

	"gossiprpc/harness/internal/backend/dockerio"
	"gossiprpc/harness/internal/backend/live"
)

// lock is a script that locks a container until its input ends, and prints one line. Docker gives each container its
// own /etc/hostname, so the lock leaves no file behind. The script waits a moment, because the previous harness may
// just have ended.
const lock = `exec 2>&1 9</etc/hostname; flock -w 2 9 || { echo taken; exit; }; echo locked; read -r`

var errTaken = errors.New("another harness is using the containers of Compose; wait for it, or end it")

var (
	reserving sync.Mutex
	// reserved has the IDs of the containers that this program has locked.
	reserved sync.Map
)

// reserve locks a project against other harnesses, by the container of its monitor. The lock lasts until this program
// or the container ends, so that no other harness starts between two runs of one command.
func reserve(ctx context.Context, engine *client.Client, c *container) error {
	reserving.Lock()
	defer reserving.Unlock()
	if _, ours := reserved.Load(c.id); ours {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, live.Patience)
	defer cancel()
	_, conn, err := dockerio.Exec(ctx, engine, c.id, user, "bash", "-c", lock)
	if err != nil {
		return fmt.Errorf("exec in container %s: %w", c.name, err)
	}
	defer context.AfterFunc(ctx, conn.Close)()
	link := dockerio.Link(conn)
	// Bash may warn before the script begins. An unread warning would hold back the script's output.
	go func() { _, _ = io.Copy(io.Discard, link.Err) }()
	out := link.Out
	line, err := bufio.NewReader(out).ReadString('\n')
	locked := line == "locked\n"
	if locked {
		reserved.Store(c.id, true)
	}
	go func() {
		_, _ = io.Copy(io.Discard, out) // any end of the output means that the script has ended
		conn.Close()
		if locked {
			reserved.Delete(c.id)
		}
	}()
	switch {
	case locked:
		return nil
	case line == "taken\n":
		return errTaken
	case line != "":
		err = errors.New(strings.TrimSpace(line))
	}
	return fmt.Errorf("lock container %s: %w", c.name, errors.Join(ctx.Err(), err))
}

package check

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// strayLimit is how long programs may take to end after they were killed.
const strayLimit = 5 * time.Second

// marker is the start of the environment variable that marks a checked program, and all that it starts. Its value is
// the mark.
const marker = "GOSSIPRPC_CHECKED="

// newMark returns a mark that no other program has. An address would not do, because two checks can draw the same port.
func newMark() string { return rand.Text() }

// endStrays kills all programs with a mark. Programs that have left the process group of the submission, for example
// with setsid, still have inherited its environment. Only Linux shows it, in /proc.
func endStrays(mark string) error {
	// In a container of its own, such as those of package grade, a program may see the /proc of the whole machine. All
	// programs end with the container then.
	self, _ := os.Readlink("/proc/self") // "" on systems without it
	if self != strconv.Itoa(os.Getpid()) {
		return nil
	}
	for began := time.Now(); ; {
		strays, err := having(mark)
		if err != nil || len(strays) == 0 {
			return err
		}
		if time.Since(began) > strayLimit {
			return fmt.Errorf("the command's processes %v do not end", strays)
		}
		for _, pid := range strays {
			p, err := os.FindProcess(pid)
			if err == nil {
				err = p.Kill()
			}
			if err != nil && !errors.Is(err, os.ErrProcessDone) {
				return fmt.Errorf("end process %d of the command: %w", pid, err)
			}
		}
	}
}

// having lists the processes of this user with a mark.
func having(mark string) (pids []int, err error) {
	files, err := filepath.Glob("/proc/[0-9]*/environ")
	for _, file := range files {
		environ, err := os.ReadFile(file)
		if err != nil || !slices.Contains(strings.Split(string(environ), "\x00"), marker+mark) {
			continue // an error: the process has ended, or another user runs it
		}
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		if err != nil {
			return nil, err
		}
		pids = append(pids, pid)
	}
	return pids, err
}

package grade

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"
)

// supervise is process 1 of an isolated submission. It prepares the namespaces, and passes the job on to
// a child. Until that child ends it reaps orphans, which would count against the limit of processes.
func (j gradingRequest) supervise(self string, in io.Reader) error {
	if err := raiseLoopback(); err != nil {
		return err
	}
	place, err := os.Getwd() // to enter it again among the new mounts
	if err != nil {
		return err
	}
	if j.Isolation == ownFolders {
		if err := j.mountFolders(self); err != nil {
			return fmt.Errorf("mount folders for the submission: %w", err)
		}
	}
	line, err := json.Marshal(j)
	if err != nil {
		return err
	}
	child := exec.Command(self, "examine") //nolint:noctx // it ends with its input
	child.Dir = place
	child.Stdin, child.Stdout, child.Stderr = io.MultiReader(bytes.NewReader(line), in), os.Stdout, os.Stderr
	if err := child.Start(); err != nil {
		return err
	}
	for {
		var status unix.WaitStatus
		switch pid, err := unix.Wait4(-1, &status, 0, nil); {
		case err != nil && !errors.Is(err, unix.EINTR):
			return fmt.Errorf("wait for the check: %w", err)
		case pid != child.Process.Pid:
		case status.Signaled():
			return fmt.Errorf("the check was ended by a signal: %v", status.Signal())
		case status.ExitStatus() != 0:
			return fmt.Errorf("the check has ended with exit status %d", status.ExitStatus())
		default:
			return nil
		}
	}
}

// mountFolders gives the submission a process list, temporary folders, shared memory and a user name of
// its own. It hides /run, where services have their sockets.
func (j gradingRequest) mountFolders(self string) error {
	// Without this, the following mounts would show on the whole machine.
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return err
	}
	defer unix.Umask(unix.Umask(0o022))
	if err := unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""); err != nil {
		return fmt.Errorf("/proc: %w", err)
	}
	if err := j.nameUser(); err != nil {
		return err
	}
	var needed []*os.File // they may be in the folders that are covered
	for _, path := range []string{j.Folder, j.Logs, self} {
		f, err := os.OpenFile(path, unix.O_PATH, 0)
		if err != nil {
			return err
		}
		defer f.Close()
		needed = append(needed, f)
	}
	for _, folder := range covered {
		if err := j.cover(folder, pathOf(needed[0])); err != nil {
			return fmt.Errorf("%s: %w", folder, err)
		}
	}
	for _, f := range needed {
		if err := uncover(f); err != nil {
			return fmt.Errorf("%s: %w", f.Name(), err)
		}
	}
	return nil
}

// cover mounts an empty folder over one of [covered]. It is made in scratch, where it counts against the
// limit of files. Only shared memory is in memory.
func (j gradingRequest) cover(folder, scratch string) error {
	if _, err := os.Stat(folder); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if folder == sharedMemory {
		return unix.Mount("tmpfs", folder, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, fmt.Sprint("size=", j.Limits.Memory))
	}
	empty, err := os.MkdirTemp(scratch, "")
	if err != nil {
		return err
	}
	return errors.Join(os.Chmod(empty, os.ModeSticky|0o777), bind(empty, folder))
}

// uncover makes an open file or folder appear under its name again, if it has been covered.
func uncover(f *os.File) error {
	if _, err := os.Stat(f.Name()); err == nil {
		return nil
	}
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.IsDir() {
		err = os.MkdirAll(f.Name(), 0o755)
	} else {
		err = errors.Join(os.MkdirAll(filepath.Dir(f.Name()), 0o755), os.WriteFile(f.Name(), nil, 0o600))
	}
	if err != nil {
		return err
	}
	return bind(pathOf(f), f.Name())
}

// nameUser adds the submission's user and group to its view of /etc.
func (j gradingRequest) nameUser() error {
	if j.User == 0 {
		return nil
	}
	for file, line := range map[string]string{
		"/etc/passwd": fmt.Sprintf("%s:x:%d:%[2]d::%s:/bin/sh\n", userName, j.User, j.home()),
		"/etc/group":  fmt.Sprintf("%s:x:%d:\n", userName, j.User),
	} {
		others, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		longer := filepath.Join(j.Folder, filepath.Base(file))
		err = errors.Join(os.WriteFile(longer, append([]byte(line), others...), 0o644), bind(longer, file))
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	return nil
}

func bind(from, to string) error { return unix.Mount(from, to, "", unix.MS_BIND, "") }

// pathOf returns a path that leads to an open file even if its name has been covered.
func pathOf(f *os.File) string { return "/proc/self/fd/" + strconv.Itoa(int(f.Fd())) }

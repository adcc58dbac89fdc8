package trial

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Prepare creates the folder for results. It fails if nothing can be written there, so that no work is done in vain.
func Prepare(folder string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return fmt.Errorf("folder for the results: %w", err)
	}
	probe, err := os.MkdirTemp(folder, ".gossiprpc-")
	if err != nil {
		return fmt.Errorf("folder for the results: %w", err)
	}
	return os.Remove(probe)
}

// SetAside moves the tables, plots and scripts with these names from folder into a new folder below folder/earlier, and says
// so. New results then replace none, and do not stand beside old ones. A name has no ending.
func SetAside(out io.Writer, folder string, names ...string) error {
	kept := ""
	for _, name := range names {
		for _, ending := range []string{".csv", "-runs.csv", "-real.csv", ".png", ".svg", "-how.txt", ".txt"} {
			file := filepath.Join(folder, name+ending)
			info, err := os.Lstat(file)
			if errors.Is(err, fs.ErrNotExist) {
				continue
			}
			if err == nil && kept == "" {
				kept, err = newFolder(filepath.Join(folder, "earlier", info.ModTime().Format("20060102-150405-")+name))
			}
			if err == nil {
				err = os.Rename(file, filepath.Join(kept, name+ending))
			}
			if err != nil {
				return fmt.Errorf("keep the earlier results: %w", err)
			}
		}
	}
	if kept != "" {
		fmt.Fprintf(out, "earlier results: moved to %s\n", kept)
	}
	return nil
}

// newFolder creates a folder. If the name is taken, it adds a number.
func newFolder(name string) (string, error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return "", err
	}
	for path, i := name, 2; ; path, i = fmt.Sprintf("%s-%d", name, i), i+1 {
		if err := os.Mkdir(path, 0o755); !errors.Is(err, fs.ErrExist) {
			return path, err
		}
	}
}

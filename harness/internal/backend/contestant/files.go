package contestant

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"strings"

	"gossiprpc/internal/textfile"
)

// The limits of a folder. Each member gets a copy, file by file.
const (
	mostBytes = 128 << 20
	mostFiles = 1000 // in subfolders; a folder counts as a file, so that a cycle of links ends
)

// read reads the files of a folder and of its subfolders. It leaves out hidden subfolders, such as .git, and the
// harness's own runs. A subfolder that is too large or cannot be read is noted in LeftOut, because the script may not
// need it.
func (c *Contestant) read(folder fs.FS) error {
	all := limitedFileReader{from: folder, files: c.Files}
	subfolders, err := all.add(".")
	if err != nil {
		return err
	}
	if len(c.Files[Script]) == 0 {
		return errors.New("want a bash script with the name start, which starts one member")
	}
	c.Files[Script] = textfile.Decode(c.Files[Script])
	for _, name := range subfolders {
		if strings.HasPrefix(name, ".") || name == "runs" {
			continue
		}
		with := all
		with.files = maps.Clone(all.files)
		if _, err := with.add(name); err != nil {
			c.LeftOut = append(c.LeftOut, name+": "+err.Error())
		} else {
			all = with
		}
	}
	c.Files = all.files
	return nil
}

// limitedFileReader reads files within the limits.
type limitedFileReader struct {
	from  fs.FS
	files map[string][]byte
	bytes int64
	count int // of the entries in subfolders
}

// add reads a folder, and follows links. It returns the subfolders of the top folder, and reads all others too.
func (c *limitedFileReader) add(folder string) (subfolders []string, _ error) {
	entries, err := fs.ReadDir(c.from, folder)
	if err != nil {
		return nil, err
	}
	if folder != "." {
		if c.count += len(entries); c.count > mostFiles {
			return nil, fmt.Errorf("the subfolders have more than %d files, want an archive or an image", mostFiles)
		}
	}
	for _, entry := range entries {
		name := path.Join(folder, entry.Name())
		switch info, err := fs.Stat(c.from, name); {
		case err != nil:
			return nil, err
		case info.IsDir() && folder == ".":
			subfolders = append(subfolders, name)
		case info.IsDir():
			if _, err := c.add(name); err != nil {
				return nil, err
			}
		case info.Mode().IsRegular():
			if c.bytes += info.Size(); c.bytes > mostBytes {
				return nil, fmt.Errorf("the files have more than %d MiB, want larger programs in an image",
					mostBytes>>20)
			}
			if c.files[name], err = fs.ReadFile(c.from, name); err != nil {
				return nil, err
			}
		}
	}
	return subfolders, nil
}

package image

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"gossiprpc/harness/tasks/tools"
)

// sourceLabel is the image label with the checksum of the source; see [Source].
const sourceLabel = "gossiprpc.source"

// Sources are the parts of the repository that the Dockerfile copies.
var Sources = []string{
	"Dockerfile", "go.mod", "go.sum", "internal", "gossipnode", "provider", "monitor",
	"config_files",
}

// Source returns a checksum of all files that the image is built from.
func Source(dir string) (string, error) {
	sum, root := sha256.New(), os.DirFS(dir)
	for _, part := range Sources {
		err := fs.WalkDir(root, part, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && entry.Name() == "testdata":
				return fs.SkipDir
			case !entry.Type().IsRegular() || strings.HasSuffix(name, "_test.go"):
				return nil
			}
			text, err := fs.ReadFile(root, name)
			fmt.Fprintf(sum, "\x00%s\x00%s", name, text)
			return err
		})
		if err != nil {
			return "", fmt.Errorf("sum of the source: %w", err)
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), nil
}

// Stale reports whether an image was built from other source code than the repository
// contains now. It returns false for images that [Build] has not made, because they have no
// checksum.
func Stale(ctx context.Context, dir, tag string) (bool, error) {
	now, err := Source(dir)
	if err != nil {
		return false, err
	}
	then, err := tools.Output(ctx, "docker", "image", "inspect", "--format",
		`{{index .Config.Labels "`+sourceLabel+`"}}`, tag)
	return err == nil && then != "" && then != now, err
}

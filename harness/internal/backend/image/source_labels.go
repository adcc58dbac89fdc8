package image

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"gossiprpc/harness/internal/support/tools"
)

// The labels that [Build] gives an image.
const (
	sourceLabel = "gossiprpc.source" // see [Source]
	basesLabel  = "gossiprpc.bases"  // the base images to build and to run, unless they are the Dockerfile's
)

// Sources are the parts of the repository that the Dockerfile copies.
var Sources = []string{
	"Dockerfile", "go.mod", "go.sum", "internal", "gossipnode", "provider", "monitor",
	"config_files",
}

// Source returns a checksum of all files that the image is built from.
func Source(dir string) (string, error) {
	checksum, _, err := scan(dir)
	return checksum, err
}

// scan returns the result of [Source], and when the newest of the files was changed.
func scan(dir string) (checksum string, edited time.Time, _ error) {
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
			info, err := entry.Info()
			if err != nil {
				return err
			}
			if info.ModTime().After(edited) {
				edited = info.ModTime()
			}
			text, err := fs.ReadFile(root, name)
			fmt.Fprintf(sum, "\x00%s\x00%s", name, text)
			return err
		})
		if err != nil {
			return "", edited, fmt.Errorf("sum of the source: %w", err)
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), edited, nil
}

// Older reports whether an image with these labels lacks edits of the checkout in dir. An image from docker build or
// Compose has no checksum, so the time at which it was built decides. Older returns false if dir is no checkout.
func Older(dir string, labels map[string]string, built time.Time) (bool, error) {
	switch checksum, edited, err := scan(dir); {
	case errors.Is(err, fs.ErrNotExist):
		return false, nil
	case err != nil:
		return false, err
	case labels[sourceLabel] != "":
		return labels[sourceLabel] != checksum, nil
	default:
		return built.Before(edited), nil
	}
}

func labelsOf(ctx context.Context, tag string) (labels map[string]string, err error) {
	text, err := tools.InspectImage(ctx, tag, "{{json .Config}}")
	if err != nil {
		return nil, err
	}
	var config struct{ Labels map[string]string } // new engines leave out an empty field
	err = json.Unmarshal([]byte(text), &config)
	return config.Labels, err
}

package docker

import (
	"archive/tar"
	"context"
	"fmt"
	"io"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/client"
)

// maxFile is the maximum size of a file that is read into memory, in bytes.
const maxFile = 64 << 20

// ReadFile returns a file from a container, or nothing if the file does not exist. It returns an
// error for files of more than 64 MiB.
func ReadFile(ctx context.Context, engine *client.Client, container, file string) (text []byte, err error) {
	copied, err := engine.CopyFromContainer(ctx, container, client.CopyFromContainerOptions{SourcePath: file})
	if cerrdefs.IsNotFound(err) {
		return nil, nil
	}
	if err == nil {
		defer copied.Content.Close()
		text, err = firstFile(tar.NewReader(copied.Content))
	}
	if err != nil {
		return nil, fmt.Errorf("read %s out of container %s: %w", file, container, err)
	}
	return text, nil
}

func firstFile(archive *tar.Reader) ([]byte, error) {
	header, err := archive.Next()
	if err != nil {
		return nil, err
	}
	if header.Size > maxFile {
		return nil, fmt.Errorf("it has %d bytes, more than %d", header.Size, maxFile)
	}
	return io.ReadAll(archive)
}

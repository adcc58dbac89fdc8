package docker

import (
	"archive/tar"
	"context"
	"fmt"
	"io"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"gossiprpc/harness/backend/place"
)

// Exec starts a command in a container. It returns the ID of the execution, and a connection to the
// command's standard streams.
func Exec(ctx context.Context, engine *client.Client, container string, command ...string) (string,
	client.HijackedResponse, error,
) {
	made, err := engine.ExecCreate(ctx, container, client.ExecCreateOptions{
		AttachStdin: true, AttachStdout: true, AttachStderr: true, Cmd: command,
	})
	if err != nil {
		return "", client.HijackedResponse{}, err
	}
	attached, err := engine.ExecAttach(ctx, made.ID, client.ExecAttachOptions{})
	return made.ID, attached.HijackedResponse, err
}

// link separates the standard output and error of a container's shell.
func link(conn client.HijackedResponse) place.Link {
	out, toOut := io.Pipe()
	reports, toReports := io.Pipe()
	go func() {
		// Without a terminal, the engine always multiplexes the two streams, whatever type it reports.
		_, err := stdcopy.StdCopy(toOut, toReports, conn.Reader)
		_, _ = toOut.CloseWithError(err), toReports.CloseWithError(err) // never fail
	}()
	return place.Link{In: conn.Conn, Out: out, Err: reports, Break: conn.Close}
}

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

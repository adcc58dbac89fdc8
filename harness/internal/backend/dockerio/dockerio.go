// Package dockerio connects to the standard streams of programs in Docker containers.
package dockerio

import (
	"context"
	"io"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"gossiprpc/harness/internal/backend/place"
)

// Exec starts a command in a running container, like docker exec -i -u user. An empty user means that of the image.
// Exec returns the ID of the execution, and a connection to the command's standard streams. The command's input ends
// when the connection closes.
func Exec(ctx context.Context, engine *client.Client, container, user string, command ...string) (string,
	client.HijackedResponse, error,
) {
	made, err := engine.ExecCreate(ctx, container, client.ExecCreateOptions{
		User: user, AttachStdin: true, AttachStdout: true, AttachStderr: true, Cmd: command,
	})
	if err != nil {
		return "", client.HijackedResponse{}, err
	}
	attached, err := engine.ExecAttach(ctx, made.ID, client.ExecAttachOptions{})
	return made.ID, attached.HijackedResponse, err
}

// Link separates the standard output and error of a container's shell. Closing the link's input leaves the outputs
// open, so they end only when the shell has cleaned up.
func Link(conn client.HijackedResponse) place.Link {
	out, toOut := io.Pipe()
	reports, toReports := io.Pipe()
	go func() {
		// Without a terminal, the engine always multiplexes the two streams, whatever type it reports.
		_, err := stdcopy.StdCopy(toOut, toReports, conn.Reader)
		_, _ = toOut.CloseWithError(err), toReports.CloseWithError(err) // never fail
	}()
	return place.Link{In: stdinWriter{conn}, Out: out, Err: reports, Break: conn.Close}
}

// stdinWriter is the writing half of a connection.
type stdinWriter struct{ conn client.HijackedResponse }

func (i stdinWriter) Write(b []byte) (int, error) { return i.conn.Conn.Write(b) }

func (i stdinWriter) Close() error {
	if half, ok := i.conn.Conn.(client.CloseWriter); ok {
		return half.CloseWrite()
	}
	return i.conn.Conn.Close()
}

package docker

import (
	"context"
	"io"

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

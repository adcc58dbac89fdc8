package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"time"

	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/support/procusage"
	"gossiprpc/internal/xmlrpc"
)

// process is a child process that ends when its standard input does.
type process struct {
	*child.Process
	log    bytes.Buffer   // standard error
	client *xmlrpc.Client // for calls to it
}

func start(ctx context.Context, name string, args ...string) (p *process, err error) {
	p = &process{}
	if p.client, err = xmlrpc.NewClient(xmlrpc.DefaultClientOptions()); err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stderr = &p.log
	p.Process, err = child.Start(cmd)
	return p, err
}

// end closes the child's standard input, and waits until the child has ended.
func (p *process) end() error {
	p.client.Close()
	if err := p.End(); err != nil {
		return fmt.Errorf("%s: %w: %s", p.Path, err, bytes.TrimSpace(p.log.Bytes()))
	}
	return nil
}

// startServer starts a server, and returns the port that it prints first.
func startServer(ctx context.Context, name string, args ...string) (*process, string, error) {
	p, err := start(ctx, name, args...)
	if err != nil {
		return nil, "", err
	}
	var port int
	if _, err := fmt.Fscanln(p.Out, &port); err != nil {
		return nil, "", fmt.Errorf("%s says no port: %w", p.Path, errors.Join(err, p.end()))
	}
	return p, strconv.Itoa(port), nil
}

// answering returns a work in which the child answers calls, several at a time.
func (p *process) answering(ctx context.Context, once func() error) benchmarkFunc {
	return workOf(p.Cmd.Process.Pid, func(times int) error { return calls(ctx, times, once) })
}

// workOf returns the work that repeat causes in a process.
func workOf(pid int, repeat func(times int) error) benchmarkFunc {
	return func(times int) (time.Duration, error) {
		began, err := procusage.Of(pid)
		if err != nil {
			return 0, err
		}
		if err := repeat(times); err != nil {
			return 0, err
		}
		ended, err := procusage.Of(pid)
		return ended.CPU - began.CPU, err
	}
}

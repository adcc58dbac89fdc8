package cluster

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"gossiprpc/harness"
)

// typeLines types [Program.Typed] at the processes that wait for it. A node waits until its seed has been started,
// because a Python node whose first round finds no peer loses its scheduler thread for good.
func (c *Cluster) typeLines() error {
	for _, p := range only(c.all, running) {
		if p.toType == "" || p.Node > 0 && c.seed(p).lives == 0 {
			continue
		}
		if _, err := fmt.Fprintln(p.last.In, p.toType); err != nil {
			return fmt.Errorf("type %q at %s: %w", p.toType, p.Name, err)
		}
		p.toType = ""
	}
	return nil
}

// Wait implements [harness.Cluster]. It also fails if a Python node has lost its scheduler thread. Such a node still
// answers calls, so a run would otherwise fail much later, and for a misleading reason.
func (c *Cluster) Wait(ctx context.Context, d time.Duration) error {
	if err := c.Servers.Wait(ctx, d); err != nil {
		return err
	}
	if time.Since(c.threadsChecked) < c.spec.Timing.Gossip {
		return nil
	}
	c.threadsChecked = time.Now()
	for _, p := range only(c.nodes, running) {
		if p.Kind != Original && p.Kind != Alike {
			continue
		}
		log, err := c.lastLog(ctx, p)
		if err != nil {
			return fmt.Errorf("read the log of %s: %w", p.Name, err)
		}
		if exception := fatalException(log); exception != "" {
			return fmt.Errorf("%s has stopped sending heartbeats, because its Python scheduler thread %w: %s",
				p.Name, harness.ErrEnded, exception)
		}
	}
	return nil
}

// tracebackEnd matches the last line of a Python traceback, which follows the indented frames. The second group
// matches if the traceback of a chained exception follows.
var tracebackEnd = regexp.MustCompile(`(?m)^ .*\n(\S.*)\n(\r?\n(?:During handling|The above exception))?`)

// fatalException returns the last line of the traceback with which a Python thread has ended, or "". Exceptions in
// the server's handlers have another heading, and do no lasting harm.
func fatalException(log string) string {
	_, traceback, _ := strings.Cut(log, "Exception in thread ")
	for _, match := range tracebackEnd.FindAllStringSubmatch(traceback, -1) {
		if match[2] == "" {
			return strings.TrimSpace(match[1])
		}
	}
	return ""
}

package command_test

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"testing"

	"gossiprpc/internal/command"
	"gossiprpc/internal/needs"
)

func TestChildrenDieOfSIGPIPE(t *testing.T) {
	needs.Unix(t, "signals")
	var ended error
	command.Program{Name: "test", Flags: new(struct{}), Run: func(ctx context.Context, _, _ io.Writer) error {
		ended = exec.CommandContext(ctx, "sh", "-c", "kill -PIPE $$").Run()
		return nil
	}}.Main(t.Context(), nil, io.Discard, io.Discard)
	if fmt.Sprint(ended) != "signal: broken pipe" {
		t.Errorf("a shell that got SIGPIPE has ended with %v", ended)
	}
}

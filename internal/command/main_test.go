package command_test

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/command"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/spool"
)

func TestChildrenDieOfSIGPIPE(t *testing.T) {
	needs.Source(t)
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

func TestAProgramThatEndsWaitsForItsReader(t *testing.T) {
	needs.Seconds(t)
	for _, event := range []string{"reader resumes", "signal"} {
		t.Run(event, func(t *testing.T) {
			t.Parallel()
			ctx, signal := context.WithCancel(t.Context())
			defer signal()
			r, w := io.Pipe()
			var log needs.Buffer
			ended := make(chan struct{})
			go func() {
				defer w.Close()
				defer close(ended)
				command.Program{Name: "test", Flags: new(struct{}), Run: func(_ context.Context, out, _ io.Writer) error {
					fmt.Fprint(out, "one\n")
					fmt.Fprint(out, "two\nthree\n")
					return nil
				}}.Main(ctx, nil, w, &log)
			}()
			select {
			case <-ended:
				t.Fatal("the program has not waited")
			case <-time.After(spool.Patience * 5 / 4):
			}
			if event == "signal" {
				signal()
				if <-ended; !strings.Contains(log.String(), `output="standard output" lines=3`) {
					t.Errorf("the log does not count the dropped lines: %s", &log)
				}
			} else if text, err := io.ReadAll(r); string(text) != "one\ntwo\nthree\n" || log.String() != "" {
				t.Errorf("read %q, %v; log: %s", text, err, &log)
			}
		})
	}
}

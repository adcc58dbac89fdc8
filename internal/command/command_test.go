package command_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"gossiprpc/internal/command"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/needs"
)

func TestMain(m *testing.M) {
	if os.Getenv(echoes) != "" {
		repeatConsole()
		return
	}
	goleak.VerifyTestMain(m)
}

// echoes is a variable that makes the test program print the lines of its console.
const echoes = "GOSSIP_TEST_ECHO"

func repeatConsole() {
	for line := range command.Lines(context.Background(), os.Stdin, os.Stderr) {
		fmt.Printf("read %q\n", line)
	}
	fmt.Println("no more lines")
}

func TestSignalsEndTheContext(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("a process cannot signal itself there")
	}
	for signal, code := range map[syscall.Signal]int{syscall.SIGINT: 130, syscall.SIGTERM: 0} {
		ctx, exit := command.WithSignals(t.Context())
		self, err := os.FindProcess(os.Getpid())
		if err != nil {
			t.Fatal(err)
		}
		if err := self.Signal(signal); err != nil {
			t.Fatal(err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(30 * time.Second):
			t.Fatalf("%v: the context has not ended", signal)
		}
		if got := exit(); got != code {
			t.Errorf("%v: exit %d, want %d", signal, got, code)
		}
	}
}

func TestListenNamesATakenPort(t *testing.T) {
	taken := gossip.Address(needs.Address(t))
	first, err := command.Listen(t.Context(), "127.0.0.1", taken)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = first.Close() }()
	if _, err := command.Listen(t.Context(), "127.0.0.1", taken); err == nil || !strings.Contains(err.Error(), string(taken)) {
		t.Errorf("a taken port: error %v does not name %s", err, taken)
	}
}

func TestLines(t *testing.T) {
	var got []string
	for line := range command.Lines(t.Context(), strings.NewReader("\ufeff 1 \r\n\nforget\u00a0node8"), io.Discard) {
		got = append(got, line)
	}
	if want := []string{"1", "", "forget node8"}; strings.Join(got, "|") != strings.Join(want, "|") {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLinesStopsWhenNobodyReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		lines := command.Lines(ctx, strings.NewReader("a\nb\nc\n"), io.Discard)
		<-lines
		cancel()
		synctest.Wait()
		for line := range lines {
			t.Errorf("%q was still offered after the end", line)
		}
	})
}

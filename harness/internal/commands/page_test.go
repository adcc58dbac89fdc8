//go:build !windows

package commands

import (
	"bufio"
	"context"
	"errors"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
)

// TestCtrlCClosesThePageOnly checks that the result of a run decides about the exit code, not the
// Ctrl-C that closes the run's page.
func TestCtrlCClosesThePageOnly(t *testing.T) {
	for want, result := range []error{nil, Failed("1 of 1 scenarios did not pass")} {
		master, slave, err := pty.Open()
		if err != nil {
			t.Fatal(err)
		}
		ctx, interrupt := context.WithTimeout(t.Context(), 30*time.Second)
		lines := bufio.NewScanner(master)
		err = besidePage(ctx, slave, func(string, func(string)) error {
			address := regexp.MustCompile(`http://\S+/`).FindString(next(t, lines, "to watch it"))
			answer, err := http.Get(address + "events") // a browser opens the page
			if err != nil {
				return err
			}
			t.Cleanup(func() { _ = answer.Body.Close() })
			go func() {
				defer interrupt()
				next(t, lines, "stays open until you press Ctrl-C")
			}()
			return result
		})
		var coded interface{ ExitStatus() int }
		if errors.As(Ended(ctx, err), &coded) != (want > 0) || want > 0 && coded.ExitStatus() != want {
			t.Errorf("%v: ended with %v, want exit code %d", result, Ended(ctx, err), want)
		}
		if !errors.Is(ctx.Err(), context.Canceled) {
			t.Errorf("the page was not closed by Ctrl-C: %v", ctx.Err())
		}
		_, _ = slave.Close(), master.Close()
	}
}

// next returns the next line with the text.
func next(t *testing.T, lines *bufio.Scanner, text string) string {
	for lines.Scan() {
		if strings.Contains(lines.Text(), text) {
			return lines.Text()
		}
	}
	t.Errorf("no line with %q: %v", text, lines.Err())
	return ""
}

package core_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/machine"
	"gossiprpc/monitor/core"
	"gossiprpc/monitor/testcase"
)

func TestMenuOffersEachCaseOfTheTable(t *testing.T) {
	now := time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)
	for _, kind := range testcase.All() {
		c, err := core.New(core.DefaultConfig())
		if err != nil {
			t.Fatal(err)
		}
		help := fmt.Sprint(c.Step(now, machine.Line{Text: "help"}))
		for _, want := range []string{fmt.Sprintf("%d. %q", kind, kind.Title()), kind.Summary()} {
			if !strings.Contains(help, want) {
				t.Errorf("help and menu lack %q:\n%s", want, help)
			}
		}
		c.Step(now, machine.Line{Text: fmt.Sprint(kind)})
		if running := c.Running(); running == nil || running.Case != kind {
			t.Errorf("typing %d does not begin %q: the menu uses that number for another command", kind, kind.Title())
		}
		if found, _ := testcase.Lookup(kind.Title()); found != kind {
			t.Errorf("cases %d and %d have the same title", found, kind)
		}
	}
}

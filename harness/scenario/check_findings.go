package scenario

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"gossiprpc/harness"
)

func unmetf(format string, args ...any) error { return harness.Unmet(fmt.Errorf(format, args...)) }

// judge returns the verdict on a run, and the reasons for it. err is the error that ended the
// run, or nil if the script reached its end. wrongs and doubts were noticed during the run.
func judge(err error, wrongs, doubts []string, expectations int) (harness.Verdict, []string) {
	reasons := append([]string{}, wrongs...)
	verdict := harness.Pass
	if len(wrongs) > 0 {
		verdict = harness.Fail
	}
	switch {
	case harness.Blames(err):
		verdict, reasons = harness.Fail, append(reasons, err.Error())
	case errors.Is(err, context.Canceled):
		const stopped = "it was stopped before its end"
		reasons = append(reasons, strings.Replace(err.Error(), context.Canceled.Error(), stopped, 1))
	case err != nil:
		reasons = append(reasons, err.Error())
	}
	reasons = append(reasons, doubts...)
	switch {
	case verdict != harness.Pass:
		return verdict, reasons
	case len(reasons) > 0:
		return harness.Unknown, reasons
	case expectations == 0:
		return harness.Ran, []string{"the script expects nothing"}
	}
	return harness.Pass, reasons
}

package scenario

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// handler runs one command of a script. neg is true after a '!'.
type handler func(neg bool, args []string) error

// interpret runs a script with testscript's engine, in the folder work. file is the script's name in the log and in
// errors. interpret returns the engine, and the error that has ended the script.
func (p *setup) interpret(work, name, file string, text []byte, handlers map[string]handler) (*testscriptT, error) {
	t, script := &testscriptT{}, filepath.Join(work, name+".txt")
	if err := os.WriteFile(script, text, 0o644); err != nil {
		return t, err
	}
	params := testscript.Params{
		Files: []string{script}, WorkdirRoot: work,
		Setup: func(env *testscript.Env) error {
			for name, value := range p.options.variables() {
				env.Setenv(name, value)
			}
			return nil
		},
		Condition: func(c string) (bool, error) { return p.options.Holds(c), nil },
		Cmds:      map[string]func(*testscript.TestScript, bool, []string){},
	}
	var wordErr error
	for command, do := range handlers {
		params.Cmds[command] = func(ts *testscript.TestScript, neg bool, args []string) {
			wordErr = do(neg, args)
			ts.Check(wordErr)
		}
	}
	t.Run(name, func(t testscript.T) { testscript.RunT(t, params) })
	t.log = strings.NewReplacer(script, file, engineKill, "kill").Replace(t.log)
	return t, t.result(wordErr)
}

// testscriptT implements [testscript.T] outside of go test.
type testscriptT struct {
	log     string
	failed  bool
	skipped bool
	why     string // reason for skipping the rest
	noFlags bool   // a condition has asked for a flag of go test, and this program has none
}

// errStop unwinds a script that has failed or skipped the rest.
var errStop = errors.New("script stopped")

func (t *testscriptT) Skip(args ...any) {
	t.Log(args...)
	t.skipped, t.why = true, fmt.Sprint(args...)
	panic(errStop)
}

func (t *testscriptT) Fatal(args ...any) {
	t.Log(args...)
	t.FailNow()
}

func (t *testscriptT) FailNow() {
	t.failed = true
	panic(errStop)
}

func (t *testscriptT) Log(args ...any) { t.log += fmt.Sprint(args...) + "\n" }

func (t *testscriptT) Parallel() {}

func (t *testscriptT) Verbose() bool { return true }

func (t *testscriptT) Run(_ string, f func(testscript.T)) {
	defer func() {
		p := recover()
		if text, _ := p.(string); strings.HasPrefix(text, "testing: Short called") {
			t.noFlags = true
		} else if p != nil && p != any(errStop) {
			panic(p)
		}
	}()
	f(t)
}

// result returns the error that ended the script, or nil. It adds the file and line from
// the engine's log, which has the form "FAIL: file:line: text".
func (t *testscriptT) result(wordErr error) error {
	if t.noFlags {
		return errors.New("the conditions [short] and [net] depend on the flag -short, so they work only in a Go test")
	}
	if t.skipped {
		if t.why == "" {
			return errors.New("the script skipped the rest")
		}
		return fmt.Errorf("the script skipped the rest: %s", t.why)
	}
	if !t.failed {
		return nil
	}
	place, text := "", "the script failed"
	for line := range strings.Lines(t.log) {
		if rest, ok := strings.CutPrefix(line, "FAIL: "); ok {
			if parts := strings.SplitN(strings.TrimSpace(rest), ": ", 2); len(parts) == 2 {
				place, text = parts[0]+": ", parts[1]
			}
		}
	}
	if wordErr != nil {
		return fmt.Errorf("%s%w", place, wordErr)
	}
	// The failed command is one of testscript's own, such as grep or cmp. Unless it was
	// misused, it counts as an unmet expectation.
	switch {
	case strings.HasPrefix(text, "unknown background process"), strings.HasPrefix(text, "usage: wait"):
		return fmt.Errorf(`%swait is for programs that exec has started (%s); write "sleep 10s" to let time pass, `+
			`or a line such as "await joined" to wait for the cluster`, place, text)
	case strings.HasPrefix(text, "usage: "), strings.HasPrefix(text, "unsupported: "):
		return errors.New(place + text)
	}
	return unmetf("%s%s", place, text)
}

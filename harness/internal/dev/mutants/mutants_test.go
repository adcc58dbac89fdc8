package mutants

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// tiny returns a trial of a small module. One of the module's functions is covered by its
// tests, the other only by its stand-in for chaos.
func tiny() Trial {
	return Trial{Root: "testdata/tiny", Limit: 20 * time.Second, First: 1, Last: 9}
}

func parsed(t *testing.T, text string) []Mutant {
	t.Helper()
	all, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestKept tries a mutant that the tests notice, one that only chaos notices, and one that
// changes nothing and survives.
func TestKept(t *testing.T) {
	needs.Minutes(t)
	all := parsed(t, `
mutant: the smallest
rule: the largest is returned
test: TestOf
file: largest/largest.go
-		if n > most {
+		if n < most {

mutant: not twice
rule: twice is twice
test: TestThatIsGone
file: largest/largest.go
-	return n + n
+	return n * n

mutant: the last of equals
rule: none, two equal numbers are one
file: largest/largest.go
-		if n > most {
+		if n >= most {
`)
	var out strings.Builder
	outcomes, err := tiny().Kept(t.Context(), &out, all)
	if other := (unknownResultError{}); !errors.Is(err, ErrUnnoticed) || errors.As(sure(err), &other) {
		t.Errorf("error %v, want %v and no other exit code", err, ErrUnnoticed)
	}
	want := []string{"largest: TestOf", "chaos seed 5: twice is twice", ""}
	for i, o := range outcomes {
		if o.Noticed != want[i] {
			t.Errorf("%s is noticed by %q, want %q", o.Mutant.Name, o.Noticed, want[i])
		}
	}
	table := out.String()
	table = table[strings.Index(table, "noticed by"):]
	if len(outcomes) != 3 || !strings.Contains(table, "the last of equals  SURVIVED") {
		t.Errorf("the table does not name the survivor:\n%s", out.String())
	}
	// The seed in the list must be run too.
	named := tiny()
	named.Last = 2
	for seed, noticed := range map[uint64]string{0: "", 3: "", 5: "chaos seed 5: twice is twice"} {
		all[1].Seed = seed
		if outcomes, _ := named.Kept(t.Context(), io.Discard, all[1:2]); len(outcomes) != 1 || outcomes[0].Noticed != noticed {
			t.Errorf("with seed %d only: %+v, want %q", seed, outcomes, noticed)
		}
	}
	if outcomes, err := tiny().Kept(t.Context(), io.Discard, all[:2]); err != nil || len(outcomes) != 2 {
		t.Errorf("without the survivor: %v", err)
	}
}

// TestNothingCanBeTold checks the errors for a list that is out of date, a mutant that does
// not compile, and a package that does not exist.
func TestNothingCanBeTold(t *testing.T) {
	needs.Seconds(t)
	const head = "mutant: odd one\nrule: x\nfile: largest/largest.go\n"
	for list, want := range map[string]string{
		head + "-	return n / n\n+	return n\n":                    `mutant "odd one" is out of date`,
		head + "-}\n+}}\n":                                       "has 2 times",
		"mutant: odd one\nrule: x\nfile: gone/gone.go\n-a\n+b\n": `mutant "odd one" is out of date`,
		head + "-	return n + n\n+	return m\n":                    "does not compile",
		head + "-	return n + n\n+	return n\n" + "also: gone\n":   "gone",
	} {
		_, err := tiny().Kept(t.Context(), io.Discard, parsed(t, list))
		var exit interface{ ExitStatus() int }
		if err == nil || !strings.Contains(err.Error(), want) || !errors.As(sure(err), &exit) || exit.ExitStatus() != 2 {
			t.Errorf("%s\n%v, want %s and exit code 2", list, err, want)
		}
	}
}

// TestWhatFailsAnyway checks that a test that fails without a mutant is an error, if the result rests on it.
func TestWhatFailsAnyway(t *testing.T) {
	needs.Seconds(t)
	broken := tinyWith(t, badTest)
	const rest = "rule: x\nfile: largest/largest.go\n-		if n > most {\n+		if n < most {\n"
	for _, named := range []string{"", "test: TestBad\n", "test: TestThatIsGone\n"} {
		_, err := broken.Kept(t.Context(), io.Discard, parsed(t, "mutant: m\n"+named+rest))
		if err == nil || !strings.Contains(err.Error(), "without any mutant: largest: TestBad") {
			t.Errorf("%q: error %v does not name the test that fails anyway", named, err)
		}
	}
	if _, err := broken.Kept(t.Context(), io.Discard, parsed(t, "mutant: m\ntest: TestOf\n"+rest)); err != nil {
		t.Errorf("the named test notices the mutant, so no other test should run: %v", err)
	}
}

// TestALoopThatNeverEnds checks that a timeout counts as noticing the mutant.
func TestALoopThatNeverEnds(t *testing.T) {
	needs.Seconds(t)
	trial := tiny()
	trial.Limit = time.Second
	all := parsed(t, "mutant: endless\nrule: x\nfile: largest/largest.go\n"+
		"-	most := 0\n+	most := 0\n+	for most == 0 {\n+	}\n")
	outcomes, err := trial.Kept(t.Context(), io.Discard, all)
	if err != nil || !strings.Contains(outcomes[0].Noticed, "timed out") {
		t.Errorf("%+v, %v, want it noticed by the time limit", outcomes, err)
	}
}

// TestTheTreeStaysAsItIs checks that mutants change nothing in the source tree.
func TestTheTreeStaysAsItIs(t *testing.T) {
	needs.Seconds(t)
	before := files(t)
	all := parsed(t, "mutant: m\nrule: x\nfile: largest/largest.go\n-	return n + n\n+	return n\n")
	if _, err := tiny().Kept(t.Context(), io.Discard, all); err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(before, files(t)); d != "" {
		t.Error(d)
	}
}

// files returns the contents of all files in the tiny module.
func files(t *testing.T) map[string]string {
	t.Helper()
	all := map[string]string{}
	tree := os.DirFS("testdata/tiny")
	err := fs.WalkDir(tree, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(tree, path)
		all[path] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestSample checks that a commit always chooses the same mutants, and that other commits reach all the others.
func TestSample(t *testing.T) {
	all, err := Read(List, "list")
	if err != nil {
		t.Fatal(err)
	}
	if a, b := sample(all, "a"), sample(all, "a"); len(a) != sampled || !reflect.DeepEqual(a, b) {
		t.Errorf("one commit chooses %v and %v, want the same %d", a, b, sampled)
	}
	chosen := map[string]bool{}
	for commit := range 3 * len(all) {
		for _, m := range sample(all, strconv.Itoa(commit)) {
			chosen[m.Name] = true
		}
	}
	for _, m := range all {
		if !chosen[m.Name] {
			t.Errorf("no commit chooses %s", m.Name)
		}
	}
}

// badTest is a test file that always fails.
const badTest = "package largest\n\nimport \"testing\"\n\nfunc TestBad(t *testing.T) { t.Error(\"bad\") }\n"

// tinyWith returns a trial of a copy of the tiny module with one more test file.
func tinyWith(t *testing.T, test string) Trial {
	t.Helper()
	trial := tiny()
	trial.Root = testfile.Copy(t, "testdata/tiny")
	testfile.Write(t, trial.Root+"/largest/more_test.go", test)
	return trial
}

// A mutant whose result is unknown must not cost the results of the mutants after it.
func TestUnknownResultDoesNotEndTheRun(t *testing.T) {
	needs.Seconds(t)
	trial := tinyWith(t, badTest)
	trial.together = 2
	const head, smallest = "rule: x\nfile: largest/largest.go\n", "-		if n > most {\n+		if n < most {\n"
	all := parsed(t, "mutant: no program\n"+head+"-	return n + n\n+	return m\n\n"+
		"mutant: bad test\ntest: TestBad\n"+head+smallest+"\nmutant: plain\ntest: TestOf\n"+head+smallest)
	var out strings.Builder
	outcomes, err := trial.Kept(t.Context(), &out, all)
	if len(outcomes) != 1 || outcomes[0].Noticed != "largest: TestOf" {
		t.Errorf("results %+v, want only that of the last mutant", outcomes)
	}
	if other := (unknownResultError{}); !errors.As(sure(err), &other) {
		t.Fatalf("error %v, want exit code 2", err)
	}
	for _, name := range []string{"no program", "bad test"} {
		if !strings.Contains(err.Error(), strconv.Quote(name)) || !strings.Contains(out.String(), name+": unknown") {
			t.Errorf("%s is not reported as unknown: %v\n%s", name, err, out.String())
		}
	}
	if strings.Contains(out.String(), "were noticed") {
		t.Errorf("the run claims success:\n%s", out.String())
	}
}

// Tests with goroutines or random numbers can miss their mutant now and then.
func TestNamedTestIsRepeated(t *testing.T) {
	needs.Seconds(t)
	trial := tinyWith(t, `package largest

import (
	"os"
	"testing"
)

func TestSecondTime(t *testing.T) {
	if os.Mkdir("tried", 0o700) != nil && Of(1, 2) != 2 {
		t.Error("not the largest")
	}
}
`)
	all := parsed(t, "mutant: m\nrule: x\ntest: TestSecondTime\nfile: largest/largest.go\n-		if n > most {\n+		if n < most {\n")
	outcomes, err := trial.Kept(t.Context(), io.Discard, all)
	if err != nil || outcomes[0].Noticed != "largest: TestSecondTime" {
		t.Errorf("%+v, %v, want it noticed by the named test", outcomes, err)
	}
}

// A busy machine can fail a test with and without the mutant. The second try must judge both runs afresh.
func TestUnknownResultGetsASecondTry(t *testing.T) {
	needs.Seconds(t)
	for change, want := range map[string]error{"n < most": nil, "n >= most": ErrUnnoticed} {
		trial := tinyWith(t, `package largest

import (
	"os"
	"testing"
)

func TestBusy(t *testing.T) {
	if os.Mkdir("first", 0o700) == nil || os.Mkdir("second", 0o700) == nil || Of(1, 2) != 2 {
		t.Error("too late, or not the largest")
	}
}
`)
		all := parsed(t, "mutant: m\nrule: x\ntest: TestBusy\nfile: largest/largest.go\n-		if n > most {\n+		if "+change+" {\n")
		var out strings.Builder
		outcomes, err := trial.Kept(t.Context(), &out, all)
		if len(outcomes) != 1 || !errors.Is(err, want) || !strings.Contains(out.String(), "second try: a test fails") {
			t.Errorf("%s: %+v, %v, want the error %v after a second try:\n%s", change, outcomes, err, want, out.String())
		}
	}
}

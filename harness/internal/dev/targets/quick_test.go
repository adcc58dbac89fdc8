package main

import "testing"

// TestUnlinkedPackages checks that the tests of a package that is not linked still reach test:ci, and that CI notices a
// quick test among them.
func TestUnlinkedPackages(t *testing.T) {
	long, other := testName{"m" + onlyLongTests[0], "TestA"}, testName{"m/other", "TestA"}
	source := []byte("func TestMain(m *testing.M) {}\nfunc TestA(t *testing.T) {}\n")
	s := suites{sources: map[string][]byte{long.Package: source, other.Package: source}}
	if left, err := longerTests(s.unlinkedTests()); err != nil || len(left) != 1 || left[0].testName != long {
		t.Errorf("error %v, results %v; want only %v left to CI", err, left, long)
	}
	for _, c := range []struct {
		result result
		hidden bool
	}{
		{result{testName: long, Action: "pass"}, true},
		{result{testName: long, Action: "skip"}, false},
		{result{testName: other, Action: "pass"}, false},
	} {
		if err := noneIsHidden(results{c.result}); (err != nil) != c.hidden {
			t.Errorf("%+v: error %v", c, err)
		}
	}
}

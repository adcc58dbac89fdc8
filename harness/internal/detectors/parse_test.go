package detectors

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gossiprpc/harness"
	"gossiprpc/internal/testfile"
)

// folder makes a contestant in the working directory.
func folder(t *testing.T, name string) {
	t.Helper()
	for file, text := range map[string]string{"start": "true", "contestant.json": `{"parameters": {"wait": "1s"}}`} {
		testfile.Write(t, filepath.Join(name, file), text)
	}
}

func summary(d Detector) string {
	runs := [...]string{Ours: "ours", Command: "command", Memberlist: "memberlist", Folder: "folder"}[d.Runs]
	return fmt.Sprintf("%s %s, %v %v, alone %t, agree %t, speed %g", runs, d.Label(), d.Freshness, d.Detector, d.Alone(),
		d.Judges == harness.MonitorAndNodes, d.Speed)
}

func TestParse(t *testing.T) {
	t.Chdir(t.TempDir())
	folder(t, "Mine")
	folder(t, "rr")
	for name, want := range map[string]string{
		"BRR":                       "ours brr, arrival timeout, alone false, agree false, speed 1",
		"rr":                        "ours rr, arrival timeout, alone false, agree false, speed 1",
		"brr+phi":                   "ours brr, arrival phi 2, alone false, agree false, speed 1",
		"rr+agree+emission+phi:1":   "ours rr, emission phi 1, alone false, agree true, speed 1",
		"swim+2002:speed=2":         "ours swim+2002, arrival timeout, alone false, agree false, speed 2",
		"library":                   "ours library, arrival timeout, alone true, agree false, speed 1",
		"classic:speed=2:cleanup=1": "ours classic:cleanup=1, arrival timeout, alone false, agree false, speed 2",
		"memberlist:speed=0.5":      "memberlist memberlist, arrival timeout, alone true, agree false, speed 0.5",
		"redis:node-timeout=5s":     "folder redis:node-timeout=5s, arrival timeout, alone true, agree false, speed 1",
		"./Mine:wait=2s":            "folder Mine:wait=2s, arrival timeout, alone true, agree false, speed 1",
		"./rr":                      "folder rr, arrival timeout, alone true, agree false, speed 1",
	} {
		if d, err := Parse(name); err != nil || summary(d) != want {
			t.Errorf("%s: %s, %v; want %s", name, summary(d), err, want)
		}
	}
	for name, want := range map[string]string{
		"":                "want one of random, rr, ",
		"pigeons":         `unknown protocol "pigeons", want one of random, rr, `,
		"brr+fi":          "want +phi, +emission or +agree after brr",
		"scrr+phi":        "scrr suspects nodes by their slots",
		"random+emission": "random resets no timeout for relayed heartbeats",
		"swim+agree":      "verdicts of their own",
		"swim+2002+phi":   "want +phi, +emission or +agree after swim",
		"memberlist+phi":  "members of memberlist reach verdicts of their own",
		"memberlist:x=1":  "no parameter but speed",
		"brr:1":           "only the detector phi has one",
		"brr+phi:":        "want a threshold after the colon",
		"brr:speed=NaN":   "want a speed from 0.01 to 10",
		"classic:cleanup": "cleanup",
		"./Mine:pause=1s": `unknown parameter "pause"`,
		"./missing":       "or a folder that describes another system",
	} {
		if _, err := Parse(name); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %s", name, err, want)
		}
	}
}

func TestNoNewDetectorTakesAName(t *testing.T) {
	for _, name := range []string{"library", "redis", "erlang", "memberlist", "swim", "Classic"} {
		if err := CheckFree(name); !strings.Contains(fmt.Sprint(err), "want a name other than random, ") {
			t.Errorf("%s: %v, want an error with the list of names", name, err)
		}
	}
	if err := CheckFree("mine"); err != nil {
		t.Error(err)
	}
}

// TestOnlyStyleReadsSlotsAndOther looks for code outside the packages protocol and catalog that reads these fields of Spec.
func TestOnlyStyleReadsSlotsAndOther(t *testing.T) {
	asks := regexp.MustCompile(`(Protocol|spec)\.(Slots|Other)\b`)
	source := os.DirFS("../../..")
	for _, top := range []string{"gossipnode", "monitor", "provider", "harness"} {
		err := fs.WalkDir(source, top, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") ||
				strings.HasPrefix(path, "gossipnode/protocol/") || strings.HasPrefix(path, "gossipnode/catalog/") {
				return err
			}
			text, err := fs.ReadFile(source, path)
			if found := asks.Find(text); found != nil {
				t.Errorf("%s reads %s, want catalog.StyleOf", path, found)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestAMalformedSuffixIsNeverSkipped(t *testing.T) {
	for _, name := range []string{"brr+phi:4+emission", "brr+phi:", "library:9s", "classic:cleanup", "swim:x"} {
		if d, err := ParseWithout(name, []string{"phi-threshold", "speed", "stall"}); err == nil {
			t.Errorf("%s is read as %s", name, d.Shortened)
		}
	}
}

//go:build !light

package program

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/internal/needs"
)

// others has values for each flag, separated by "|". One of them must change a run, or be refused.
var others = map[string]string{
	"protocol": "brr+phi|rr", "node": "library|memberlist", "freshness": "emission", "detector": "phi",
	"phi-threshold": "8", "agree": "on|off", "monitor": "off|on", "mix": "half", "node-image": "mine",
	"nodes": "7", "speed": "2", "profile": "lan|original", "heartbeat": "150ms", "gossip": "1500ms", "fail": "7s",
	"backend": "docker|local", "image": "other", "prefix": "other-", "context": "other", "per-pod": "2",
	"hosts": "lab9", "first-port": "20000", "key": "new", "death": "power", "begin": "joined|settled",
	"loss": "0.2", "servers-loss": "0.3", "delay": "40ms", "slow": "0.5", "seed": "2", "runs": "other",
	"figures": "other", "live-page": "off|on", "details": "true", "repeat": "2", "vary": "fail=6s,9s", "calm": "40s",
	"conditions": "pause", "together": "2", "within": "4s", "false-alarms": "1000|0.01", "bytes": "100",
	"effort": "0.2", "seeds": "3-4", "small-sizes": "2", "steps": "2", "keep-cluster": "on", "python-nodes": "theirs",
	"rerun-seed": "2", "stall": "20s", "outage": "4s|20s", "quorum": "4", "pause": "3s", "racks": "2",
}

// shownOnly are the flags that change only what a command prints, with a text that one of their values prints.
var shownOnly = map[string]string{"live-page": "to watch it", "details": "first suspicion"}

// unseen lists the flags whose effect the test cannot see, with the reason.
var unseen = map[string]string{
	"chaos hunt: runs":                     "only a plan that fails is stored",
	"chaos small: runs seed agree":         "they change the plans, but not the line that says that all have passed",
	"chaos small: detector":                "the same",
	"lab: death loss delay runs":           "the lab ends before its cluster runs; the options are those of scenario",
	"measure: plot":                        "it changes only the figure: see measure_test.go",
	"measure: title details":               "see harness/internal/experiments/sweep",
	"measure: flags-only":                  "it needs a variable to ignore: see rerun_test.go",
	"compare: flags-only":                  "the same",
	"compare: together":                    "it changes only how long the real runs take",
	"scenario: together":                   "the same",
	"scenario: keep-cluster":               "it waits for Ctrl-C: see harness/internal/commands",
	"compare: runs":                        "only real runs have logs: see harness/internal/experiments/compare",
	"check: json until protocol seed runs": "needs a real node: see harness/internal/grading/check",
	"grade: command until together time memory files processes protocol seed runs": "needs real nodes: see harness/internal/grading/grade",
	"course: port": "see course_test.go",
	"new: source":  "see harness/e2e/addprotocol",
}

// A line is a command line to which the test adds each flag of its command.
type line struct {
	command, args string
	size          func(testing.TB) // nil: in the quick set
}

const small = " --nodes=4 --seed=1"

var lines = []line{
	{"scenario", "single --backend=sim --protocol=brr" + small, nil},
	{"scenario", "single" + small, needs.Seconds},
	{"scenario", "single --backend=local --protocol=random" + small, needs.Seconds},
	{"scenario", "single --backend=sim --monitor=off --protocol=rr" + small, needs.Seconds},
	{"scenario", "single --backend=sim --protocol=library" + small, needs.Seconds},
	{"scenario", "single --node=redis" + small, needs.Seconds},
	{"scenario", "single --node=./mine_{port}" + small, needs.Seconds},
	{"scenario", "single --backend=ssh --hosts=lab1" + small, needs.Seconds},
	{"scenario", "single --backend=kubernetes" + small, needs.Minutes},
	{"scenario", "single --backend=swarm" + small, needs.Minutes},
	{"scenario", "single --node=memberlist" + small, needs.Minutes},
	{"scenario", "all --backend=sim" + small, needs.Minutes},
	{"demo", "--backend=sim --nodes=6 --seed=1", needs.Seconds},
	{"lab", small, needs.Seconds},
	{"measure", "single --repeat=1 --protocol=brr" + small, needs.Seconds},
	{"measure", "single --repeat=1 --backend=docker" + small, needs.Minutes},
	{"compare", "brr --conditions=loss,slow --repeat=1 --calm=20s" + small, needs.Minutes},
	{"compare", "swim --conditions=crash --repeat=1 --calm=20s" + small, needs.Seconds},
	{"compare", "redis --conditions=crash --repeat=1" + small, needs.Minutes},
	{"chaos hunt", "--seeds=1-40", needs.Minutes},
	{"chaos small", "--small-sizes=1 --steps=1", needs.Seconds},
	{"advise", "--effort=0.1" + small, longSimulation},
	{"advise", "random --effort=0.1" + small, longSimulation},
}

// flagsByCommand returns the flags of all commands that have some. The processes of a cluster parse their own.
func flagsByCommand() map[string][]string {
	all := map[string][]string{}
	for _, leaf := range kong.Must(newCommands(), kong.Vars{"version": ""}).Model.Leaves(true) {
		for _, flag := range leaf.Flags {
			all[leaf.Path()] = append(all[leaf.Path()], flag.Name)
		}
	}
	return all
}

func isUnseen(command, flag string) bool {
	for key := range unseen {
		if flags, ok := strings.CutPrefix(key, command+": "); ok && slices.Contains(strings.Fields(flags), flag) {
			return true
		}
	}
	return false
}

func longSimulation(tb testing.TB) {
	tb.Helper()
	needs.Minutes(tb)
	needs.NoRaceDetector(tb)
}

// TestEveryFlag adds each flag of each command to some command lines. The flag must change the clusters or the
// results, or get an error that names it as it was typed.
func TestEveryFlag(t *testing.T) {
	needs.Seconds(t)
	all := flagsByCommand()
	for command, flags := range all {
		played := slices.ContainsFunc(lines, func(l line) bool { return l.command == command })
		for _, flag := range flags {
			if !isUnseen(command, flag) && (!played || others[flag] == "") {
				t.Errorf("%s --%s is not tried: want a line of the command, and a value of the flag", command, flag)
			}
		}
	}
	for _, l := range lines {
		args := strings.Fields(l.command + " " + l.args)
		t.Run(strings.Join(args, " "), func(t *testing.T) {
			if l.size != nil {
				l.size(t)
			}
			base := try(t, args...)
			if again := try(t, args...); wrongUse(base.err) || effect(base, "") != effect(again, "") {
				t.Fatalf("%v; want a line that runs, and does the same twice:\n%s\n%s", base.err, effect(base, ""),
					effect(again, ""))
			}
			for _, flag := range all[l.command] {
				if !isUnseen(l.command, flag) {
					tryFlag(t, args, flag, base)
				}
			}
		})
	}
}

func tryFlag(t *testing.T, args []string, flag string, base result) {
	t.Helper()
	sets := func(arg string) bool { return strings.HasPrefix(arg, "--"+flag+"=") }
	args = slices.DeleteFunc(slices.Clone(args), sets)
	for value := range strings.SplitSeq(others[flag], "|") {
		r := try(t, append(args, "--"+flag+"="+value)...)
		if wrongUse(r.err) {
			if text := r.err.Error(); !strings.Contains(text, "--"+flag) || variables.MatchString(text) {
				t.Errorf("--%s=%s: the error does not use the flags' spelling: %v", flag, value, text)
			}
			return
		}
		if effect(r, flag) != effect(base, flag) {
			return
		}
	}
	t.Errorf("--%s=%s is taken, and has no effect", flag, others[flag])
}

// variables matches settings in the spelling of the environment.
var variables = regexp.MustCompile(`\b[A-Z_]{3,}=`)

func wrongUse(err error) bool { return errors.As(err, new(settings.WrongUse)) }

// realTime matches what commands print of the time that they take.
var realTime = regexp.MustCompile(`(?m), in \S+$|^.* to go\n`)

var notes = regexp.MustCompile(`(?m)^note: .*\n`)

// effect returns what a command has done. The output counts only if there is nothing else.
func effect(r result, flag string) string {
	switch r.out = notes.ReplaceAllString(r.out, ""); {
	case shownOnly[flag] != "":
		return fmt.Sprint(strings.Contains(r.out, shownOnly[flag]), strings.Count(r.out, "\n"))
	case len(r.clusters)+len(r.files) == 0:
		return realTime.ReplaceAllString(r.out, "")
	}
	return fmt.Sprint(r.clusters, r.files)
}

// TestVariablesWithoutFlags sets all variables for which a command has no flag. Each must get a note, and the notes
// must be true.
func TestVariablesWithoutFlags(t *testing.T) {
	all := flagsByCommand()
	for _, l := range lines {
		args := strings.Fields(l.command + " " + l.args)
		t.Run(strings.Join(args, " "), func(t *testing.T) {
			if l.size != nil {
				l.size(t)
			}
			base := try(t, args...)
			var set []string
			for flag, values := range others {
				readByScripts := l.command == "lab" && flag == "begin"
				if !slices.Contains(all[l.command], flag) && !slices.Contains(notAtOnce, flag) && !readByScripts {
					variable := strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
					value, _, _ := strings.Cut(values, "|")
					t.Setenv(variable, value)
					set = append(set, variable)
				}
			}
			r := try(t, args...)
			for _, variable := range set {
				if !regexp.MustCompile(`(?m)^note: ` + variable + `[=:]`).MatchString(r.out) {
					t.Errorf("%s has no note: %v", variable, r.err)
				}
			}
			if effect(r, "") != effect(base, "") {
				t.Errorf("one of %s has an effect: %v\n%s", set, r.err, r.out)
			}
		})
	}
}

// notAtOnce are the flags that TestVariablesWithoutFlags leaves out. They have no variable with the same values, or
// some commands refuse them or use them without a flag.
var notAtOnce = strings.Fields("vary details seeds nodes protocol node node-image detector phi-threshold")

package interop

import (
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// failsWith runs a mixture whose only Go process is replaced by a command, and checks why it fails.
func failsWith(t *testing.T, process, protocol string, command []string, reason string) {
	t.Helper()
	o, mix := DefaultOptions(), mixNamed(process)
	commands := needPython(t).Instead(o.Nodes, mix.Python)
	commands[process] = command
	o.Runs, o.Start = t.TempDir(), func(m Mix) harness.Backend { return altered{Backend{Mix: m}, commands} }
	spec, _ := catalog.ByName(protocol)
	report, err := Run(t.Context(), o, mix, spec)
	if err != nil || report.Verdict != harness.Fail || !strings.Contains(strings.Join(report.Reasons, "\n"), reason) {
		t.Errorf("%v, %s: %q, want a failure with %q", err, report.Verdict, report.Reasons, reason)
	}
}

// TestABrokenProviderFails edits the stand-in for the provider, and runs it in place of ours.
func TestABrokenProviderFails(t *testing.T) {
	needs.Minutes(t)
	needs.Unix(t, "signals")
	const number, list = "return NUMBERS.get(args.version.lower(), 1)", "return members"
	for name, c := range map[string]struct{ protocol, right, wrong, reason string }{
		"refuses a node": {"rr", "members.append(address)", "raise KeyError(address)", "KeyError"},
		"always random":  {"rr", number, "return 1", "node1 runs random"},
		"reversed list":  {"brr", list, list + "[::-1]", "node1 does not follow the list"},
		"one node twice": {"scrr", list, list + " + members[3:4]", "does not follow the list"},
	} {
		t.Run(name, func(t *testing.T) {
			command := needPython(t).Command(harness.Provider)
			file := command[len(command)-1]
			testfile.Write(t, file, []byte(strings.Replace(testfile.Text(t, file), c.right, c.wrong, 1)))
			failsWith(t, harness.Provider, c.protocol, command, c.reason)
		})
	}
}

// TestABrokenMonitorFails runs our monitor with a timeout that never ends.
func TestABrokenMonitorFails(t *testing.T) {
	needs.Minutes(t)
	needs.Unix(t, "signals")
	programs, err := local.Build(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	command := []string{"sh", "-c", `exec "$0" "$@" --fail 1h`, filepath.Join(programs, harness.Monitor)}
	failsWith(t, harness.Monitor, "random", command, "waiting for the monitor's result")
}

func TestDeviation(t *testing.T) {
	const rr, brr = "------ Starting Round Robin Rounds -------\n", "------ Starting Binary Round Robin Rounds -------\n"
	// calls returns the lines of rounds with these targets, of which the first is a handshake.
	calls := func(targets string) string {
		return "------> Initiate Handshake for: " +
			strings.Join(strings.Split(targets, ""), ":1\nI'm gossiping to-->  ") + ":1\n"
	}
	heard := func(sender string) string { return "++++> Gossip received from--> " + sender + ":1\n" }
	for _, c := range []struct{ protocol, a, b, c, want string }{
		{"random", heard("b") + heard("c"), "", heard("a"), ""},
		{"random", heard("b"), "", heard("a"), "c runs no protocol"},
		{"random", rr + calls("bc"), heard("a"), "", "a runs rr"},
		{"rr", rr + calls("cb"), rr + calls("a"), rr + calls("b"), ""},
		{"rr", brr + calls("bcb"), "", "", "a runs brr"},
		{"brr", brr + calls("baabcb"), brr + calls("cac"), brr + calls("aba"), ""},
		{"brr", brr + calls("bcb"), calls("cac"), "", "b runs scrr"},
		{"brr", brr + calls("bcb"), brr + calls("aca"), "", "b does not follow"},
		{"scrr", calls("bbc"), calls("ca"), calls("ab"), ""},
		{"scrr", calls("bc"), calls("ca"), calls("a"), "c does not follow"},
		{"scrr", heard("b"), heard("a"), "", "a runs random"},
	} {
		got := deviation(c.protocol, []nodeOutput{{"a", "a:1", c.a}, {"b", "b:1", c.b}, {"c", "c:1", c.c}})
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

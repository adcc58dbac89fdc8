package starters

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/grading/check"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
	"gossiprpc/nodes"
)

// TestMain lets several tests run at once, because they wait most of the time. More than a few would keep the
// machine so busy that the nodes miss their rounds. The tests run in the folder of the nodes.
func TestMain(m *testing.M) {
	if err := errors.Join(flag.Set("test.parallel", "4"), os.Chdir("../../../nodes")); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

// climb checks the program in a folder, up to a step.
func climb(t *testing.T, folder, protocolName string, until int) check.Report {
	t.Helper()
	command, err := usernode.Find(folder)
	if err != nil {
		t.Fatal(err)
	}
	spec, known := catalog.ByName(protocolName)
	if !known {
		t.Fatalf("no protocol %s", protocolName)
	}
	r, err := check.Run(t.Context(), check.Options{Command: command, Protocol: spec, Seed: 1, Until: until, Folder: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// passes checks that the program in a folder passes all steps up to one.
func passes(t *testing.T, folder, protocolName string, until int) {
	t.Helper()
	if s := climb(t, folder, protocolName, until).Failed(); s != nil {
		t.Errorf("step %d, %s: %+v", s.Number, s.Title, *s.Explanation)
	}
}

// need skips a test if this machine lacks a language. In CI the test fails.
func need(t *testing.T, language string) {
	t.Helper()
	try := map[string][]string{"python": {"python3", "-c", ""}, "ruby": {"ruby", "-rxmlrpc/server", "-rwebrick", "-e", ""}}[language]
	out, err := exec.CommandContext(t.Context(), try[0], try[1:]...).CombinedOutput()
	if err != nil {
		t.Skipf("%s cannot run: %v %s", language, err, out)
	}
	needs.Processes(t)
}

// TestBeginnings checks that what gossiprpc new writes passes the first two steps.
func TestBeginnings(t *testing.T) {
	for _, language := range nodes.Languages() {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			need(t, language)
			folder := filepath.Join(t.TempDir(), "node")
			if _, err := nodes.Begin(language, folder); err != nil {
				t.Fatal(err)
			}
			passes(t, folder, "random", 2)
		})
	}
}

// next has what a student writes in place of the comments marked NEXT, for steps 3, 4 and 5.
var next = map[string][][][2]string{
	"python/node.py": {
		{{"# NEXT (step 3)", `import random; tell(random.choice(others()),
			"receiveGossip", copy_of_digest(), options.name) #`}},
		{{"pass  # NEXT (step 4): take", `with lock: digest.update(
			{a: max(v, digest.get(a, v)) for a, v in their_digest.items()}) #`}},
		{
			{"\nlock = ", "\nheard = {}\nlock = "},
			{"(their_digest, sender):", "(their_digest, sender):\n    heard[sender] = time.time()"},
			{"# NEXT (step 5)", `tell(options.monitor, "updateSuspectMatrix", options.name,
				{a: int(time.time() - t > options.fail) for a, t in dict(heard).items()}, digest[options.name][1]) #`},
		},
	},
	"ruby/node.rb": {
		{{"# NEXT (step 3)", `tell(others.sample, "receiveGossip", copy_of_digest, NAME) #`}},
	},
}

// TestNextInOrder checks that each step passes without the work of later ones.
func TestNextInOrder(t *testing.T) {
	needs.Seconds(t)
	needs.Processes(t)
	for program, steps := range next {
		for i := range steps {
			t.Run(fmt.Sprint(program, " step ", 3+i), func(t *testing.T) {
				t.Parallel()
				need(t, filepath.Dir(program))
				passes(t, changed(t, "start/"+program, slices.Concat(steps[:i+1]...)), "random", 3+i)
			})
		}
	}
}

// changed returns a folder with a copy of a program, in which some texts are replaced.
func changed(t *testing.T, program string, changes [][2]string) string {
	t.Helper()
	text := testfile.Text(t, program)
	for _, c := range changes {
		if n := strings.Count(text, c[0]); n != 1 {
			t.Fatalf("%s has %q %d times, want it once", program, c[0], n)
		}
		text = strings.Replace(text, c[0], c[1], 1)
	}
	folder := t.TempDir()
	testfile.Write(t, filepath.Join(folder, filepath.Base(program)), text)
	return folder
}

// wholeLadder has the protocol with which go tool mage test:all climbs all steps.
var wholeLadder = map[string]string{"python": "scrr", "ruby": "brr"}

// TestFinishedNodes checks that the finished nodes pass all steps for one node. The last step runs whole clusters,
// which need the machine for themselves: go tool mage test:all climbs the whole ladder apart from the tests, with the
// protocols that are left out here.
func TestFinishedNodes(t *testing.T) {
	needs.Minutes(t)
	needs.Processes(t)
	for _, language := range nodes.Languages() {
		for _, p := range protocol.Names() {
			if wholeLadder[language] == p {
				continue
			}
			t.Run(language+" "+p, func(t *testing.T) {
				t.Parallel()
				need(t, language)
				passes(t, language, p, check.Steps()-1)
			})
		}
	}
}

// A mistake is a change that makes the finished Python node wrong, as students' nodes often are.
type mistake struct {
	name     string
	protocol string
	changes  [][2]string // what is replaced, and by what
	step     int         // at which the check must stop
	named    string      // by the explanation
}

var mistakes = []mistake{
	{
		"a wrong letter in a method's name", "random",
		[][2]string{{`"setheartbeatTime"`, `"setHeartbeatTime"`}},
		1, "case-sensitive",
	},
	{
		"heartbeats are texts", "random",
		[][2]string{{`[APP_VERSION, *member.version()]`, `[APP_VERSION, member.generation, str(member.heartbeat)]`}},
		1, "types",
	},
	{
		"its own entry is missing", "random",
		[][2]string{{`*member.version()] for address, member in self.members.items()}`, `*member.version()] for address, member ` +
			`in self.members.items() if member is not self.me}`}},
		2, "its own generation and heartbeat",
	},
	{
		"a SYN gets no answer", "random",
		[][2]string{{`in_background(tell, sender, "acceptAck", wanted, states, self.address)`, `return`}},
		2, "a call of acceptAck",
	},
	{
		"a ring's last target is the node itself", "brr",
		[][2]string{
			{`(size - 1).bit_length())`, `((size - 1).bit_length() + 2))`},
			{`return [others[first]] + sorted(`, `return [ring[(place + first + 1) % len(ring)]] if True else sorted(`},
		},
		3, "gossip to itself",
	},
	{
		"all rounds have the same target", "rr",
		[][2]string{{`return 1 + round_number % (size - 1)`, `return 1`}},
		3, "Round r goes r places further",
	},
	{
		"its heartbeat never rises", "random", [][2]string{{`self.me.heartbeat += 1`, `pass`}}, 3, "adds 1 to its own heartbeat",
	},
	{
		"older news replace newer ones", "rr",
		[][2]string{{`if (generation, heartbeat) <= member.version()`, `if (generation, heartbeat) >= member.version()`}},
		4, "the higher heartbeat",
	},
	{
		"heartbeats are compared before generations", "rr",
		[][2]string{{`if (generation, heartbeat) <= member.version()`, `if (heartbeat, generation) <= (member.heartbeat, member.generation)`}},
		4, "The higher generation wins",
	},
	{
		"nobody is ever suspected", "rr", [][2]string{{`self.suspect_silent_members()`, `pass`}}, 5, "T_fail",
	},
	{
		"its timeout is too long", "random", [][2]string{{`>= self.options.fail`, `>= 3 * self.options.fail`}}, 5, "is first suspected",
	},
	{
		"relayed news count under random", "random",
		[][2]string{{`self.protocol != RANDOM and not only_own_messages`, `True`}},
		5, "that others relay do not count",
	},
	{
		"a suspicion never ends", "rr",
		[][2]string{{`member.suspected = False`, `member.suspected = bool(member.suspected)`}},
		5, "has gossiped again",
	},
	{
		"bytes that are no XML end the node", "rr", [][2]string{{"    daemon_threads = True\n", `    daemon_threads = True

    def _marshaled_dispatch(self, data, *rest):
        try:
            xmlrpc.client.loads(data)
        except Exception:
            __import__("os")._exit(1)
        return super()._marshaled_dispatch(data, *rest)
`}}, 6, "ended by itself",
	},
	{
		"a slow peer holds up the rounds", "rr",
		[][2]string{{`in_background(node.gossip, round_number)`, `node.gossip(round_number)`}, {`socket.setdefaulttimeout(`, `print(`}},
		6, "timeout",
	},
	{
		"a slow peer holds up the rounds, but no other call", "rr",
		[][2]string{
			{`in_background(node.gossip, round_number)`, `node.gossip(round_number)`},
			{`socket.setdefaulttimeout(`, `print(`},
			{`in_background(node.beat)`, `in_background(node.beat); in_background(tell, node.options.seed, "acceptAck2", {}, node.address)`},
		},
		6, "timeout",
	},
	{
		"heartbeats end when the monitor is away", "rr",
		[][2]string{
			{`in_background(node.beat)`, `node.beat()`},
			{"        return True\n    except Exception as error:", "        return True\n    except ValueError as error:"},
		},
		6, "monitor",
	},
}

// TestMistakes checks that the ladder stops at the right step for each mistake, and names it.
func TestMistakes(t *testing.T) {
	needs.Seconds(t)
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			need(t, "python")
			if m.step > 2 {
				needs.Minutes(t)
			}
			s := climb(t, changed(t, "python/node.py", m.changes), m.protocol, m.step).Failed()
			if s == nil || s.Number != m.step || !strings.Contains(s.Explanation.Expected+s.Explanation.Came+s.Explanation.Hint, m.named) {
				t.Errorf("%+v, want step %d and %q", s, m.step, m.named)
				if s != nil {
					t.Logf("%+v", *s.Explanation)
				}
			}
		})
	}
}

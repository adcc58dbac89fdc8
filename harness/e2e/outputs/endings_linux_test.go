package outputs

import (
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
)

// endings has the orderly ways to end a process, and the exit code of each if nothing is lost.
var endings = map[string]struct {
	end  func(*process)
	code int
}{
	"SIGTERM": {func(p *process) { p.signal(syscall.SIGTERM) }, 0},
	"SIGINT":  {func(p *process) { p.signal(syscall.SIGINT) }, 130},
	"SIGHUP":  {func(p *process) { p.signal(syscall.SIGHUP) }, 129},
	"stop":    {func(p *process) { p.types("stop") }, 0},
}

// forEachEnding runs a test for each of the endings.
func forEachEnding(t *testing.T, test func(t *testing.T, end func(*process), code int)) {
	t.Helper()
	tests := map[string]func(*testing.T){}
	for name, e := range endings {
		tests[name] = func(t *testing.T) { test(t, e.end, e.code) }
	}
	atOnce(t, tests)
}

// forEachDetector runs a test with the flags of each kind of node that gives verdicts.
func forEachDetector(t *testing.T, test func(t *testing.T, flags []string)) {
	t.Helper()
	tests := map[string]func(*testing.T){}
	for _, protocol := range []string{"swim", "library", "brr --agree", "classic"} {
		tests[protocol] = func(t *testing.T) { test(t, strings.Fields("--protocol "+protocol)) }
	}
	atOnce(t, tests)
}

func TestEachEndingCompletesTheRecord(t *testing.T) {
	forEachEnding(t, func(t *testing.T, end func(*process), code int) {
		p := prepare(t, monitor, "--record", "flight.rec").start()
		end(p)
		p.exits(code)
		p.hasRecord("flight.rec", p.address, true)
	})
}

func TestNohupKeepsAProcessRunning(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		p := prepare(t, program)
		p.shell = "trap '' HUP"
		p.start().signal(syscall.SIGHUP)
		p.terminate()
	}, node, monitor, provider)
}

func TestAResultWithoutAFileGoesToTheLog(t *testing.T) {
	forEachEnding(t, func(t *testing.T, end func(*process), _ int) {
		p := prepare(t, monitor, "--results", "data/results.txt", "--log-level", "error")
		p.startWith("data/results.txt", closed)
		p.seesDeath()
		end(p)
		p.exits(1)
		p.says(&p.log, "Consensus Achieved")
	})
}

func TestAResultThatIsWrittenAtLastIsNoFailure(t *testing.T) {
	forEach(t, func(t *testing.T, program string) {
		p := prepare(t, program, "--results", "data/results.txt")
		p.startWith("data/results.txt", closed)
		p.seesDeath()
		p.says(&p.out, "not written yet")
		check(t, os.Rename(p.file("data.gone"), p.file("data")))
		p.terminate()
		if got := p.read("data/results.txt"); strings.Count(got, "Consensus Achieved") != 1 {
			t.Errorf("results.txt has %q, want the result once", got)
		}
	}, monitor)
}

// The hook waits until the node has closed its ports.
func TestEachEndingFinishesTheHooks(t *testing.T) {
	forEachEnding(t, func(t *testing.T, end func(*process), code int) {
		p := prepare(t, node, "--on-verdict", `until [ -e go ]; do sleep 0.05; done; echo $VERDICT >>told`)
		p.start().seesDeath()
		end(p)
		p.await("the node stops", func() bool { return !p.healthy() })
		p.write("go", "")
		p.exits(code)
		if got := p.read("told"); !strings.HasSuffix(got, "failed\n") {
			t.Errorf("the hook was told %q, want failed", got)
		}
	})
}

func TestEachEndingNamesTheUnfinishedHooks(t *testing.T) {
	forEachEnding(t, func(t *testing.T, end func(*process), _ int) {
		p := prepare(t, node, "--on-verdict", "sleep 600", "--log-level", "error")
		p.start().seesDeath()
		began := time.Now()
		end(p)
		p.exits(1)
		if took := time.Since(began); took > 7*time.Second {
			t.Errorf("the node has ended after %v, want at most 7s", took)
		}
		p.says(&p.log, "has failed")
	})
}

// The node with the hook restarts between the death and the return of a peer.
func TestAHookLearnsOfAReturnAfterItsOwnRestart(t *testing.T) {
	forEachDetector(t, func(t *testing.T, flags []string) {
		seed := prepare(t, node, flags...).start()
		flags = append(flags, "--seeds", seed.address)
		p := prepare(t, node, append(flags, "--on-verdict", `echo $VERDICT_NODE $VERDICT >>told`)...).start()
		peer := prepare(t, node, flags...).start()
		lastWord := func() (word string) {
			for line := range strings.Lines(p.read("told")) {
				if verdict, ok := strings.CutPrefix(line, peer.address+" "); ok {
					word = strings.TrimSpace(verdict)
				}
			}
			return word
		}
		p.await("the peer joins", p.regards(peer, "alive"))
		seed.await("the peer joins", seed.regards(peer, "alive"))
		peer.kill()
		p.await("the hook is told of the death", func() bool { return lastWord() == "failed" })
		p.kill()
		p.start()
		peer.start()
		p.await("the hook is told of the return", func() bool { return lastWord() == "joined" || lastWord() == "returned" })
	})
}

func TestALeavingNodeWarnsIfNobodyWasTold(t *testing.T) {
	const warning = "no peer was told"
	forEachDetector(t, func(t *testing.T, flags []string) {
		if flags[1] == "classic" { // it has no message for leaving
			return
		}
		for name, disturb := range map[string]func(peer *process){
			"answers": func(*process) {},
			"hangs":   func(peer *process) { peer.signal(syscall.SIGSTOP) },
			"is dead": (*process).kill,
		} {
			peer := prepare(t, node, flags...).start()
			p := prepare(t, node, append(flags, "--seeds", peer.address)...).start()
			p.await("the nodes meet", p.regards(peer, "alive"))
			disturb(peer)
			p.terminate()
			if warned := strings.Contains(p.log.String(), warning); warned != (name != "answers") {
				t.Errorf("the peer %s, and the log has:\n%s", name, &p.log)
			}
		}
		only := prepare(t, node, flags...).start()
		if only.terminate(); strings.Contains(only.log.String(), warning) {
			t.Errorf("a node without peers warns:\n%s", &only.log)
		}
	})
}

// Package truth measures, in virtual time, how often the monitor declares live nodes
// failed when it does not hear from them. Each function simulates a cluster, applies a
// fault, and compares the monitor's conclusions with the processes that really run.
package truth

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/history"
	"gossiprpc/harness/sim"
	"gossiprpc/internal/gossip"
	"gossiprpc/monitor/testcase"
)

// Outcome is the result of one run.
type Outcome struct {
	Wrong   int             // false failure verdicts, about nodes that run
	Endings int             // victims in the results of test cases although they run
	Share   float64         // share of node-time with a wrong verdict
	Found   []history.Death // the deaths, and when they were found
	Ended   time.Duration   // duration of the test case; history.None if it did not end
}

// Fault is a fault of the monitor.
type Fault string

// The faults of the monitor.
const (
	CutOff  Fault = "cut off" // no message to or from the monitor arrives
	Stopped Fault = "paused"  // its process stands still
)

// Deafen applies a fault to the monitor for 5 s to 5 min, at a moment drawn from the
// seed. A test case waits for a victim meanwhile, but no node dies.
func Deafen(c sim.Config, f Fault) (Outcome, error) {
	draw := rand.New(rand.NewPCG(c.Seed, 10))
	length := 5*time.Second + draw.N(295*time.Second)
	if draw.IntN(2) == 0 { // half of the faults are short, near T_fail, where errors are most likely
		length = 5*time.Second + draw.N(15*time.Second)
	}
	warm := 20*time.Second + draw.N(20*time.Second)
	return measure(c, warm, length+2*time.Minute, 1, func(w *sim.World) {
		end := w.Elapsed() + length
		switch f {
		case CutOff:
			w.Partition([]string{harness.Monitor})
			w.At(end, func() { w.Partition() })
		case Stopped:
			w.Pause(harness.Monitor)
			w.At(end, func() { w.Resume(harness.Monitor) })
		}
	})
}

// Lose drops a share of all messages, including those to and from the monitor.
func Lose(c sim.Config, share float64, length time.Duration) (Outcome, error) {
	return measure(c, 20*time.Second, length, 1, func(w *sim.World) { lose(w, share) })
}

func lose(w *sim.World, share float64) {
	w.Loss(share)
	servers := w.Servers()
	servers.Loss = share
	w.SetServers(servers)
}

// Unheard cuts one node's link to the monitor and, after the duration ahead, kills another node.
func Unheard(c sim.Config, ahead time.Duration) (Outcome, error) {
	return measure(c, 20*time.Second, 2*time.Minute, 1, func(w *sim.World) {
		w.Cut("node1", harness.Monitor)
		w.Run(ahead)
		w.Kill("node2")
	})
}

// Die kills some nodes at once while a test case waits for them. The given share of
// all messages is lost.
func Die(c sim.Config, deaths int, share float64, length time.Duration) (Outcome, error) {
	draw := rand.New(rand.NewPCG(c.Seed, 11))
	warm := 20*time.Second + draw.N(20*time.Second)
	return measure(c, warm, length, testcase.Case(min(deaths, 2)), func(w *sim.World) {
		lose(w, share)
		names := w.Nodes()
		draw.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		w.Kill(names[:deaths]...)
	})
}

// measure lets a cluster join and warm up, begins a test case, calls do and measures for
// the duration length.
func measure(c sim.Config, warm, length time.Duration, kind testcase.Case, do func(*sim.World)) (Outcome, error) {
	out := Outcome{Ended: history.None}
	w, err := sim.New(c)
	if err != nil {
		return out, err
	}
	if !w.AwaitJoined(3 * time.Minute) {
		return out, fmt.Errorf("%s, %d nodes, seed %d: not joined", c.Protocol.Name, c.Nodes, c.Seed)
	}
	w.Run(warm)
	recorded := w.Record()
	began := w.Elapsed()
	w.Observe(sim.Hooks{
		Result: func(r testcase.Result) {
			out.Ended = w.Elapsed() - began
			for _, v := range r.Victims {
				if runs(w, v) {
					out.Endings++
				}
			}
		},
	})
	if !w.Type(strconv.Itoa(int(kind))) {
		return out, errors.New("the monitor does not run")
	}
	do(w)
	w.Run(length)
	r := recorded()
	out.Wrong, out.Share, out.Found = len(r.Mistakes), r.Calm.Verdicts.Share(), r.Deaths
	return out, nil
}

func runs(w *sim.World, a gossip.Address) bool {
	for _, n := range w.Nodes() {
		if w.Address(n) == a {
			return w.Running(n) && !w.Paused(n)
		}
	}
	return false
}

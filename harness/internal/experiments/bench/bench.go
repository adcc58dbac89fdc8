// Package bench compares this project with its peers, side by side in one run. It compares the
// XML-RPC code with Python's xmlrpc and with kolo, the nodes with Python's, and the monitor with an
// estimate of the original's. The results are ratios, mostly of processor time, so that other load
// on the machine changes them little.
package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gossiprpc/harness"
)

// callers is how many goroutines call a server at the same time.
const callers = 4

// measurement says how much to measure, and reports the progress.
type measurement struct {
	rounds int
	slice  time.Duration                // processor time of one side's turn; /proc has hundredths of a second
	calm   time.Duration                // length of a round in which two clusters are at rest
	speed  float64                      // the clusters' intervals are divided by it
	tell   func(what string, round int) // round is 0 if there are no rounds
}

// speedRatio is a ratio: what the peer takes, divided by what this project takes.
type speedRatio struct {
	what, peer string
	wanted     float64   // smallest ratio that passes; 0: any ratio does
	ratios     []float64 // one for each round
	detail     string
}

// add adds a round. format prints both values.
func (f *speedRatio) add(format string, ours, theirs float64) {
	f.ratios, f.detail = append(f.ratios, theirs/ours), fmt.Sprintf(format, ours, theirs)
}

func (f speedRatio) median() float64 {
	sorted := slices.Sorted(slices.Values(f.ratios))
	return sorted[len(sorted)/2]
}

func (f speedRatio) spread() string {
	return fmt.Sprintf("%.3g to %.3g", slices.Min(f.ratios), slices.Max(f.ratios))
}

// verdict compares the median with the wanted ratio. It is unknown if the wanted ratio lies among the middle half of
// the rounds, because another run could then have the other result.
func (f speedRatio) verdict() harness.Verdict {
	sorted := slices.Sorted(slices.Values(f.ratios))
	switch quarter := len(sorted) / 4; {
	case sorted[quarter] >= f.wanted:
		return harness.Pass
	case sorted[len(sorted)-1-quarter] < f.wanted:
		return harness.Fail
	}
	return harness.Unknown
}

// enough returns how many repetitions of w make a turn.
func (m measurement) enough(w benchmarkFunc) (int, error) {
	for times := 1; ; {
		took, err := w(times)
		if err != nil {
			return 0, err
		}
		if took >= m.slice/4 {
			return max(1, int(float64(times)*float64(m.slice)/float64(took))), nil
		}
		times *= 4
	}
}

// comparedProgram is one of the programs that are compared.
type comparedProgram struct {
	name   string
	work   benchmarkFunc
	wanted float64 // of a peer: how many times as fast ours should be
	times  int
}

// cost runs one turn, and returns the processor time of one repetition in seconds.
func (s comparedProgram) cost() (float64, error) {
	took, err := s.work(s.times)
	return took.Seconds() / float64(s.times), err
}

// compare lets ours and its peers take turns, and returns a figure for each peer.
func (m measurement) compare(
	ctx context.Context, what string, ours comparedProgram, peers ...comparedProgram,
) ([]speedRatio, error) {
	sides := []*comparedProgram{&ours}
	figures := make([]speedRatio, len(peers))
	for i := range peers {
		sides = append(sides, &peers[i])
		figures[i] = speedRatio{what: what, peer: peers[i].name, wanted: peers[i].wanted}
	}
	for _, s := range sides {
		var err error
		if s.times, err = m.enough(s.work); err != nil {
			return nil, fmt.Errorf("%s by %s: %w", what, s.name, err)
		}
	}
	for round := range m.rounds {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		m.tell(what, round+1)
		own, err := ours.cost()
		if err != nil {
			return nil, err
		}
		for i := range peers {
			theirs, err := peers[i].cost()
			if err != nil {
				return nil, err
			}
			figures[i].add("%.3g us, %.3g us", own*1e6, theirs*1e6)
		}
	}
	return figures, nil
}

// codecs compares reading and writing of a call.
func (m measurement) codecs(ctx context.Context) (figures []speedRatio, err error) {
	python, err := startPython(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, python.end()) }()
	s := newSampleCall()
	for _, direction := range []struct {
		what         string
		ours, theirs func() error
		python       string
	}{
		{"read receiveGossip(32)", s.decoding(), s.koloDecoding, "decode"},
		{"write receiveGossip(32)", s.encoding(), s.koloEncoding, "encode"},
	} {
		more, err := m.compare(ctx, direction.what, comparedProgram{name: "ours", work: here(direction.ours)},
			comparedProgram{name: "Python's xmlrpc", work: python.work(direction.python, s.document), wanted: 25},
			comparedProgram{name: "kolo", work: here(direction.theirs)})
		if err != nil {
			return nil, err
		}
		figures = append(figures, more...)
	}
	return figures, nil
}

// served compares servers by the processor time that a call costs them.
func (m measurement) served(ctx context.Context, folder string) (figures []speedRatio, err error) {
	program := filepath.Join(folder, "server")
	document := newSampleCall().document
	write := func(dst []byte) []byte { return append(dst, document...) }
	var works []benchmarkFunc
	for _, command := range [][]string{
		{program}, {"python3", "-u", "-c", script, "serve"},
	} {
		server, port, errStart := startServer(ctx, command[0], command[1:]...)
		if errStart != nil {
			return nil, errStart
		}
		defer func() { err = errors.Join(err, server.end()) }()
		target := "127.0.0.1:" + port
		call := func() error { return server.client.Tell(ctx, target, "receiveGossip", write) }
		works = append(works, server.answering(ctx, call))
	}
	return m.compare(ctx, "serve receiveGossip(32)", comparedProgram{name: "ours", work: works[0]},
		comparedProgram{name: "Python's server", work: works[1], wanted: 10})
}

// calls makes the given number of calls, several at a time.
func calls(ctx context.Context, times int, once func() error) error {
	var left atomic.Int64
	left.Store(int64(times))
	failures := make([]error, callers)
	var all sync.WaitGroup
	for i := range callers {
		all.Go(func() {
			for left.Add(-1) >= 0 && failures[i] == nil && ctx.Err() == nil {
				failures[i] = once()
			}
		})
	}
	all.Wait()
	return errors.Join(append(failures, ctx.Err())...)
}

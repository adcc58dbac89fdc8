package scale

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/terminal"
)

// librarySizes are the numbers of members that Library compares.
var librarySizes = []int{8, 32, 128}

// mostWait returns how long the members of a cluster may take to join, to settle and to find the death.
func mostWait(nodes int) time.Duration { return time.Duration(50+nodes) * time.Second }

// raceLibrary measures members of this project's library, and of hashicorp/memberlist, each with its
// defaults for one network. The members of a cluster share a process. It prints both results for each
// size. The error wraps ErrFailed if the library gives a wrong verdict, tells of a death later than memberlist,
// or costs too much.
func raceLibrary(ctx context.Context, out io.Writer, v settings.Values) error {
	screen := terminal.On(out)
	defer screen.Clear()
	programs, err := local.Build(ctx)
	if err != nil {
		return err
	}
	for _, folder := range []string{"ourmembers", "memberlist"} {
		if err := build(ctx, programs, folder); err != nil {
			return err
		}
	}
	var all []resultsAtSize
	sizes := librarySizes
	if len(v.Sizes) > 0 {
		sizes = v.Sizes
	}
	for _, nodes := range slices.Repeat(sizes, v.Repeat) {
		one := func(name, program string) result {
			screen.NowAndThen(fmt.Sprintf("%d of %d: %d members of %s", len(all)+1, len(sizes)*v.Repeat, nodes, name))
			limited, cancel := context.WithTimeout(ctx, v.Calm+mostWait(nodes))
			defer cancel()
			p, err := runPeer(limited, programs, program, nodes, v.Calm)
			return result{name, p, err}
		}
		all = append(all, resultsAtSize{nodes, one("library", "ourmembers"), one("memberlist", "memberlist")})
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	screen.Clear()
	return beside(screen, v.Calm, all)
}

// result has the figures of one program, or why there are none.
type result struct {
	name string
	libraryResults
	err error
}

// resultsAtSize has the results for one size.
type resultsAtSize struct {
	nodes        int
	ours, theirs result
}

// The library may use this many times the bytes and the processor time of memberlist.
const (
	mostBytes = 5
	mostCores = 1.5
)

// check returns an error if a result is missing, or if the library misses one of its aims.
func (p resultsAtSize) check() error {
	switch err := errors.Join(p.ours.err, p.theirs.err); {
	case err != nil:
		return fmt.Errorf("%d members: %w", p.nodes, err)
	case p.ours.Wrong > 0:
		return fmt.Errorf("%w: %d members gave %d verdicts about running ones", ErrFailed, p.nodes, p.ours.Wrong)
	case p.ours.Found > p.theirs.Found:
		return fmt.Errorf("%w: of %d members, memberlist's are told first", ErrFailed, p.nodes)
	case p.ours.Bytes > mostBytes*p.theirs.Bytes || p.ours.Cores > mostCores*p.theirs.Cores:
		return fmt.Errorf("%w: %d members use %.1f times memberlist's bytes and %.1f times its processor time, "+
			"want at most %v and %v", ErrFailed, p.nodes, p.ours.Bytes/p.theirs.Bytes, p.ours.Cores/p.theirs.Cores,
			mostBytes, mostCores)
	}
	return nil
}

// span returns the range of a figure over the runs that have a result.
func span(runs []result, format string, figure func(result) float64) string {
	var values []float64
	for _, r := range runs {
		if r.err == nil {
			values = append(values, figure(r))
		}
	}
	if len(values) == 0 {
		return "unknown"
	}
	ends := []string{fmt.Sprintf(format, slices.Min(values)), fmt.Sprintf(format, slices.Max(values))}
	return strings.Join(slices.Compact(ends), " to ")
}

// beside prints the results, and returns the errors of all pairs.
func beside(screen *terminal.Screen, calm time.Duration, all []resultsAtSize) error {
	t := terminal.Table{Columns: []terminal.Column{
		{Title: "members", Right: true},
		{Title: ""},
		{Title: "joined, s", Right: true},
		{Title: "death told, s", Right: true},
		{Title: "core, %", Right: true},
		{Title: "payload, B/s", Right: true},
	}}
	var failed error
	ours, theirs := map[int][]result{}, map[int][]result{}
	for _, p := range all {
		ours[p.nodes], theirs[p.nodes] = append(ours[p.nodes], p.ours), append(theirs[p.nodes], p.theirs)
		failed = errors.Join(failed, p.check())
	}
	for _, nodes := range slices.Sorted(maps.Keys(ours)) {
		for _, runs := range [][]result{ours[nodes], theirs[nodes]} {
			t.Row(nodes, runs[0].name,
				span(runs, "%.1f", func(r result) float64 { return r.Joined }),
				span(runs, "%.1f", func(r result) float64 { return r.Found }),
				span(runs, "%.3f", func(r result) float64 { return 100 * r.Cores / float64(nodes) }),
				span(runs, "%.0f", func(r result) float64 { return r.Bytes }))
		}
	}
	screen.Table(t)
	fmt.Fprint(screen, screen.Fill(fmt.Sprintf("Runs of each: %d. Core and bytes: of one member, in %v before the death. "+
		"The library's bytes have the headers of HTTP, memberlist's have none.\n", len(all)/len(ours), calm), 0))
	return failed
}

package hunt

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/protocol"
)

// An episode is something that an operator does to a healthy cluster without a monitor. Episodes follow all other
// lines of a plan, one after the other, and each ends with all of the cluster's nodes running again. Who, Span, Number
// and How are fields of [Fault].
const (
	Bounce    Kind = "bounce"     // the node Who restarts, ends as How says after Span, and restarts again at once
	Exodus    Kind = "exodus"     // the nodes Who leave at the same moment
	Churn     Kind = "churn"      // Number nodes join one after the other, and each leaves after at most Span
	WrongDate Kind = "wrong-date" // the node Who dies, restarts with its clock moved by Span, and later with it right
	Absence   Kind = "absence"    // Who[0] is away as How says while the rest of Who die; Number others restart
	SmallSide Kind = "small-side" // the nodes Who are cut off, and the first of them restarts after Span

	// These are only for nodes that vote.
	MostDie   Kind = "most-die"   // the nodes Who, which are more than half, die at once
	Dwindle   Kind = "dwindle"    // the nodes Who die, each after the verdict on the last; the first then restarts
	LongSplit Kind = "long-split" // the nodes Who are cut off for longer than they wait; Number restart, Span apart
	CrashLoop Kind = "crash-loop" // the nodes Who die; Number of them restart again and again, and live for Span
)

func episodeKinds() []Kind {
	return []Kind{Bounce, Exodus, Churn, WrongDate, Absence, SmallSide, MostDie, Dwindle, LongSplit, CrashLoop}
}

// drawEpisodes gives half of the seeds some episodes. It has its own random source.
func (d *Draft) drawEpisodes(spec protocol.Spec) {
	r := rand.New(rand.NewPCG(d.Seed, 0xe915))
	votes, kinds := d.parameters().Votes(d.Agree), []Kind{Bounce, WrongDate, Absence}
	leaves := votes || catalog.Leaves(spec)
	if leaves {
		kinds = append(kinds, Exodus, Churn)
	}
	if votes {
		kinds = append(kinds, SmallSide)
	}
	for range r.IntN(2) * (1 + r.IntN(2)) {
		f := d.drawEpisode(r, kinds[r.IntN(len(kinds))])
		if f.Kind == Bounce && !leaves {
			f.How = "kill"
		}
		if len(f.Who) > 0 {
			d.Episodes = append(d.Episodes, f)
		}
	}
}

// drawMajority gives a fifth of the seeds a quorum, which is mostly a majority. Without a monitor, a quarter get an
// episode in which nodes lose their majority, and a tenth get a crash loop. It has its own random source.
func (d *Draft) drawMajority() {
	r := rand.New(rand.NewPCG(d.Seed, 0x3a10))
	if r.IntN(5) == 0 {
		d.Quorum = []int{d.Nodes/2 + 1, d.Nodes/2 + 1, 1 + r.IntN(d.Nodes)}[r.IntN(3)]
	}
	if r.IntN(4) == 0 && !d.Monitored() && d.Nodes > 2 {
		d.Episodes = append(d.Episodes, d.drawEpisode(r, []Kind{MostDie, Dwindle, LongSplit}[r.IntN(3)]))
	}
	if r.IntN(10) == 0 && !d.Monitored() && d.Nodes > 2 {
		d.Episodes = append(d.Episodes, d.drawEpisode(r, CrashLoop))
	}
}

// drawEpisode returns an episode, whose Who is empty if the cluster is too small for it.
func (d *Draft) drawEpisode(r *rand.Rand, k Kind) Fault {
	span := func(most time.Duration) time.Duration {
		return time.Duration(1+r.Int64N(most.Milliseconds())) * time.Millisecond
	}
	f := Fault{Kind: k, At: span(4 * d.Timing.Gossip), Who: d.some(r, 1)}
	switch k {
	case Bounce:
		f.Span, f.How = span(600*time.Millisecond), []string{"leave", "leave", "kill"}[r.IntN(3)]
	case Exodus:
		f.Who = d.some(r, []int{1, 1 + r.IntN(d.Nodes-1), max(1, d.Nodes-2-r.IntN(3))}[r.IntN(3)])
	case Churn:
		f.Number, f.Span = 1+r.IntN(12), []time.Duration{20 * time.Millisecond, d.Timing.Fail}[r.IntN(2)]
		if r.IntN(20) == 0 {
			f.Number, f.Span = 100+r.IntN(200), d.Timing.Gossip
		}
	case WrongDate:
		f.Span = []time.Duration{span(time.Hour), 25 * time.Hour, span(365 * 24 * time.Hour)}[r.IntN(3)]
		f.Span *= time.Duration(1 - 2*r.IntN(2))
	case Absence:
		f.Who, f.How = d.some(r, max(0, d.Nodes-2-r.IntN(2))), []string{"pause", "partition"}[r.IntN(2)]
		f.Number = r.IntN(2) * (d.Nodes - len(f.Who))
	case SmallSide:
		f.Who = d.some(r, (d.Nodes-1)/2)
		f.Span = span([]time.Duration{d.Timing.Gossip, 5 * d.Timing.Fail}[r.IntN(2)])
	case MostDie, Dwindle:
		f.Who = d.some(r, d.Nodes-1-r.IntN((d.Nodes-1)/2))
	case CrashLoop:
		f.Who = d.some(r, d.Nodes-1-r.IntN((d.Nodes-1)/2))
		f.Number, f.Span = 1+r.IntN(len(f.Who)-1), span(d.Timing.Fail-time.Millisecond)
	case LongSplit:
		f.Who = d.some(r, d.Nodes/2-r.IntN(2)*r.IntN(d.Nodes/2))
		f.Number, f.Span = r.IntN(2)*len(f.Who), span(20*d.Timing.Fail/time.Duration(len(f.Who)))
	}
	return f
}

// episodeWriter writes the lines of episodes.
type episodeWriter struct {
	*lineWriter
	d Draft
	// lasting lists the nodes that run between two episodes.
	lasting []string
}

// episodes repairs the cluster, and writes the draft's episodes.
func (w *lineWriter) episodes(d Draft) {
	if len(d.Episodes) == 0 {
		return
	}
	e := episodeWriter{w, d, slices.Clone(w.nodes)}
	e.say("heal")
	e.restore()
	for _, f := range d.Episodes {
		e.sleep(2*d.Timing.Fail + f.At)
		e.episode(f)
		e.crashOne(f.Who[0])
		e.restore()
	}
}

func (w episodeWriter) episode(f Fault) {
	first := f.Who[0]
	switch f.Kind {
	case Bounce:
		w.say("restart %s", first)
		w.sleep(f.Span)
		w.say("%s %s", f.How, first)
		w.sleep(50 * time.Millisecond)
		w.say("restart %s", first)
	case Exodus:
		w.depart(f.Who...)
	case Churn:
		w.churn(f)
	case WrongDate:
		for _, by := range []time.Duration{f.Span, -f.Span} {
			w.crashOne(first)
			w.say("clock %s %v", first, by)
			w.restore()
		}
	case Absence:
		w.absence(f)
	case SmallSide:
		w.say("partition %s", strings.Join(f.Who, ","))
		w.sleep(f.Span)
		w.say("restart %s", first)
		w.sleep(20 * w.d.Timing.Fail)
		w.say("heal")
	case MostDie:
		w.end(w.d.Silent, f.Who...)
	case Dwindle:
		for _, name := range f.Who {
			w.end(w.d.Silent, name)
			w.say("converge nodes %v", w.d.settleLimit())
		}
		w.say("restart %s", first)
		delete(w.down, first)
		w.sleep(4 * w.d.Timing.Fail)
	case LongSplit:
		w.say("partition %s", strings.Join(f.Who, ","))
		for _, name := range f.Who[:f.Number] {
			w.sleep(f.Span)
			w.say("restart %s", name)
		}
		w.sleep(45 * w.d.Timing.Fail)
		w.say("heal")
	case CrashLoop:
		w.crashLoop(f)
	}
	w.converge()
}

// crashLoop lasts for longer than the survivors may wait with their verdicts. At sets the time between two lives.
func (w episodeWriter) crashLoop(f Fault) {
	w.end(w.d.Silent, f.Who...)
	pause, looping := w.d.Timing.Fail+8*f.At, f.Who[:f.Number]
	for left := 62*w.d.Timing.Fail + 2*w.d.parameters().AgreementBound(len(w.nodes)); left > 0; left -= pause + f.Span {
		w.sleep(pause)
		w.say("restart %s", strings.Join(looping, " "))
		w.sleep(f.Span)
		w.end(w.d.Silent, looping...)
	}
}

func (w episodeWriter) churn(f Fault) {
	r := rand.New(rand.NewPCG(w.d.Seed, 0xc4e2))
	for range f.Number {
		w.say("add")
		name := w.addNode()
		w.sleep(time.Duration(r.Int64N(f.Span.Milliseconds()+1)) * time.Millisecond)
		w.depart(name)
	}
	w.converge()
	w.sleep(32 * w.d.Timing.Fail) // traffic and state must be back at their level before the end
}

// absence lets nodes die in groups that leave a majority each time. The survivors then restart one by one.
func (w episodeWriter) absence(f Fault) {
	away, wait := f.Who[0], w.d.parameters().AgreementBound(len(w.lasting))
	w.say("%s %s", f.How, away)
	w.sleep(wait)
	for doomed := f.Who[1:]; len(doomed) > 0; {
		count := min(len(doomed), max(1, (len(w.running())-2)/2))
		w.end(w.d.Silent, doomed[:count]...)
		w.sleep(wait)
		doomed = doomed[count:]
	}
	survivors := slices.DeleteFunc(w.running(), func(name string) bool { return name == away })
	for _, name := range survivors[:min(f.Number, len(survivors))] {
		w.say("restart %s", name)
		w.sleep(10 * w.d.Timing.Fail)
	}
	w.say("resume %s", away)
	w.say("heal")
}

// crashOne kills the given node, or another one if that is down. The others must find its death.
func (w episodeWriter) crashOne(name string) {
	if running := w.running(); len(running) > 1 {
		w.end(w.d.Silent, running[max(0, slices.Index(running, name))])
		w.converge()
	}
}

// restore restarts the lasting nodes that are down.
func (w episodeWriter) restore() {
	w.each("restart", w.lasting, func(name string) bool { return w.down[name] })
	for _, name := range w.lasting {
		delete(w.down, name)
	}
	w.converge()
}

func (w episodeWriter) depart(names ...string) {
	w.say("leave %s", strings.Join(names, " "))
	for _, name := range names {
		w.down[name] = true
	}
}

func (w episodeWriter) running() []string {
	return slices.DeleteFunc(slices.Clone(w.lasting), func(name string) bool { return w.down[name] })
}

func (w episodeWriter) sleep(d time.Duration) { w.say("sleep %v", d) }

func (w episodeWriter) converge() { w.say("converge nodes %v %v", w.d.settleLimit(), w.d.Timing.Fail) }

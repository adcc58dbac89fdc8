package process

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// outbox sends the node's reports to the monitor without delaying gossip. It keeps the latest
// report of each kind and makes one call at a time. While the monitor is away, newer reports
// replace older ones. If the monitor has forgotten the node, the node registers again.
// Heartbeats go in each interval, whatever becomes of the other reports: see heartbeat.
type outbox struct {
	queue   reports // for the next flush
	sending reports // in the flush under way
	step    step
	began   time.Time // when the current call of the flush began
	beside  int       // heartbeats under way beside the flush
	beatBy  time.Time // when a waiting heartbeat goes beside the flush; zero: none waits
	retryAt time.Time // when to retry after a failure; zero: not due
	waits   machine.Waits

	introduced bool // the node has registered, and has not been forgotten
	registered bool // the monitor knows the node, as far as can be told
	traffic    bool // the flush still has to report the bytes sent
	noTraffic  bool // the monitor refuses that report
	settings   settings
	apart      bool // the monitor has refused the call with all reports: make a call for each
	away       bool

	// choosy is set after the monitor has refused a vector. The node then sends only names that the
	// monitor knows, because an original refuses a vector with any other name.
	choosy bool
	known  []gossip.Address // names that the monitor knows, by its last answer
}

// reports holds the latest unsent report of each kind.
type reports struct {
	heartbeat bool
	states    *protocol.ReportStates
	vector    *protocol.ReportVector
}

func (r reports) empty() bool { return !r.heartbeat && r.states == nil && r.vector == nil }

// step is the current call of a flush.
type step uint8

const (
	idle step = iota
	asking
	registering
	beating
	reporting // all reports in one call
	suspecting
	stating
	counting
	describing
)

// large reports whether all reports go in one call. Nodes of small clusters make a call for each
// report, as originals do.
func (r reports) large() bool {
	return r.vector != nil && len(r.vector.Vector) > gossip.MaxPlain || r.states != nil && len(r.states.States) > gossip.MaxPlain
}

// report puts a report of the protocol into the outbox.
func (p *Machine) report(e protocol.Effect) {
	q := &p.reports.queue
	switch e := e.(type) {
	case protocol.ReportHeartbeat:
		p.heartbeat()
	case protocol.ReportStates:
		q.states = &e
	case protocol.ReportVector:
		q.vector = &e
	}
	if !p.node.Crowded() { // otherwise feed flushes all reports of an event together
		p.flush()
	}
}

// flush starts to send the queued reports, unless a flush is under way or waits for a retry. An
// unregistered node registers even if there is nothing to report.
func (p *Machine) flush() {
	o := &p.reports
	if p.config.Monitor == "" {
		o.queue = reports{}
		return
	}
	if o.step != idle || !o.retryAt.IsZero() || o.queue.empty() && o.registered {
		return
	}
	o.sending, o.queue = o.queue, reports{}
	p.flushOn()
}

// flushOn makes the next call of a flush.
func (p *Machine) flushOn() {
	o, self := &p.reports, p.config.Self
	switch {
	case !o.registered && o.introduced:
		// Registering again would begin a new incarnation, so ask first.
		p.tell(asking, machine.Mapping{})
	case !o.registered:
		p.tell(registering, machine.Register{Node: self})
	case (o.sending.heartbeat || o.sending.vector != nil) && o.sending.large() && !o.apart:
		p.tell(reporting, p.together())
	case o.sending.heartbeat:
		p.tell(beating, machine.Heartbeat{Node: self})
	case o.sending.vector != nil:
		v := o.sending.vector
		p.tell(suspecting, machine.Suspects{Node: self, Vector: o.allowed(v.Vector), Generation: v.Generation})
	case o.sending.states != nil:
		s := o.sending.states
		p.tell(stating, machine.States{Node: self, Map: s.States, Messages: s.Count})
	case o.traffic && !o.noTraffic:
		p.tell(counting, machine.Traffic{Node: self, Bytes: p.sent})
	case p.settingsDue():
		p.sendSettings()
	default:
		o.step, o.traffic, o.apart, o.settings.sent = idle, false, false, false
		o.waits.Reset()
		p.noticeMonitor(nil)
		p.flush()
	}
}

// together returns the reports of the flush as a single one.
func (p *Machine) together() machine.Report {
	self := p.config.Self
	r := machine.Report{Node: self}
	if v := p.reports.sending.vector; v != nil {
		r.Suspects = &machine.Suspects{Node: self, Vector: v.Vector, Generation: v.Generation}
	}
	if s := p.reports.sending.states; s != nil {
		r.States = &machine.States{Node: self, Map: s.States, Messages: s.Count}
		r.Traffic = &machine.Traffic{Node: self, Bytes: p.sent}
	}
	return r
}

// heartbeat queues a heartbeat, or sends it beside the flush if that waits for a retry or a late answer. A call is late
// after half a heartbeat interval. Until then the heartbeat waits, because an original monitor has a backlog of 5.
func (p *Machine) heartbeat() {
	o := &p.reports
	o.queue.heartbeat = true
	switch {
	case o.step != idle:
		o.beatBy = o.began.Add(p.config.Timing.Heartbeat / 2)
	case !o.retryAt.IsZero():
		o.beatBy = p.now
	}
	p.beatBeside()
}

// maxBeside limits the heartbeats under way beside a flush to those that begin within one timeout: 4 with the
// original's intervals, and never more than 8.
func maxBeside(t protocol.Timing) int { return int(min(monitorLimit(t)/t.Heartbeat+1, 8)) }

// beatBeside sends the waiting heartbeat if it is due.
func (p *Machine) beatBeside() {
	o := &p.reports
	if !due(o.beatBy, p.now) {
		return
	}
	o.beatBy = time.Time{}
	switch {
	case o.step == idle && !o.introduced: // a registration after a heartbeat would look like a restart
		o.retryAt = p.now
	case o.beside < maxBeside(p.config.Timing):
		o.beside++
		o.queue.heartbeat = false
		p.call(toMonitorBeside, p.config.Monitor, machine.Heartbeat{Node: p.config.Self})
	}
}

func (p *Machine) tell(s step, r machine.Request) {
	p.reports.step, p.reports.began = s, p.now
	if s == beating || s == reporting {
		p.reports.beatBy = time.Time{}
	}
	p.call(toMonitor, p.config.Monitor, r)
}

// reported handles the outcome of a call to the monitor.
func (p *Machine) reported(e machine.Ended) {
	o := &p.reports
	done := o.step
	if !p.provider.asked { // registering has ended, successfully or not: see start
		p.join()
	}
	switch {
	case e.Error == nil && done == describing:
		p.meet(e.Answer.Rival)
	case e.Error == nil:
		o.answered(done, p.config.Self, e.Answer)
	case e.Error.Fault && done >= beating:
		p.faulted(done, e.Error.Text)
	default:
		o.putBack()
		o.step, o.choosy, o.apart = idle, false, false
		o.registered = false // it may have been restarted: ask before the next report
		// Another monitor may take the node in by a heartbeat, without a registration.
		o.noTraffic, o.settings.refused = false, false
		o.retryAt = p.now.Add(o.waits.Next(p.jitter))
		p.noticeMonitor(e.Error)
		return
	}
	p.flushOn()
}

func (o *outbox) answered(done step, self gossip.Address, a machine.Answer) {
	switch done {
	case asking:
		o.known = a.Addresses
		o.registered = slices.Contains(a.Addresses, self)
		o.introduced = o.registered // else register
	case registering:
		o.introduced, o.registered, o.noTraffic = true, true, false
		o.settings.refused = false
		o.known = append(o.known, self)
	default:
		o.through(done)
	}
}

// through removes what a successful call has reported.
func (o *outbox) through(done step) {
	switch done {
	case beating:
		o.sending.heartbeat = false
	case reporting:
		o.sending, o.choosy, o.known = reports{}, false, nil
	case suspecting:
		o.sending.vector, o.choosy, o.known = nil, false, nil
	case stating:
		o.sending.states, o.traffic = nil, true
	case counting:
		o.traffic = false
	}
}

// faulted handles a fault, by which the monitor refuses a report. The monitor may have forgotten
// the node, so the node asks for the known names before it sends anything else. It then sends a
// refused vector once more, with only these names.
func (p *Machine) faulted(done step, text string) {
	o, self := &p.reports, p.config.Self
	switch {
	case done == reporting: // an original, or it refuses a part: send the parts alone
		o.apart = true
		return
	case done == counting: // an original: ask again after the next registration
		o.noTraffic = true
		o.through(done)
		return
	case done == describing: // an original
		o.settings.refused = true
		return
	case o.choosy: // the part of a vector, too
		p.log(machine.Warn, "the monitor refuses the vector", field("node", self), field("fault", text))
		o.through(done)
		return
	case done == suspecting:
		p.log(machine.Info, "the monitor refused a vector", field("node", self), field("fault", text))
		o.choosy = true
	default:
		p.log(machine.Info, "the monitor refused a report", field("node", self), field("fault", text))
		o.through(done)
	}
	o.registered = false
}

// allowed returns the part of a vector that the monitor accepts.
func (o *outbox) allowed(v gossip.FaultVector) gossip.FaultVector {
	if !o.choosy {
		return v
	}
	known := make(map[gossip.Address]bool, len(o.known))
	for _, a := range o.known {
		known[a] = true
	}
	return slices.DeleteFunc(slices.Clone(v), func(s gossip.Suspicion) bool { return !known[s.Address] })
}

// putBack returns unsent reports to the queue, unless there are newer ones.
func (o *outbox) putBack() {
	o.queue.heartbeat = o.queue.heartbeat || o.sending.heartbeat
	if o.queue.states == nil {
		o.queue.states = o.sending.states
	}
	if o.queue.vector == nil {
		o.queue.vector = o.sending.vector
	}
	o.sending, o.traffic = reports{}, false
	o.settings.told, o.settings.sent = machine.Settings{}, false
}

// noticeMonitor logs once that the monitor is away, and once that it is back.
func (p *Machine) noticeMonitor(err *machine.CallError) {
	switch was := p.reports.away; {
	case err != nil && !was:
		p.log(machine.Warn, "the monitor does not answer, trying again",
			field("node", p.config.Self), field("monitor", p.config.Monitor), field("err", err.Text))
	case err == nil && was:
		p.log(machine.Warn, "the monitor answers again",
			field("node", p.config.Self), field("monitor", p.config.Monitor))
	}
	p.reports.away = err != nil
}

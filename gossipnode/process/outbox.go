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
	queue       reports // for the next flush
	sending     reports // in the flush under way
	step        step
	began       time.Time // when the current call of the flush began
	extraBeats  int       // heartbeats under way beside the flush
	extraBeatAt time.Time // when a waiting heartbeat goes beside the flush; zero: none waits
	retryAt     time.Time // when to retry after a failure; zero: not due
	waits       machine.Waits

	introduced     bool // the node has registered, and has not been forgotten
	registered     bool // the monitor knows the node, as far as can be told
	trafficDue     bool // the flush still has to report the bytes sent
	trafficRefused bool // the monitor refuses that report
	settings       settings
	sendSeparately bool // the monitor has refused the call with all reports: make a call for each
	away           bool

	// knownNamesOnly is set after the monitor has refused a vector. The node then sends only names that the
	// monitor knows, because an original refuses a vector with any other name.
	knownNamesOnly bool
	known          []gossip.Address // names that the monitor knows, by its last answer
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
	sendingHeartbeat
	sendingAll // all reports in one call
	sendingVector
	sendingStates
	sendingTraffic
	sendingSettings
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
	p.continueFlush()
}

// continueFlush makes the next call of a flush.
func (p *Machine) continueFlush() {
	o, self := &p.reports, p.config.Self
	switch {
	case !o.registered && o.introduced:
		// Registering again would begin a new incarnation, so ask first.
		p.callMonitor(asking, machine.Mapping{})
	case !o.registered:
		p.callMonitor(registering, machine.Register{Node: self})
	case (o.sending.heartbeat || o.sending.vector != nil) && o.sending.large() && !o.sendSeparately:
		p.callMonitor(sendingAll, p.combinedReport())
	case o.sending.heartbeat:
		p.callMonitor(sendingHeartbeat, machine.Heartbeat{Node: self})
	case o.sending.vector != nil:
		v := o.sending.vector
		p.callMonitor(sendingVector,
			machine.Suspects{Node: self, Vector: o.allowed(v.Vector), Generation: v.Generation})
	case o.sending.states != nil:
		s := o.sending.states
		p.callMonitor(sendingStates, machine.States{Node: self, Map: s.States, Messages: s.Count})
	case o.trafficDue && !o.trafficRefused:
		p.callMonitor(sendingTraffic, machine.Traffic{Node: self, Bytes: p.bytesSent})
	case p.settingsDue():
		p.sendSettings()
	default:
		o.step, o.trafficDue, o.sendSeparately, o.settings.sent = idle, false, false, false
		o.waits.Reset()
		p.noticeMonitor(nil)
		p.flush()
	}
}

// combinedReport returns the reports of the flush as a single one.
func (p *Machine) combinedReport() machine.Report {
	self := p.config.Self
	r := machine.Report{Node: self}
	if v := p.reports.sending.vector; v != nil {
		r.Suspects = &machine.Suspects{Node: self, Vector: v.Vector, Generation: v.Generation}
	}
	if s := p.reports.sending.states; s != nil {
		r.States = &machine.States{Node: self, Map: s.States, Messages: s.Count}
		r.Traffic = &machine.Traffic{Node: self, Bytes: p.bytesSent}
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
		o.extraBeatAt = o.began.Add(p.config.Timing.Heartbeat / 2)
	case !o.retryAt.IsZero():
		o.extraBeatAt = p.now
	}
	p.sendExtraBeat()
}

// maxExtraBeats limits the heartbeats under way beside a flush to those that begin within one timeout: 4 with the
// original's intervals, and never more than 8.
func maxExtraBeats(t protocol.Timing) int { return int(min(monitorTimeout(t)/t.Heartbeat+1, 8)) }

// sendExtraBeat sends the waiting heartbeat if it is due.
func (p *Machine) sendExtraBeat() {
	o := &p.reports
	if !due(o.extraBeatAt, p.now) {
		return
	}
	o.extraBeatAt = time.Time{}
	switch {
	case o.step == idle && !o.introduced: // a registration after a heartbeat would look like a restart
		o.retryAt = p.now
	case o.extraBeats < maxExtraBeats(p.config.Timing):
		o.extraBeats++
		o.queue.heartbeat = false
		p.call(toMonitorExtra, p.config.Monitor, machine.Heartbeat{Node: p.config.Self})
	}
}

func (p *Machine) callMonitor(s step, r machine.Request) {
	p.reports.step, p.reports.began = s, p.now
	if s == sendingHeartbeat || s == sendingAll {
		p.reports.extraBeatAt = time.Time{}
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
	case e.Error == nil && done == sendingSettings:
		p.noteRival(e.Answer.Rival)
	case e.Error == nil:
		o.answered(done, p.config.Self, e.Answer)
	case e.Error.Fault && done >= sendingHeartbeat:
		p.faulted(done, e.Error.Text)
	default:
		o.putBack()
		o.step, o.knownNamesOnly, o.sendSeparately = idle, false, false
		o.registered = false // it may have been restarted: ask before the next report
		// Another monitor may take the node in by a heartbeat, without a registration.
		o.trafficRefused, o.settings.refused = false, false
		o.retryAt = p.now.Add(o.waits.Next(p.jitter))
		p.noticeMonitor(e.Error)
		return
	}
	p.continueFlush()
}

func (o *outbox) answered(done step, self gossip.Address, a machine.Answer) {
	switch done {
	case asking:
		o.known = a.Addresses
		o.registered = slices.Contains(a.Addresses, self)
		o.introduced = o.registered // else register
	case registering:
		o.introduced, o.registered, o.trafficRefused = true, true, false
		o.settings.refused = false
		o.known = append(o.known, self)
	default:
		o.clearSent(done)
	}
}

// clearSent removes what a successful call has reported.
func (o *outbox) clearSent(done step) {
	switch done {
	case sendingHeartbeat:
		o.sending.heartbeat = false
	case sendingAll:
		o.sending, o.knownNamesOnly, o.known = reports{}, false, nil
	case sendingVector:
		o.sending.vector, o.knownNamesOnly, o.known = nil, false, nil
	case sendingStates:
		o.sending.states, o.trafficDue = nil, true
	case sendingTraffic:
		o.trafficDue = false
	}
}

// faulted handles a fault, by which the monitor refuses a report. The monitor may have forgotten
// the node, so the node asks for the known names before it sends anything else. It then sends a
// refused vector once more, with only these names.
func (p *Machine) faulted(done step, text string) {
	o, self := &p.reports, p.config.Self
	switch {
	case done == sendingAll: // an original, or it refuses a part: send the parts alone
		o.sendSeparately = true
		return
	case done == sendingTraffic: // an original: ask again after the next registration
		o.trafficRefused = true
		o.clearSent(done)
		return
	case done == sendingSettings: // an original
		o.settings.refused = true
		return
	case o.knownNamesOnly: // the part of a vector, too
		p.log(machine.Warn, "the monitor refuses the vector", field("node", self), field("fault", text))
		o.clearSent(done)
		return
	case done == sendingVector:
		p.log(machine.Info, "the monitor refused a vector", field("node", self), field("fault", text))
		o.knownNamesOnly = true
	default:
		p.log(machine.Info, "the monitor refused a report", field("node", self), field("fault", text))
		o.clearSent(done)
	}
	o.registered = false
}

// allowed returns the part of a vector that the monitor accepts.
func (o *outbox) allowed(v gossip.FaultVector) gossip.FaultVector {
	if !o.knownNamesOnly {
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
	o.sending, o.trafficDue = reports{}, false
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

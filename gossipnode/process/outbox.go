package process

import (
	"slices"
	"time"

	"gossiprpc/gossipnode/protocol"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

// outbox sends the node's reports to the monitor. A slow monitor must never hold up gossip, so reports wait in a
// queue, where a newer one replaces an older one of the same kind.
//
// A flush sends the queued reports, one call at a time. Only a heartbeat may overtake a slow call, because a late
// heartbeat makes the node look dead. If the monitor has restarted or has forgotten the node, the node registers
// again.
type outbox struct {
	// queue holds the reports for the next flush.
	queue unsentReports
	// sending holds the reports that the current flush has yet to deliver.
	sending unsentReports
	step    flushStep
	// began is when the current call of the flush began.
	began time.Time
	// extraBeats is the number of pending heartbeat calls that were made outside the flush.
	extraBeats int
	// extraBeatAt is when a queued heartbeat stops waiting for the flush and is sent on its own. It is zero if no
	// heartbeat is waiting.
	extraBeatAt time.Time
	// retryAt is when to retry after a failed call, or zero if no retry is due.
	retryAt time.Time
	waits   machine.Waits

	// introduced is set once the node has registered. It is cleared when the monitor turns out not to list the node.
	introduced bool
	// registered is set while the node assumes that the monitor lists it. A failed call clears it, so that the node
	// checks before its next report.
	registered bool
	// trafficDue is set if the current flush still has to report the bytes sent.
	trafficDue bool
	settings   reportedSettings
	// sendSeparately is set if the monitor has refused the combined report. The current flush then makes one call per
	// report.
	sendSeparately bool
	away           bool

	// knownNamesOnly is set after the monitor has refused a fault vector. The node then sends the vector again with
	// only the names that the monitor knows, because a Python monitor refuses any other name.
	knownNamesOnly bool
	// known holds the names that the monitor listed in its last answer.
	known []gossip.Address
}

// unsentReports holds the latest unsent report of each kind.
type unsentReports struct {
	heartbeat bool
	states    *protocol.ReportStates
	vector    *protocol.ReportVector
}

func (r unsentReports) empty() bool { return !r.heartbeat && r.states == nil && r.vector == nil }

// flushStep identifies the call of a flush that is pending.
type flushStep uint8

const (
	idle flushStep = iota
	asking
	registering
	sendingHeartbeat
	sendingAll // all reports in one call
	sendingVector
	sendingStates
	sendingTraffic
	sendingSettings
)

// large reports whether the reports are big enough to be combined into one call. Nodes of small clusters make one
// call per report, as Python nodes do.
func (r unsentReports) large() bool {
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
	// In a large cluster, feed flushes once after all effects of the event, so that the reports go out together.
	if !p.node.Crowded() {
		p.flush()
	}
}

// flush starts to send the queued reports, unless a flush is under way or waits for a retry. An
// unregistered node registers even if there is nothing to report.
func (p *Machine) flush() {
	o := &p.reports
	if p.config.Monitor == "" {
		o.queue = unsentReports{}
		return
	}
	if o.step != idle || !o.retryAt.IsZero() || o.queue.empty() && o.registered {
		return
	}
	o.sending, o.queue = o.queue, unsentReports{}
	p.continueFlush()
}

// continueFlush makes the next call of a flush.
func (p *Machine) continueFlush() {
	o, self := &p.reports, p.config.Self
	switch {
	case !o.registered && o.introduced:
		// Ask whether the monitor still lists the node. Registering again would look like a restart.
		p.callMonitor(asking, machine.Mapping{})
	case !o.registered:
		r := machine.Register{Node: self}
		if p.provider.asked { // the first registration has ended
			r.Origin = p.origin()
		}
		p.callMonitor(registering, r)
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
	case o.trafficDue:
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

// combinedReport returns the reports of the current flush as a single request.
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

// heartbeat queues a heartbeat for the monitor. If the flush is waiting for a retry, or for an answer that is half a
// heartbeat interval late, the heartbeat is sent in a call of its own. It does not overtake earlier, because a Python
// monitor queues only five connections.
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

// maxExtraBeats limits the pending heartbeat calls outside a flush. It allows as many as begin within one call
// timeout: 4 with the default intervals, and never more than 8.
func maxExtraBeats(t protocol.Timing) int { return int(min(monitorTimeout(t)/t.Heartbeat+1, 8)) }

// sendExtraBeat sends the queued heartbeat in a call of its own, if it has waited long enough for the flush.
func (p *Machine) sendExtraBeat() {
	o := &p.reports
	if !due(o.extraBeatAt, p.now) {
		return
	}
	o.extraBeatAt = time.Time{}
	switch {
	// The node has not registered yet, so retry that instead. A registration after a heartbeat would look like a
	// restart.
	case o.step == idle && !o.introduced:
		o.retryAt = p.now
	case o.extraBeats < maxExtraBeats(p.config.Timing):
		o.extraBeats++
		o.queue.heartbeat = false
		beat := machine.Heartbeat{Node: p.config.Self}
		if !o.introduced {
			beat.Origin = p.origin()
		}
		p.call(toMonitorExtra, p.config.Monitor, beat)
	}
}

func (p *Machine) origin() (o machine.Origin) {
	if o.Age = p.now.Sub(p.startedAt).Truncate(time.Millisecond); o.Age > 0 && p.node != nil {
		o.Generation, _ = p.node.Version()
	}
	return o
}

func (p *Machine) callMonitor(s flushStep, r machine.Request) {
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
	// The first registration has ended, successfully or not, so the node may now join. See start.
	if !p.provider.asked {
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
		o.registered = false // the monitor may have restarted, so check before the next report
		o.retryAt = p.now.Add(o.waits.Next(p.jitter))
		p.noticeMonitor(e.Error)
		return
	}
	p.continueFlush()
}

func (o *outbox) answered(done flushStep, self gossip.Address, a machine.Answer) {
	switch done {
	case asking:
		o.known = a.Addresses
		o.registered = slices.Contains(a.Addresses, self)
		o.introduced = o.registered // if the monitor does not list the node, register again
	case registering:
		o.introduced, o.registered = true, true
		o.known = append(o.known, self)
	default:
		o.clearSent(done)
	}
}

// clearSent removes the reports that the finished call has delivered.
func (o *outbox) clearSent(done flushStep) {
	switch done {
	case sendingHeartbeat:
		o.sending.heartbeat = false
	case sendingAll:
		o.sending, o.knownNamesOnly, o.known = unsentReports{}, false, nil
	case sendingVector:
		o.sending.vector, o.knownNamesOnly, o.known = nil, false, nil
	case sendingStates:
		o.sending.states, o.trafficDue = nil, true
	case sendingTraffic:
		o.trafficDue = false
	}
}

// faulted handles an XML-RPC fault, with which the monitor refuses a report. The monitor may have forgotten the node,
// so the node asks for the monitor's list of names before it sends anything else. A refused vector is then sent once
// more, with only those names.
func (p *Machine) faulted(done flushStep, text string) {
	o, self := &p.reports, p.config.Self
	switch {
	case done == sendingAll: // a Python monitor, or one part was refused
		o.sendSeparately = true
		return
	// A Python monitor lacks these two. The client remembers that, and answers the next ones without a call.
	case done == sendingTraffic, done == sendingSettings:
		o.clearSent(done)
		return
	case o.knownNamesOnly: // even the reduced vector was refused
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
	o.sending, o.trafficDue = unsentReports{}, false
	o.settings.told, o.settings.sent = machine.Settings{}, false
}

// noticeMonitor logs once when the monitor stops answering, and once when it answers again.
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

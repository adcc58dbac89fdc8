package mistakes_test

import "strings"

// mistake is a realistic bug in the programs' source.
type mistake struct {
	name    string
	file    string
	edits   []edit
	message string // regular expression for the reason of the failure
}

// edit replaces a text that occurs once in the file. In the wrong text, ON is true while the mistake is switched on,
// and RIGHT stands for the replaced text.
type edit struct{ right, wrong string }

const (
	protocol = "gossipnode/protocol/"
	verdict  = "internal/consensus/verdict.go"
)

// broken returns the message for a broken rule. N in the text stands for a node's name.
func broken(rule, text string) string {
	return `the rule "` + rule + `" is broken: at -?[\d.]+ s, ` + strings.ReplaceAll(text, "N", `node\d`)
}

const (
	oldNewsWithdraws   = "an old heartbeat withdraws a verdict"
	peersNeverWithdraw = "no peer can withdraw a verdict"
)

// scripts has a script for each mistake that needs a situation which the three test cases seldom or never have.
var scripts = map[string]string{
	oldNewsWithdraws: "cluster 6 rr fail=5s; expect rules; await settled; kill node5 node6; sleep 1m",
	peersNeverWithdraw: "cluster 6 brr; expect rules; await settled; allow dead node6; cut node6 monitor; " +
		"pause node6; await dead node6; resume node6; sleep 1m",
}

var mistakes = []mistake{
	{
		"brr calls the targets of rr", protocol + "binary.go",
		[]edit{{"return 1 << modulo(", "if ON { return inTurn(round, n) }; RIGHT"}},
		broken("targets", "N called N, but in this round brr prescribes N"),
	},
	{
		"the provider always says random", "provider/registry/provider.go",
		[]edit{{"number: spec.Number", "number: either(ON, 1, spec.Number)"}},
		broken("targets", "N called N, but in this round scrr prescribes N"),
	},
	{
		"nodes suspect all for ever", protocol + "round.go",
		[]edit{{"e.heard = at", "if !ON { RIGHT }"}},
		broken("clearing", "N still suspected N after a sign of life"),
	},
	{
		"the monitor ignores the matrix", verdict,
		[]edit{{"j.Suspecting == j.Opinions", "(ON || RIGHT)"}, {"s.agreed(j)", "(ON || RIGHT)"}},
		broken("consensus", "the monitor declared N failed, but N did not suspect it"),
	},
	{
		"a restart keeps the generation", "gossipnode/process/peers.go",
		[]edit{{"max(start.Unix(), 0)", "either(ON, start.Unix()/86400*86400, RIGHT)"}},
		broken("restart", "N restarted with generation"),
	},
	{
		"scrr has no sequence check", protocol + "round.go",
		[]edit{{"if n.spec.Slots", "RIGHT && !ON"}},
		broken("sequence check", "N did not suspect N, which had missed its turn"),
	},
	{
		"random takes the first candidate", protocol + "random.go",
		[]edit{{"return gossip.Pick(n.rand, rested)", "if ON { return rested[0], true }; RIGHT"}},
		broken("randomness", "N again called N right after N"),
	},
	{
		"random is round robin", protocol + "round.go",
		[]edit{{"return n.draw()", "if g, ok := n.ring(); ok && ON { return g.after(inTurn(r, g.size())), true }; RIGHT"}},
		broken("randomness", "N again called N right after N"),
	},
	{
		"random forgets its recent targets", protocol + "round.go",
		[]edit{{"n.targeted[to] = n.clock", "if !ON { RIGHT }"}},
		broken("targets", "N drew N again after"),
	},
	{
		"random accepts relayed heartbeats", protocol + "random.go",
		[]edit{{"noHearsay", "either(ON, always, RIGHT)"}},
		broken("timeout", "N was going to trust N .* that random accepts"),
	},
	{
		"rr ignores relayed heartbeats", protocol + "roundrobin.go",
		[]edit{{"Hearsay: always", "Hearsay: either(ON, noHearsay, always)"}},
		broken("timeout", "N suspected N only"),
	},
	{
		"relayed heartbeats clear a suspicion of scrr", protocol + "sequencecheck.go",
		[]edit{{"return !suspected", "RIGHT || ON"}},
		broken("clearing", "N stopped suspecting N without a sign of life that scrr accepts"),
	},
	{
		"the sequence check allows no late message", protocol + "sequencecheck.go",
		[]edit{{"slot := round - 2", "RIGHT + either[int64](ON, 1, 0)"}},
		broken("sequence check", "N suspected N of a missed turn"),
	},
	{
		"the timeout is a tenth too short", protocol + "gossiper.go",
		[]edit{{"c.Detector.New(c.Timing.Fail)", "c.Detector.New(either(ON, c.Timing.Fail*9/10, c.Timing.Fail))"}},
		broken("timeout", "N suspected N only 9 s after"),
	},
	{
		"nodes set no timer for a timeout", protocol + "gossiper.go",
		[]edit{{"next = min(next, n.nextSilence)", "if !ON { RIGHT }"}},
		broken("timeout", "N was going to trust N for at least 10"),
	},
	{
		"nodes report all peers as suspected", protocol + "opinion.go",
		[]edit{{"Suspected: e.suspected()", "RIGHT || ON && i != n.ownIndex"}},
		broken("reports", "N reported N as suspected, but did not suspect it"),
	},
	{
		"a majority is enough for the monitor", verdict,
		[]edit{{"j.Suspecting == j.Opinions", "(ON && 2*j.Suspecting > j.Opinions || RIGHT)"}},
		broken("consensus", "the monitor declared N failed, but N did not suspect it"),
	},
	{
		"an answer does not end the round", protocol + "round.go",
		[]edit{{"n.attempt.open, n.attempt.answered = false, true", "n.attempt.open, n.attempt.answered = ON, true"}},
		broken("retries", "N called N although N had answered in the same round"),
	},
	{
		"the heartbeat has the gossip interval", protocol + "node.go",
		[]edit{{"n.nextBeat, n.timing.Heartbeat,", "n.nextBeat, either(ON, n.timing.Gossip, n.timing.Heartbeat),"}},
		broken("heartbeat", `N was going to send no heartbeat for at least [\d.]+ s, but the interval is 1 s`),
	},
	{
		"the monitor waits for twice T_fail", "internal/consensus/observe.go",
		[]edit{{"return !s.within(n.HeartbeatAt, s.fail) ", "return !s.within(n.HeartbeatAt, either(ON, 2*s.fail, s.fail)) "}},
		broken("prompt verdict", "the monitor had not declared N failed"),
	},
	{
		"the provider keeps its first list", "provider/registry/provider.go",
		[]edit{{"\t\tp.list = nil\n", "if !ON { p.list = nil }\n"}},
		broken("member list", "the provider left N out of its list"),
	},
	{
		"the provider lists newcomers first", "provider/registry/registry.go",
		[]edit{{"return slices.Clone(r.order)", "if ON { l := slices.Clone(r.order); slices.Reverse(l); return l }; RIGHT"}},
		broken("member list", "the provider listed N in place 1, but N had registered before it"),
	},
	{
		"nodes beat twice in an interval", protocol + "node.go",
		[]edit{{"n.beat()", "RIGHT; if ON { n.nextBeat = n.clock + n.timing.Heartbeat/2 }"}},
		broken("heartbeat", "N sent more than one heartbeat in each interval"),
	},
	{
		"a heartbeat adds two", protocol + "core.go",
		[]edit{{"n.heartbeat++", "n.heartbeat += either[int32](ON, 2, 1)"}},
		broken("heartbeat", "N changed its counter from 0 to 2"),
	},
	{
		"a suspicion waits for the next report", protocol + "opinion.go",
		[]edit{{"n.vectorDirty = suspected, true", "n.vectorDirty = suspected, n.vectorDirty || !ON"}},
		broken("reports", "N changed its opinion of N, and did not report that at once"),
	},
	{
		"nodes report twice in an interval", protocol + "report.go",
		[]edit{{"n.nextReport, n.timing.Gossip,", "n.nextReport, either(ON, n.timing.Gossip/2, n.timing.Gossip),"}},
		broken("reports", "N sent more than one unchanged report in each interval"),
	},
	{
		"a report waits for the next heartbeat", "gossipnode/process/outbox.go",
		[]edit{{"o.queue.empty() && o.registered", "(o.queue.empty() || ON && !o.queue.heartbeat) && o.registered"}},
		broken("reports", "N held back its report, although no call to the monitor was under way"),
	},
	{
		"a refusal ends the round", protocol + "round.go",
		[]edit{{"n.attempt.unanswered--", "if ON { n.attempt.open = false; return }; RIGHT"}},
		broken("retries", "N called no other peer after its call to N had failed"),
	},
	{
		"each round calls two peers", protocol + "round.go",
		[]edit{{"e != nil && e.timedOut() && !n.busy()", "ON || RIGHT"}},
		broken("retries", "N began a round with 2 calls"),
	},
	{
		"digests are one heartbeat behind", protocol + "digest.go",
		[]edit{{"e.heartbeat,\n\t\t\t})", "e.heartbeat - either[int32](ON, 1, 0)})"}},
		broken("digest", `N sent N heartbeat -?\d+ of N, but the newest that it knew was \d+`),
	},
	{
		"digests leave out suspected nodes", protocol + "forget.go",
		[]edit{{"e.seenAlive && n.clock-e.heard", "!ON && RIGHT"}},
		broken("digest", "N left N out of its digest for N"),
	},
	{
		"the handshake has no ACK2", protocol + "handshake.go",
		[]edit{{"n.send(from, gossip.Ack2{States: n.statesFor(from)})", "if !ON { RIGHT }"}},
		broken("joining", "N did not answer the ACK of N"),
	},
	{
		"a verdict waits for half of T_fail", verdict,
		[]edit{{"case j.Missing && stable &&", "case ON && j.Missing && s.within(j.SilentSince, s.fail/2):\nRIGHT"}},
		broken("prompt verdict", "the monitor had not declared N failed"),
	},
	{
		"only a peer can withdraw a verdict", verdict,
		[]edit{{"case j.Failed && !missing:", "case ON && j.Failed && j.Suspecting >= j.Opinions:\nRIGHT"}},
		broken("withdrawal", "the monitor kept its verdict on N after"),
	},
	{
		oldNewsWithdraws, verdict,
		[]edit{{"s.noNewSignOfLife(j, bound)", "!ON && RIGHT"}},
		broken("withdrawal", "the monitor withdrew its verdict on N, but no node had a newer heartbeat"),
	},
	{
		peersNeverWithdraw, verdict,
		[]edit{{"case j.Failed && !missing:", "case ON && j.Failed && j.Silent:\nRIGHT"}},
		broken("withdrawal", "the monitor kept its verdict on N after N had reported it as alive"),
	},
	{
		"a restart counts as a false failure", verdict,
		[]edit{{"if e.False {", "if e.False || ON {"}},
		broken("false failures", "the monitor had counted 1, but had withdrawn 0 verdicts without a restart"),
	},
	{
		"a case ends two seconds late", "monitor/testcase/testcase.go",
		[]edit{{"if !enough ||", "if ON && now.Sub(r.since) < 2*time.Second || !enough ||"}},
		broken("end of case", `test case \d ended only [\d.]+ s after its last verdict`),
	},
}

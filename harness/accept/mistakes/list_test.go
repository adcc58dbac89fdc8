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
		[]edit{{"r.IntN(len(from))", "either(ON, 0, RIGHT)"}},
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
		[]edit{{"Suspected: e.suspected()", "RIGHT || ON && i != n.place"}},
		broken("reports", "N reported N as suspected, but did not suspect it"),
	},
	{
		"a majority is enough for the monitor", verdict,
		[]edit{{"j.Suspecting == j.Opinions", "(ON && 2*j.Suspecting > j.Opinions || RIGHT)"}},
		broken("consensus", "the monitor declared N failed, but N did not suspect it"),
	},
}

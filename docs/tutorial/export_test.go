package tutorial

// The tests of the answers are in a package of their own, because gossiprpc measure imports this one.

var Parse = parse

func (v Variant) Name() string { return v.name() }

func (c Claim) Covers(v Variant) bool { return c.covers(v) }

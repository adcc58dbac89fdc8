package agent

// NewOn lets a test replace the resolver and TCP, but keep the choice among a host's addresses.
var NewOn = newOn

package wire

import (
	"fmt"

	"gossiprpc/internal/xmlrpc"
)

// optional calls a method that only our monitor has, unless the client remembers that this monitor lacks it.
//
// A lack always gives a fault, even if the monitor has answered with an HTTP status. A node takes any other error for
// an outage, and repeats the call.
func (m Monitor) optional(method string, call func() error) error {
	if m.Client.Lacks(m.HostPort, method) {
		return fmt.Errorf("call %s on %s: %w", method, m.HostPort, xmlrpc.AsFault(xmlrpc.NotSupported(method)))
	}
	err := call()
	if !m.Client.NoteLack(m.HostPort, method, err) || xmlrpc.IsUnsupported(err) {
		return err
	}
	return fmt.Errorf("%w: %w", xmlrpc.AsFault(xmlrpc.NotSupported(method)), err)
}

// forgetLacks makes the client try the optional reports again. It is for the calls that a node makes after an outage,
// during which our monitor may have replaced a Python one.
func (m Monitor) forgetLacks() {
	for _, method := range []string{reportAll + terse.suffix, reportTraffic, reportSettings} {
		m.Client.NoteSupport(m.HostPort, method)
	}
}

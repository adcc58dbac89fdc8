package xmlrpc

import (
	"errors"
	"fmt"
	"strings"
)

// Fault is XML-RPC's error answer. A Method returns a Fault to choose the code and the text.
// Client.Call returns an error that wraps a Fault if the other side answered with one.
type Fault struct {
	Code int
	Text string
}

func (f *Fault) Error() string { return fmt.Sprintf("fault %d: %s", f.Code, f.Text) }

// Python's SimpleXMLRPCServer answers every exception with code 1 and a text of this form. Clients
// of the original do not distinguish faults further.
const (
	faultCode   = 1
	faultPrefix = "<class 'Exception'>:"
)

// AsFault returns the fault that a server sends for err. If err wraps a Fault, AsFault returns that one.
func AsFault(err error) *Fault {
	var f *Fault
	if !errors.As(err, &f) {
		f = &Fault{Code: faultCode, Text: faultPrefix + err.Error()}
	}
	return f.bounded()
}

// IsFault reports whether err wraps the fault that a server sends for cause.
func IsFault(err, cause error) bool {
	var f *Fault
	return errors.As(err, &f) && f.Text == AsFault(cause).Text
}

// maxFaultText is the maximum length in bytes of a fault's text, sent or received. It keeps a
// server from repeating a stranger's input in full.
const maxFaultText = 4 << 10

// bounded returns f with its text cut to maxFaultText.
func (f *Fault) bounded() *Fault {
	if len(f.Text) <= maxFaultText {
		return f
	}
	return &Fault{Code: f.Code, Text: strings.ToValidUTF8(f.Text[:maxFaultText], "") + "..."}
}

// NotSupported returns the error for a call of an unknown method.
func NotSupported(name string) error {
	return fmt.Errorf("method \"%s\" is not supported", name) //nolint:gocritic // Python's text: %q would escape
}

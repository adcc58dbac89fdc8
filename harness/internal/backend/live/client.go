package live

import (
	"fmt"
	"log/slog"
	"os"

	"gossiprpc/harness"
	"gossiprpc/internal/admission"
	"gossiprpc/internal/textfile"
	"gossiprpc/internal/xmlrpc"
)

// NewClient returns a client for calls to a cluster's processes. If dial is nil, it connects over TCP.
func NewClient(s admission.Settings, dial xmlrpc.Dial) (*xmlrpc.Client, error) {
	gate, err := admission.New(s, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, fmt.Errorf("the harness's certificate: %w", err)
	}
	o := gate.Client(xmlrpc.DefaultClientOptions())
	o.Dial = dial
	return xmlrpc.NewClient(o)
}

// ReadKey returns the text of the key that [harness.ClusterSpec.Key] names, or "" if it names none.
func ReadKey(key string) (string, error) {
	switch key {
	case "":
		return "", nil
	case harness.NewKey:
		return admission.NewKey(), nil
	}
	if _, err := admission.New(admission.Settings{KeyFile: key}, slog.Default()); err != nil {
		return "", err
	}
	text, err := os.ReadFile(key)
	return string(textfile.Decode(text)), err
}

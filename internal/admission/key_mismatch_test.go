package admission

import (
	"errors"
	"testing"
)

func TestAHostNameIsNoCertificateError(t *testing.T) {
	g := gateOf(t, newLab(t, []string{"node1", "node1"}).settings("node1", "node1"))
	for text, want := range map[string]bool{
		"tls: failed to verify certificate":            true,
		"remote error: tls: bad certificate":           true,
		"lookup cache-tls: no such host":               false,
		"lookup tls: no such host":                     false,
		"look up cache.tls: context deadline exceeded": false,
	} {
		if got := g.mismatch(errors.New(text)) != nil; got != want {
			t.Errorf("%q counts as a wrong certificate: %t, want %t", text, got, want)
		}
	}
}

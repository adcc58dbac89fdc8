package gossip_test

import (
	"strings"
	"testing"

	"gossiprpc/internal/gossip"
)

func TestAddressesAsPeopleWriteThem(t *testing.T) {
	if a, err := gossip.NewAddress("LocalHost.", 5001); a != "localhost:5001" || err != nil {
		t.Errorf("with a dot at the end: %q, %v", a, err)
	}
	if a, err := gossip.NewAddress(".", 5001); err == nil {
		t.Errorf("a dot alone is %q", a)
	}
	_, asName := gossip.NewAddress("http://10.0.0.1", 8000)
	_, asAddress := gossip.ParseAddress("http://10.0.0.1:8000")
	for _, err := range []error{asName, asAddress} {
		if err == nil || !strings.Contains(err.Error(), "a URL") {
			t.Errorf("a URL: %v", err)
		}
	}
}

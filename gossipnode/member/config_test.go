package member_test

import (
	"errors"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"gossiprpc/gossipnode/member"
)

func TestValidate(t *testing.T) {
	everywhere, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "0.0.0.0:0")
	if err != nil {
		t.Fatal(err)
	}
	defer everywhere.Close()
	for want, c := range map[string]member.Config{
		"":                              {Name: "a:5000", Seeds: []string{"b:5000", "a:5000"}},
		"setting Name: it is empty":     {},
		"and Listener is at":            {Listener: everywhere},
		`"a": want name:port`:           {Name: "a"},
		`"0.0.0.0:5000" names no host`:  {Name: "0.0.0.0:5000"},
		`port "x"`:                      {Name: "a:x"},
		"not a URL":                     {Name: "http://a:0"},
		"want [fd00::1]:5000":           {Name: "fd00::1:5000"},
		"want [::1]:0":                  {Name: "::1:0"},
		"without a zone":                {Name: "[fe80::1%eth0]:0"},
		`"[::]:5000" names no host`:     {Name: "[::]:5000"},
		`setting Seeds[1]: bad address`: {Name: "a:5000", Seeds: []string{"b:5000", "c:0"}},
		"setting Meta has 513 bytes":    {Name: "a:5000", Meta: strings.Repeat("x", 513)},
		"heartbeat interval 1ms: want":  {Name: "a:5000", Heartbeat: time.Millisecond},
		"want more than the gossip":     {Name: "a:5000", Gossip: time.Minute},
		"setting Stall is 1s: want":     {Name: "a:5000", Stall: time.Second},
		`Access.Cluster "a b": want`:    {Name: "a:5000", Access: member.Access{Cluster: "a b"}},
		"Access.Cert, Access.Key and":   {Name: "a:5000", Access: member.Access{Cert: "a.pem"}},
		"Access.CA: open none.pem":      {Name: "a:5000", Access: member.Access{Cert: "a.pem", Key: "k.pem", CA: "none.pem"}},
		"Access.Networks: ": {
			Name: "a:5000", Access: member.Access{Networks: []netip.Prefix{netip.MustParsePrefix("10.1.2.3/8")}},
		},
	} {
		err := c.Validate()
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%+v: got %v, want %q", c, err, want)
		}
	}
}

// TestInvalidSetting checks that Join closes the listener even if another setting is invalid.
func TestInvalidSetting(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c := member.Config{Listener: l, Meta: strings.Repeat("x", member.MaxMeta+1)}
	if _, err := member.Join(t.Context(), c); err == nil || !strings.Contains(err.Error(), "setting Meta") {
		t.Errorf("got %v, want an error about Meta", err)
	}
	if err := l.Close(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("got %v, want that Join has closed the listener", err)
	}
}

package settings

import (
	"slices"
	"testing"
)

func TestMemberlist(t *testing.T) {
	if v, err := Read("scenario:single", []string{"NODE=memberlist", "SPEED=2"}); err != nil || v.Protocol.Name != "swim" {
		t.Errorf("%s, %v, want swim", v.Protocol.Name, err)
	}
	if _, err := Read("scenario:run", []string{"NODE=memberlist", "PROTOCOL=swim", "BACKEND=local"}); err != nil {
		t.Error(err)
	}
	for with, want := range map[string]string{
		"PROTOCOL=rr": "memberlist runs SWIM, not rr", "MIX=half": "want no MIX",
		"BACKEND=sim":     "not run with BACKEND=sim; want BACKEND=local",
		"NODE_IMAGE=mine": "no NODE_IMAGE", "AGREE=on": "verdicts of their own",
	} {
		_, err := Read("scenario:single", []string{"NODE=memberlist", with})
		refused(t, with, err, want)
	}
	for _, target := range slices.Concat(needMonitor, gossipOnly) {
		_, err := Read(target, []string{"NODE=memberlist"})
		refused(t, target, err, "have no monitor, which "+target+" needs")
	}
}

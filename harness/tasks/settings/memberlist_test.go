package settings

import (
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
		"PROTOCOL=rr": "memberlist has its own protocol", "AGREE=on": "verdicts of their own",
		"BACKEND=sim": "NODE=memberlist does not run there, want BACKEND=local",
	} {
		_, err := Read("scenario:single", []string{"NODE=memberlist", with})
		refused(t, with, err, want)
	}
	for target, want := range map[string]string{
		"lab": "have no monitor, which lab needs", "scale": "knows only the gossip protocols",
		"chaos": "cannot be simulated",
	} {
		_, err := Read(target, []string{"NODE=memberlist"})
		refused(t, target, err, want)
	}
}

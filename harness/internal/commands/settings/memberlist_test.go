package settings

import (
	"testing"
)

func TestMemberlist(t *testing.T) {
	if v, err := From([]string{"NODE=memberlist", "SPEED=2"}).Plan("scenario:single"); err != nil || v.Choice.Protocol.Name != "swim" {
		t.Errorf("%s, %v, want swim", v.Choice.Protocol.Name, err)
	}
	if _, err := From([]string{"NODE=memberlist", "PROTOCOL=swim", "BACKEND=local"}).Plan("scenario:run"); err != nil {
		t.Error(err)
	}
	for with, want := range map[string]string{
		"PROTOCOL=rr": "memberlist has its own protocol", "AGREE=on": "verdicts of their own",
		"BACKEND=sim": "NODE=memberlist does not run there, want BACKEND=local",
	} {
		_, err := From([]string{"NODE=memberlist", with}).Plan("scenario:single")
		refused(t, with, err, want)
	}
	for target, want := range map[string]string{
		"lab": "have no monitor, which lab needs", "scale": "knows only the gossip protocols",
		"chaos": "cannot be simulated",
	} {
		_, err := From([]string{"NODE=memberlist"}).Plan(target)
		refused(t, target, err, want)
	}
}

package docker

import "testing"

func TestSettled(t *testing.T) {
	out := runScript(t, backend(t), "brr", 4, `
cluster $NODES $PROTOCOL
await settled
kill node4
menu 1
await results
expect victims node4
`)
	if len(out.Cases) != 1 || !out.Cases[0].AtRest {
		t.Errorf("cases %+v, want one that began at rest", out.Cases)
	}
}

package gossip

import "testing"

func TestResponderOnTheWire(t *testing.T) {
	const id = 0x0001_0203_04ff
	for text, want := range map[string]Responder{
		"AAECAwT_":          {Identity: id},
		"AAECAwT_i10":       {Identity: id, Standing: Inside, Offer: 36},
		"AAECAwT_sz":        {Identity: id, Standing: Outside, Size: 35},
		"AAECAwT_izzzzzzzz": {Identity: id, Standing: Inside, Offer: NoOffer},
	} {
		if got, err := ParseResponder(text); got != want || err != nil || want.String() != text {
			t.Errorf("%q is read as %#v, %v, and written as %q", text, got, err, want)
		}
	}
	// The last two are times from version 1.0.0.
	for _, ending := range []string{"x1", "s", "s1;later", "omyc87pc0", "bmyc87pc0"} {
		if got, err := ParseResponder("AAECAwT_" + ending); got != (Responder{Identity: id}) || err != nil {
			t.Errorf("with the ending %q: %#v, %v; want the identity alone", ending, got, err)
		}
	}
	for _, text := range []string{"", "nginx", "AAECAwT", "my proxy", "AAEC\nAwT_"} {
		if got, err := ParseResponder(text); err == nil {
			t.Errorf("%q is read as %#v", text, got)
		}
	}
}

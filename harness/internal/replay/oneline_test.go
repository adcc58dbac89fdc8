package replay

import (
	"testing"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
)

func TestOneLineNamesTypesAndShowsText(t *testing.T) {
	news := machine.Message{From: "node1:5000", Message: gossip.Ack{Wanted: []gossip.Address{"node2:5000"}}}
	for _, c := range []struct {
		value any
		want  string
	}{
		{machine.Tick{}, `Tick {}`},
		{
			machine.Called{Request: news},
			`Called Message Ack {"Request":{"From":"node1:5000","Message":{"Wanted":["node2:5000"],"States":null}}}`,
		},
		{
			machine.Ended{ID: 3, Error: &machine.CallError{Text: "refused"}},
			`Ended {"ID":3,"Answer":{"Addresses":null,"Protocol":0,"Rival":{"Process":"","Runs":false}},` +
				`"Error":{"Fault":false,"Text":"refused"},"Sent":0}`,
		},
		{
			machine.Write{ID: 4, File: "results.txt", Data: []byte("Case 1\n")},
			`Write {"ID":4,"File":"results.txt","Append":false,"Data":"Case 1\n"}`,
		},
	} {
		if got := oneLine(c.value); got != c.want {
			t.Errorf("%s, want %s", got, c.want)
		}
	}
}

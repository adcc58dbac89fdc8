package server

import (
	"context"
	"errors"
	"testing"

	"gossiprpc/harness/scenario"
	"gossiprpc/harness/sim"
)

// simulate runs a scenario in which a node dies.
func simulate(t *testing.T, opened func(string)) error {
	o := scenario.DefaultOptions()
	o.Backend, o.Nodes, o.Seed, o.Runs, o.Opened = sim.Backend{Live: true}, 4, 3, t.TempDir(), opened
	_, err := scenario.Run(t.Context(), o, "x.txt", []byte("cluster 4 rr\nawait joined\nkill node4\nawait dead node4\n"))
	return err
}

const (
	lastVerdict = `"k":"verdict","node":3,"failed":true`
	endOfRun    = `"k":"end-of-run","verdict":"pass"`
)

// TestThePageShowsTheEndOfARun checks that a browser gets a run's last events and its end, even if
// the page is served no longer than that.
func TestThePageShowsTheEndOfARun(t *testing.T) {
	addresses := make(chan string, 1)
	page := LivePage{Ready: func(a string) { addresses <- a }, Trouble: func(err error) { t.Error(err) }}
	var b *events
	own := errors.New("the run's own")
	err := page.Serve(t.Context(), func(opened func(string)) error {
		b = watchPage(t, <-addresses+"/")
		return errors.Join(own, simulate(t, opened))
	})
	if !errors.Is(err, own) {
		t.Error(err)
	}
	b.await(lastVerdict)
	b.await(endOfRun)
}

// TestThePageStaysForItsViewers checks that the page is served until Ctrl-C if a browser shows it,
// and that it ends with the run if none does.
func TestThePageStaysForItsViewers(t *testing.T) {
	for _, watched := range []bool{true, false} {
		ctx, interrupt := context.WithCancel(t.Context())
		addresses, address, stayed := make(chan string, 1), "", false
		page := LivePage{
			Ready: func(a string) { addresses <- a }, Trouble: func(err error) { t.Error(err) },
			Stay: func() {
				stayed = true
				watchPage(t, address+"/").await(endOfRun) // the page can still be opened
				interrupt()
			},
		}
		err := page.Serve(ctx, func(opened func(string)) error {
			if address = <-addresses; watched {
				watchPage(t, address+"/")
			}
			return simulate(t, opened)
		})
		if err != nil || stayed != watched {
			t.Errorf("a browser shows the page: %t; the page stays: %t, %v", watched, stayed, err)
		}
		interrupt()
	}
}

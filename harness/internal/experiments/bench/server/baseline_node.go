package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"runtime"
	"time"
)

// call is a call that a node of 8 makes at rest, with the protocol random. The sizes are those of real nodes.
type call struct {
	every int // the node makes the call at every so many wake-ups
	bytes int
	peer  bool // it goes to a peer, not to monitor or provider
}

// periodicTimer is a timer of a node. Its times are in heartbeat intervals.
type periodicTimer struct {
	period, offset float64
	calls          []call
}

// wakeUps are the same in all programs, because the nodes of the bench start nearly together too. A program that wakes
// up just after another one finds warm caches.
var wakeUps = []periodicTimer{
	{1, 0.5, []call{{1, 175, false}, {3, 890, false}, {10, 850, false}, {12, 100, false}}}, // heartbeat
	{3, 0, []call{{1, 1700, true}, {1, 6200, false}, {1, 230, false}, {1, 890, false}}},    // round
	{3, 1, []call{{1, 890, false}}}, // suspicion
}

// bare makes and answers the calls of a node with net/http, and does nothing else. ports has the port of the monitor,
// and then those of the peers. Without peers it only answers. It returns the first error.
func bare(ctx context.Context, l net.Listener, heartbeat time.Duration, ports []string) error {
	runtime.GOMAXPROCS(1) // as a node does
	body := bytes.Repeat([]byte{' '}, 8000)
	failed := make(chan error)
	go func() {
		failed <- http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if _, err := io.Copy(io.Discard, r.Body); err == nil {
				_, _ = w.Write(body[:130]) // the caller reports a lost answer
			}
		}))
	}()
	for i := 0; i < len(wakeUps) && len(ports) > 1; i++ {
		go func() { failed <- wakeUps[i].run(ctx, heartbeat, ports, body) }()
	}
	return <-failed
}

// run makes the timer's calls until one fails.
func (w periodicTimer) run(ctx context.Context, heartbeat time.Duration, ports []string, body []byte) error {
	period, offset := time.Duration(w.period*float64(heartbeat)), time.Duration(w.offset*float64(heartbeat))
	for n := 0; ; n++ {
		select {
		case <-time.After(time.Until(time.Now().Add(-offset).Truncate(period).Add(period + offset))):
		case <-ctx.Done():
			return ctx.Err()
		}
		for _, c := range w.calls {
			if n%c.every != 0 {
				continue
			}
			port := ports[0]
			if c.peer {
				port = ports[1+rand.IntN(len(ports)-1)]
			}
			if err := post(ctx, port, body[:c.bytes]); err != nil {
				return err
			}
		}
	}
}

func post(ctx context.Context, port string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://127.0.0.1:"+port+"/RPC2", bytes.NewReader(body))
	if err != nil {
		return err
	}
	answer, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, answer.Body)
	return errors.Join(err, answer.Body.Close())
}

package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
)

// TestRun starts two members that lose a tenth of their packets, and cuts them off from each other. Then
// they join again.
func TestRun(t *testing.T) {
	var addresses []string
	for range 2 {
		n, a := listen(t)
		if err := n.Shutdown(); err != nil {
			t.Fatal(err)
		}
		addresses = append(addresses, a.Addr)
	}
	results, lines := make(chan error, 2), make(chan string, 100)
	ends := []chan os.Signal{make(chan os.Signal, 1), make(chan os.Signal, 1)}
	var orders []io.WriteCloser
	for i, address := range addresses {
		in, order := io.Pipe()
		log, out := io.Pipe()
		orders = append(orders, order)
		go func() {
			results <- run([]string{address, "200ms"}, in, out, ends[i])
		}()
		go func() {
			for s := bufio.NewScanner(log); s.Scan(); {
				lines <- fmt.Sprint(i, " ", s.Text())
			}
		}()
	}
	await := func(wanted ...string) {
		t.Helper()
		missing := map[string]bool{}
		for _, w := range wanted {
			missing[w] = true
		}
		for limit := time.After(time.Minute); len(missing) > 0; {
			select {
			case line := <-lines:
				if strings.Contains(line, "msg=join") {
					t.Fatalf("an order has waited for a silent peer: %s", line)
				}
				for w := range missing {
					if who, what, _ := strings.Cut(w, " "); strings.HasPrefix(line, who+" ") && strings.Contains(line, what) {
						delete(missing, w)
					}
				}
			case err := <-results:
				t.Fatalf("a member has ended: %v", err)
			case <-limit:
				t.Fatalf("no lines with %v", missing)
			}
		}
	}
	tell := func(i int, order string) {
		t.Helper()
		if _, err := io.WriteString(orders[i], order); err != nil {
			t.Fatal(err)
		}
	}
	await("0 listening on "+addresses[0], "1 listening on "+addresses[1])
	tell(0, `{"loss":0.1}`)
	tell(1, fmt.Sprintf(`{"loss":0.1,"join":[%q]}`, addresses[0]))
	await("0 kind=returned text=\""+addresses[1], "1 kind=returned text=\""+addresses[0])
	silent, err := net.Listen("tcp", "127.0.0.1:0") // it takes connections, and never answers
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	tell(0, fmt.Sprintf(`{"join":[%q]}`, silent.Addr().String()))
	for i, other := range []string{addresses[1], addresses[0]} {
		tell(i, fmt.Sprintf(`{"to":[%q],"from":[%[1]q]}`, other))
	}
	await("0 kind=failed text=\""+addresses[1], "1 kind=failed text=\""+addresses[0])
	tell(0, `{}`)
	tell(1, fmt.Sprintf(`{"join":[%q]}`, addresses[0]))
	await("0 kind=returned text=\""+addresses[1], "1 kind=returned text=\""+addresses[0])

	ends[0] <- os.Interrupt
	if err := orders[1].Close(); err != nil {
		t.Fatal(err)
	}
	for range addresses {
		if err := <-results; err != nil {
			t.Error(err)
		}
	}
}

// TestPaced checks that pings once a second leave the LAN defaults as they are, and that faster ones divide all
// intervals.
func TestPaced(t *testing.T) {
	for period, times := range map[time.Duration]time.Duration{time.Second: 1, 200 * time.Millisecond: 5} {
		got, usual := paced(period), memberlist.DefaultLANConfig()
		for i, d := range [][2]time.Duration{
			{got.ProbeInterval, usual.ProbeInterval},
			{got.ProbeTimeout, usual.ProbeTimeout},
			{got.GossipInterval, usual.GossipInterval},
			{got.PushPullInterval, usual.PushPullInterval},
			{got.GossipToTheDeadTime, usual.GossipToTheDeadTime},
		} {
			if d[0] != d[1]/times {
				t.Errorf("%v: interval %d is %v, want %v", period, i, d[0], d[1]/times)
			}
		}
	}
}

func TestWrongUse(t *testing.T) {
	for args, want := range map[string]string{
		"":                       "want the member's address",
		"127.0.0.1:7001":         "want the member's address",
		"here 1s":                `"here": want an address`,
		"127.0.0.1:0 1s":         `"127.0.0.1:0": want an address`,
		"127.0.0.1:7001 soon":    `"soon": want a duration`,
		"127.0.0.1:7001 -1s":     `"-1s": want a duration`,
		"127.0.0.1:7001 1s more": "want the member's address",
	} {
		if err := run(strings.Fields(args), strings.NewReader(""), io.Discard, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", args, err, want)
		}
	}
}

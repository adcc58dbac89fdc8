// Command library measures members of package gossipnode/member as harness/peers/memberlist measures
// those of hashicorp/memberlist. It runs several in one process, kills one of them, and prints the
// results as JSON.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"gossiprpc/gossipnode/member"
	"gossiprpc/harness/measure/usage"
)

// outcome has the results. Cores and Bytes are measured while nothing happens, before the death.
// Bytes is what a member sends in a second, with the headers of HTTP.
type outcome struct {
	Joined float64 `json:"joined_s"`
	Found  float64 `json:"found_s"` // from the death until the last member was told
	Cores  float64 `json:"cores"`
	Bytes  float64 `json:"bytes_per_s"`
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "library:", err)
		os.Exit(1)
	}
}

// victim is the index of the member that is killed.
const victim = 1

// settle is the time between joining and the measurement, in which news of the last joins dies down.
const settle = 10 * time.Second

// patience is the time limit for joining, and for noticing the death.
const patience = 5 * time.Minute

func run(args []string) error {
	if len(args) != 2 {
		return fmt.Errorf("want NODES and a length of calm, got %v", args)
	}
	nodes, err := strconv.Atoi(args[0])
	if err != nil || nodes < 3 {
		return fmt.Errorf("%q: want a number of nodes, 3 or more", args[0])
	}
	calm, err := time.ParseDuration(args[1])
	if err != nil {
		return err
	}
	var o outcome
	began := time.Now()
	var sent traffic
	all, err := start(nodes, &sent)
	if err != nil {
		return err
	}
	for _, c := range all {
		if err := meet(c, nodes-1); err != nil {
			return err
		}
	}
	o.Joined = time.Since(began).Seconds()
	if err := o.rest(calm, &sent, nodes); err != nil {
		return err
	}
	died := time.Now()
	if err := all[victim].Close(); err != nil {
		return err
	}
	for at, c := range all {
		if at == victim {
			continue
		}
		told, err := notice(c, all[victim].Name())
		if err != nil {
			return err
		}
		o.Found = max(o.Found, told.Sub(died).Seconds())
	}
	return json.NewEncoder(os.Stdout).Encode(o)
}

// start starts the members. All others join through the first one, at the same time. They end with the
// process.
func start(nodes int, sent *traffic) ([]*member.Cluster, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	all := make([]*member.Cluster, nodes)
	join := func(at int, seeds ...string) error {
		l, err := sent.listen(ctx)
		if err != nil {
			return err
		}
		all[at], err = member.Join(ctx, member.Config{
			Listener: l, Dial: sent.dial, Logger: slog.New(slog.DiscardHandler), Seeds: seeds,
		})
		return err
	}
	if err := join(0); err != nil {
		return nil, err
	}
	var others errgroup.Group
	for at := 1; at < nodes; at++ {
		others.Go(func() error { return join(at, all[0].Name()) })
	}
	return all, others.Wait()
}

// meet waits until a member has been told of so many others.
func meet(c *member.Cluster, others int) error {
	late := time.After(patience)
	for known := map[string]bool{}; len(known) < others; {
		select {
		case e, open := <-c.Events():
			if !open {
				return fmt.Errorf("%s has ended: %w", c.Name(), c.Close())
			}
			known[e.Name] = true
		case <-late:
			return fmt.Errorf("%s knows %d of %d others after %v", c.Name(), len(known), others, patience)
		}
	}
	return nil
}

// rest measures what the members use while nothing happens.
func (o *outcome) rest(calm time.Duration, sent *traffic, nodes int) error {
	time.Sleep(settle) //nolint:forbidigo // the same for both libraries, and neither tells when it is at rest
	before, err := usage.Of(os.Getpid())
	if err != nil {
		return err
	}
	bytes := sent.Load()
	time.Sleep(calm) //nolint:forbidigo // the length of the measurement
	after, err := usage.Of(os.Getpid())
	if err != nil {
		return err
	}
	o.Cores = (after.CPU - before.CPU).Seconds() / calm.Seconds()
	o.Bytes = float64(sent.Load()-bytes) / calm.Seconds() / float64(nodes)
	return nil
}

// notice returns when a member was told that the victim has failed. No other member may have failed.
func notice(c *member.Cluster, victim string) (time.Time, error) {
	late := time.After(patience)
	for {
		select {
		case e, open := <-c.Events():
			switch {
			case !open:
				return time.Time{}, fmt.Errorf("%s has ended: %w", c.Name(), c.Close())
			case e.Name == victim && e.State == member.Failed:
				return e.Since, nil
			case e.State == member.Failed:
				return time.Time{}, fmt.Errorf("%s was told that %s has failed, which runs", c.Name(), e.Name)
			}
		case <-late:
			return time.Time{}, errors.New(c.Name() + " was not told of the death")
		}
	}
}

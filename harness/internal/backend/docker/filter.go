package docker

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"golang.org/x/sync/errgroup"

	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/place"
)

// packetFilter is a helper container that drops packets in another container's network namespace. It runs the command
// internal/packets, and exits when its input is closed. Its rules last as long as the namespace.
type packetFilter struct {
	name      string // container name; "": the engine chooses one
	container string // ID; "" until it is created
	link      place.Link
	answers   *bufio.Reader // nil until it runs
	complaint chan []byte   // receives its standard error when it has ended
}

// filterRules is a line of the helper's input.
type filterRules struct {
	Drop      map[string]float64 // fraction of packets to drop, by the sender's IP address
	Unplugged bool
}

// start starts the helper in a network, such as "container:ID".
func (f *packetFilter) start(ctx context.Context, engine *client.Client, b *Backend, network string) error {
	create, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience) // see makeContainer
	defer cancel()
	config := attachable(b.image(), b.prefix(), "packets")
	config.User = "0" // other users get no capabilities
	made, err := engine.ContainerCreate(create, client.ContainerCreateOptions{
		Name: f.name, Config: config, HostConfig: &container.HostConfig{
			AutoRemove: true, NetworkMode: container.NetworkMode(network),
			CapDrop: []string{"ALL"}, CapAdd: []string{"NET_ADMIN"},
		},
	})
	if err != nil {
		return err
	}
	f.container = made.ID
	if f.link, err = attach(ctx, engine, f.container); err != nil {
		return err
	}
	f.answers, f.complaint = bufio.NewReader(f.link.Out), make(chan []byte, 1)
	go func() {
		text, _ := io.ReadAll(f.link.Err) // set reports why the connection has ended
		f.complaint <- text
		close(f.complaint)
	}()
	return nil
}

// set replaces the rules, and returns when they apply.
func (f *packetFilter) set(ctx context.Context, r filterRules) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	defer context.AfterFunc(ctx, f.link.Break)()
	err := json.NewEncoder(f.link.In).Encode(r)
	if _, errAnswer := f.answers.ReadString('\n'); err != nil || errAnswer != nil {
		return errors.Join(ctx.Err(), fmt.Errorf("the packet filter has ended: %s", bytes.TrimSpace(<-f.complaint)))
	}
	return nil
}

// remove removes the helper's container. It is safe to call if start has failed or was never called.
func (f *packetFilter) remove(ctx context.Context, engine *client.Client) error {
	if f.answers != nil {
		defer f.link.Break()
	}
	if f.container == "" {
		return nil
	}
	return removeContainer(ctx, engine, f.container)
}

// trials caches the result of [Backend.Missing] for each engine and image.
var trials sync.Map

// Missing returns why the backend's clusters cannot drop packets, or nil if they can. The first call tries a filter
// out in a container without a network.
func (b *Backend) Missing() error {
	trial, _ := trials.LoadOrStore([2]string{b.Host, b.image()}, sync.OnceValue(func() error {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		engine, err := b.Connect(ctx)
		if err != nil {
			return err
		}
		var f packetFilter
		if err = f.start(ctx, engine, b, "none"); err == nil {
			err = f.set(ctx, filterRules{Drop: map[string]float64{loopback.String(): 0.5}, Unplugged: true})
		}
		if err = errors.Join(err, f.remove(ctx, engine), engine.Close()); err != nil {
			return fmt.Errorf("containers drop packets only with nftables in the engine's kernel, and with the program "+
				"packets in the image %s, which `go tool mage image` builds: %w", b.image(), err)
		}
		return nil
	}))
	return trial.(func() error)()
}

// Disturb implements [cluster.Network]. All filters get their rules at the same time.
func (g *ground) Disturb(ctx context.Context, f cluster.Faults) error {
	if !g.filtered {
		return g.part(ctx, f)
	}
	g.faults, g.lazy = f, false
	boxes := g.running()
	if err := each(boxes, func(b *processContainer) error { return g.startFilter(ctx, b) }); err != nil {
		return err
	}
	var setting errgroup.Group
	for _, to := range boxes {
		r := filterRules{Drop: map[string]float64{}, Unplugged: f.Unplugged[to.role.Name]}
		for _, from := range boxes {
			if share := f.Share(from.role, to.role); share > 0 {
				r.Drop[from.ip] = share
			}
		}
		setting.Go(func() error {
			if err := to.filter.set(ctx, r); err != nil {
				return fmt.Errorf("container %s: %w", to.host, err)
			}
			return nil
		})
	}
	return setting.Wait()
}

// startFilter starts a container's filter, unless it runs already.
func (g *ground) startFilter(ctx context.Context, b *processContainer) error {
	if b.filter.answers != nil {
		return nil
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	b.filter.name = b.host + "-filter"
	if err := b.filter.start(ctx, g.engine, g.backend, "container:"+b.container); err != nil {
		return fmt.Errorf("start the packet filter of %s: %w", b.host, err)
	}
	return nil
}

// running returns the containers that the harness is connected to.
func (g *ground) running() (boxes []*processContainer) {
	for _, b := range g.boxes {
		if b.Shell != nil && b.Lost() == nil {
			boxes = append(boxes, b)
		}
	}
	return boxes
}

// Sent implements [cluster.Wired]. The harness's own calls use loopback, and do not count.
func (g *ground) Sent(ctx context.Context) (sum int64, _ error) {
	if !g.filtered { // partitions replace the interfaces, with their counters
		return 0, nil
	}
	for _, b := range g.running() {
		if b.role.Node == 0 {
			continue
		}
		text, err := b.Ask(ctx, "cat /sys/class/net/eth0/statistics/tx_bytes")
		if err != nil {
			return 0, err
		}
		sent, err := strconv.ParseInt(string(bytes.TrimSpace(text)), 10, 64)
		if err != nil {
			return 0, fmt.Errorf("bytes that %s has sent: %w", b.host, err)
		}
		sum += sent
	}
	return sum, nil
}

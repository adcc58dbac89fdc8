package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/dockerio"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/place"
)

func taken(what, name string) error {
	return fmt.Errorf("%w: the %s %s exists already. If another run is active, set another name prefix "+
		"(PREFIX=...). If not, `go tool mage docker:clean` removes it", ErrTaken, what, name)
}

// loopback is the address at which the monitor's port is published for the harness.
var loopback = netip.MustParseAddr("127.0.0.1")

// scratch is a container's folder for logs and records. It is in memory, because the harness reads the logs several
// times a second, and some engines have a slow file system in user space.
const scratch = "/tmp/run"

// makeContainer creates and starts a process's container, and attaches to its shell.
func (g *ground) makeContainer(ctx context.Context, b *processContainer) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	config := attachable(cmp.Or(g.backend.Instead[b.role.Name].Image, g.backend.image()), g.backend.prefix(), "bash")
	host := &container.HostConfig{AutoRemove: true, NetworkMode: container.NetworkMode(g.prefix + "network")}
	if b.role.Kind == cluster.Own || b.role.Kind == cluster.Contestant {
		config.Image, host.Init = g.backend.OwnImage, new(false) // the shell must be the first process: see open
	}
	if b.role.Kind == cluster.Contestant {
		config.User, host.CapAdd = g.contestant.User, g.contestant.Capabilities
	}
	if b.role.Kind != cluster.Own { // a user's node may print more than fits in memory
		host.Tmpfs = map[string]string{scratch: "exec,mode=1777"}
	}
	if b.role.Name == harness.Monitor { // see box.Dial
		port := b.port()
		config.ExposedPorts = network.PortSet{port: {}}
		host.PortBindings = network.PortMap{port: {{HostIP: loopback}}}
	}
	// Do not cancel this request with ctx. The engine might still create the container, and its ID
	// would be lost.
	create, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	made, err := g.engine.ContainerCreate(create, client.ContainerCreateOptions{
		Name: b.host, Config: config, HostConfig: host,
		// The original looks up monitor-node, provider-node and node1, so the aliases have no
		// prefix.
		NetworkingConfig: &network.NetworkingConfig{EndpointsConfig: map[string]*network.EndpointSettings{
			g.prefix + "network": {Aliases: []string{strings.TrimPrefix(b.host, g.prefix)}},
		}},
	})
	if cerrdefs.IsConflict(err) || cerrdefs.IsAlreadyExists(err) {
		return taken("container", b.host)
	}
	if err != nil {
		return fmt.Errorf("make container %s: %w", b.host, err)
	}
	b.container = made.ID
	if err := g.open(ctx, b); err != nil {
		return fmt.Errorf("start container %s: %w", b.host, err)
	}
	b.network = g.home
	return g.locate(ctx, b)
}

// attachable describes a container whose program ends when its input is closed, and so at the latest with the harness.
func attachable(image, label, program string) *container.Config {
	return &container.Config{
		Image: image, Entrypoint: []string{program}, Labels: map[string]string{Label: label},
		OpenStdin: true, StdinOnce: true, AttachStdin: true, AttachStdout: true, AttachStderr: true,
	}
}

// attach starts a container, and connects to its program.
func attach(ctx context.Context, engine *client.Client, id string) (place.Link, error) {
	attached, err := engine.ContainerAttach(ctx, id, client.ContainerAttachOptions{
		Stream: true, Stdin: true, Stdout: true, Stderr: true,
	})
	if err != nil {
		return place.Link{}, err
	}
	if _, err := engine.ContainerStart(ctx, id, client.ContainerStartOptions{}); err != nil {
		attached.Close()
		return place.Link{}, err
	}
	return dockerio.Link(attached.HijackedResponse), nil
}

// open starts a container, and connects to its shell.
func (g *ground) open(ctx context.Context, b *processContainer) error {
	shell, err := attach(ctx, g.engine, b.container)
	if err != nil {
		return err
	}
	b.Shell = &place.Shell{Name: "container " + b.host, Run: g.run, Temp: scratch}
	b.OwnContainer = b.role.Kind == cluster.Own || b.role.Kind == cluster.Contestant
	if b.role.Kind == cluster.Own {
		b.Temp = "/tmp"
	}
	err = b.Connect(ctx, shell)
	if err == nil && b.role.Kind == cluster.Original { // the Python monitor writes results to its working directory
		_, err = b.Ask(ctx, `ln -s "$PWD/results.txt" `+b.Path("results.txt"))
	}
	return err
}

// locate finds out a container's IP address, and at which address this machine reaches its published port.
func (g *ground) locate(ctx context.Context, b *processContainer) error {
	found, err := g.engine.ContainerInspect(ctx, b.container, client.ContainerInspectOptions{})
	if err != nil {
		return fmt.Errorf("inspect container %s: %w", b.host, err)
	}
	if s := found.Container.NetworkSettings; s != nil {
		for _, n := range s.Networks {
			b.ip = n.IPAddress.String()
		}
		if bindings := s.Ports[b.port()]; len(bindings) > 0 && isLocal(g.engine) {
			b.published = net.JoinHostPort(loopback.String(), bindings[0].HostPort)
		}
	}
	return nil
}

func (b *processContainer) port() network.Port {
	return network.MustParsePort(strconv.Itoa(b.role.UsualPort()))
}

// removeContainer removes a container and waits until it is gone. It is not an error if the engine
// is already removing the container.
func removeContainer(ctx context.Context, engine *client.Client, id string) error {
	_, err := engine.ContainerRemove(ctx, id, client.ContainerRemoveOptions{Force: true, RemoveVolumes: true})
	if err == nil || cerrdefs.IsNotFound(err) {
		return nil
	}
	if !cerrdefs.IsConflict(err) {
		return fmt.Errorf("remove container %s: %w", id, err)
	}
	return live.Poll(ctx, "container "+id+" to be removed", func() (bool, error) {
		_, err := engine.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
		return cerrdefs.IsNotFound(err), nil
	})
}

// Clean removes all containers and networks that have [Label] and this prefix, even those of
// running clusters, and prints their names. An empty prefix matches all. host is the same as in
// [Backend].
func Clean(ctx context.Context, host, prefix string, out io.Writer) (err error) {
	engine, err := Dial(ctx, host)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, engine.Close()) }()
	label := Label
	if prefix != "" {
		label += "=" + strings.ToLower(prefix)
	}
	labelled := client.Filters{}.Add("label", label)
	containers, err := engine.ContainerList(ctx, client.ContainerListOptions{All: true, Filters: labelled})
	if err != nil {
		return fmt.Errorf("list containers: %w", err)
	}
	for _, c := range containers.Items {
		fmt.Fprintf(out, "removing container %s\n", strings.TrimPrefix(strings.Join(c.Names, " "), "/"))
		err = errors.Join(err, removeContainer(ctx, engine, c.ID))
	}
	networks, errList := engine.NetworkList(ctx, client.NetworkListOptions{Filters: labelled})
	if errList != nil {
		return errors.Join(err, fmt.Errorf("list networks: %w", errList))
	}
	for _, n := range networks.Items {
		fmt.Fprintf(out, "removing network %s\n", n.Name)
		kept, errRemove := removeNetwork(ctx, engine, n.ID)
		if err = errors.Join(err, errRemove); kept {
			fmt.Fprintln(out, "Docker keeps this empty network until it restarts. Runs can still use it.")
		}
	}
	return err
}

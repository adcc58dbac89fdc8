// Package docker runs clusters as the original's README does. Each process has its own container.
// The containers share a network, where the engine's DNS resolves their names.
//
// [Backend.Start] takes a harness.ClusterSpec and returns a harness.Cluster. It writes each
// process's standard output and error to files in the run's folder. A container itself runs only a
// shell. That shell starts the process, so it can be killed and restarted while the
// container, its name and its files stay. A helper container beside it drops packets: see filter.go.
//
// All containers and networks of a backend have the label [Label], and the backend never touches
// any others. The shells read from the harness: when the harness ends, they end too, and the engine
// removes their containers. A network may be left behind, which the next start or [Clean] removes.
package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/client"
	"github.com/moby/moby/client/pkg/versions"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/support/tools"
)

// Label is the label of all containers and networks that a backend creates. Its value is the
// backend's prefix.
const Label = "gossiprpc.harness"

// Reasons why a cluster cannot be started. The returned errors wrap one of these and the cause.
var (
	ErrNoEngine     = errors.New("no docker engine answers")
	ErrEngineTooOld = errors.New("docker engine too old")
	ErrNoImage      = errors.New("no such image")
	ErrTaken        = errors.New("name taken")
)

// leastAPI is the oldest engine API that the backend was tested with (Docker 20.10).
const leastAPI = "1.41"

// Backend starts clusters in containers. The zero value is ready to use, and the comments on the
// fields name the defaults. Backend is safe for concurrent use. Further clusters with the same prefix
// get a number after it. Programs that run at the same time need different prefixes.
type Backend struct {
	Image  string // image with the three commands; default: "gossip"
	Prefix string // prefix of container and network names, and so of node names; default: "gossip-run-"
	Host   string // engine, such as unix:///var/run/docker.sock; default: the one that the docker command uses

	// Follow copies flight records to the run's folder while they grow, for a live view. Otherwise
	// they are copied when the cluster is closed.
	Follow bool

	// Flags are additional flags for all processes of this project.
	Flags []string
	// Configs has the texts of the config files of monitor, provider, node1 and node2, by their names in config_files.
	Configs map[string][]byte

	// Own describes the user's nodes, which run in place of ours. OwnImage is the image with their
	// program, and must contain bash.
	Own      *usernode.Nodes
	OwnImage string

	// Instead maps names of processes to the programs that run in their place.
	Instead map[string]Program
}

// Program is a program that is not part of this project, such as the original. It must listen on
// the port of the process that it replaces, and use its container's name as its own.
type Program struct {
	Image   string   // image, which must contain bash
	Command []string // command, run in the image's working directory
	Typed   string   // line to type once the program and its seed listen, such as "connect"; "": none
}

// Name returns "docker".
func (b *Backend) Name() string { return "docker" }

// RunsUsersNode reports whether the node with this number, of so many at the start, runs a program that the user wrote.
func (b *Backend) RunsUsersNode(number, nodes int) bool { return b.Own.Has(number, nodes) }

// Cannot implements [harness.Limited].
func (b *Backend) Cannot() []string {
	if b.Missing() != nil {
		return []string{"cut", "loss"}
	}
	return nil
}

func (b *Backend) image() string { return cmp.Or(b.Image, "gossip") }

// prefix returns the prefix of names. The default is not "gossip-", because docker-compose.yml
// already has a network gossip-network. It is in lower case, like the names that the processes give themselves.
func (b *Backend) prefix() string { return strings.ToLower(cmp.Or(b.Prefix, "gossip-run-")) }

// Beside returns a backend with another prefix, whose clusters can run at the same time as those of b.
func (b *Backend) Beside() *Backend {
	other := *b
	other.Prefix = b.prefix() + "2-"
	return &other
}

// reserved has the prefixes of the clusters that this program runs.
var reserved sync.Map

// reserve returns a prefix that no other cluster of this program has, and a function that frees it.
func (b *Backend) reserve() (prefix string, free func()) {
	prefix = b.prefix()
	for number := 2; ; number++ {
		if _, taken := reserved.LoadOrStore(prefix, true); !taken {
			return prefix, func() { reserved.Delete(prefix) }
		}
		prefix = fmt.Sprintf("%sc%d-", b.prefix(), number)
	}
}

// validPrefix allows no dot, because a node's own name ends at the first dot.
var validPrefix = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9_-]{0,99}$`)

// Available returns nil if an engine answers and has the image. Otherwise the error wraps
// [ErrNoEngine], [ErrEngineTooOld] or [ErrNoImage].
func (b *Backend) Available(ctx context.Context) error {
	engine, err := b.Connect(ctx)
	if err != nil {
		return err
	}
	return engine.Close()
}

// Connect is like Available, but also returns the connection to the engine.
func (b *Backend) Connect(ctx context.Context) (*client.Client, error) {
	if !validPrefix.MatchString(b.prefix()) {
		return nil, fmt.Errorf("prefix %q: want a letter or digit, then letters, digits, '-' and '_', at most 100",
			b.prefix())
	}
	engine, err := Dial(ctx, b.Host)
	if err != nil {
		return nil, err
	}
	err = findImage(ctx, engine, b.image(), "`go tool mage image` builds it")
	if err == nil && b.OwnImage != "" {
		err = findImage(ctx, engine, b.OwnImage, "build or pull the image with your program first")
	}
	if err != nil {
		return nil, errors.Join(err, engine.Close())
	}
	return engine, nil
}

// findImage returns [ErrNoImage] with the advice if the engine lacks an image. It also searches the list of images, for
// the same reason as [tools.InspectImage].
func findImage(ctx context.Context, engine *client.Client, name, advice string) error {
	if _, err := engine.ImageInspect(ctx, name); !cerrdefs.IsNotFound(err) {
		return err
	}
	named := client.Filters{}.Add("reference", tools.Tagged(name))
	listed, err := engine.ImageList(ctx, client.ImageListOptions{Filters: named})
	if err == nil && len(listed.Items) == 0 {
		return fmt.Errorf("%w: %s; %s", ErrNoImage, name, advice)
	}
	return err
}

// Dial connects to an engine. host is the same as in [Backend]. The error wraps [ErrNoEngine] or
// [ErrEngineTooOld].
func Dial(ctx context.Context, host string) (*client.Client, error) {
	engine, err := newClient(ctx, host)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoEngine, err)
	}
	ping, err := engine.Ping(ctx, client.PingOptions{NegotiateAPIVersion: true})
	switch {
	case ping.APIVersion != "" && versions.LessThan(ping.APIVersion, leastAPI):
		err = fmt.Errorf("%w: it supports API %s, want %s or newer (Docker 20.10)", ErrEngineTooOld,
			ping.APIVersion, leastAPI)
	case err != nil:
		err = fmt.Errorf("%w: %w", ErrNoEngine, err)
	default:
		return engine, nil
	}
	return nil, errors.Join(err, engine.Close())
}

var _ harness.Backend = (*Backend)(nil)

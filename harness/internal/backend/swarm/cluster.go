package swarm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/docker"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/internal/admission"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

const (
	// upLimit is how long the tasks of a stack may take to start. The swarm manager places, pulls
	// and starts them one after the other.
	upLimit     = 3 * time.Minute
	removeLimit = 2 * time.Minute
	nodePort    = 5000
	dataDir     = "/home/app_user/data" // the monitor's results, on a volume
)

// stackCluster is a cluster that a stack runs. It is used from one goroutine.
type stackCluster struct {
	backend *Backend
	engine  *client.Client
	spec    harness.ClusterSpec
	names   []string

	running map[string]task // by process, without those that the harness has ended
	ended   map[string]bool // the containers that the harness has ended, and whose output it has saved
	leaving map[string]task // paused nodes that leave when they are resumed
	paused  map[string]bool

	menu   client.HijackedResponse
	output string // file for the output of the menu
	reader sync.WaitGroup

	client *xmlrpc.Client
	live.Servers
	close func() error
}

// Start implements [harness.Backend].
func (b *Backend) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	c, err := b.start(ctx, s, true)
	if err != nil {
		return nil, err
	}
	return c, nil
}

// start deploys a stack. If its tasks are held, only the harness starts their processes.
func (b *Backend) start(ctx context.Context, s harness.ClusterSpec, held bool) (*stackCluster, error) {
	if s.TLS {
		return nil, fmt.Errorf("tls=on: %w: the stack has no certificates", harness.ErrUnsupported)
	}
	if s.Member != "" {
		return nil, fmt.Errorf("memberlist: %w: the stack runs only this project's programs", harness.ErrUnsupported)
	}
	key, err := live.ReadKey(s.Key)
	if err != nil {
		return nil, err
	}
	engine, err := b.connect(ctx)
	if err != nil {
		return nil, err
	}
	calls, err := live.NewClient(admission.Settings{Secret: key}, nil)
	if err != nil {
		return nil, errors.Join(err, engine.Close())
	}
	c := &stackCluster{
		backend: b, engine: engine, spec: s, client: calls,
		running: map[string]task{}, ended: map[string]bool{}, leaving: map[string]task{}, paused: map[string]bool{},
		output: filepath.Join(s.Dir, "monitor.out"),
	}
	for i := range s.Nodes {
		c.names = append(c.names, "node"+strconv.Itoa(i+1))
	}
	c.close = sync.OnceValue(c.remove)
	c.Processes = c
	c.Monitor.Client, c.Provider.Client = calls, calls
	if err := c.start(ctx, key, held); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Up deploys a stack, and leaves it running once all nodes have heard of each other.
func (b *Backend) Up(ctx context.Context, s harness.ClusterSpec) error {
	c, err := b.start(ctx, s, false)
	if err != nil {
		return err
	}
	err = poll(ctx, "all nodes to have heard of each other", upLimit, func() (bool, error) {
		missing, err := c.Joined(ctx)
		return len(missing) == 0, err
	})
	if err != nil {
		return errors.Join(err, c.Close())
	}
	c.letGo()
	return c.engine.Close()
}

func (c *stackCluster) start(ctx context.Context, key string, held bool) error {
	if err := c.backend.deploy(ctx, c.spec, key, held); err != nil {
		return err
	}
	everyone := c.Nodes()
	if !c.spec.Alone() {
		everyone = append(everyone, harness.Monitor, harness.Provider)
	}
	tasks, err := c.awaitTasks(ctx, everyone)
	if err != nil {
		return err
	}
	c.note(tasks)
	if held {
		err = c.release(ctx, tasks)
	}
	if err != nil || c.spec.Alone() {
		return err
	}
	if err := c.attach(ctx); err != nil {
		return err
	}
	for _, name := range c.names {
		if err := c.AwaitAskedIn(ctx, name, c.Address(name)); err != nil {
			return err
		}
	}
	return nil
}

// attach connects to the monitor's terminal.
func (c *stackCluster) attach(ctx context.Context) error {
	attached, err := c.engine.ContainerAttach(ctx, c.running[harness.Monitor].container, client.ContainerAttachOptions{
		Stream: true, Stdin: true, Stdout: true, Stderr: true, Logs: true,
	})
	if err != nil {
		return fmt.Errorf("attach to the monitor: %w", err)
	}
	file, err := os.Create(c.output)
	if err != nil {
		attached.HijackedResponse.Close()
		return err
	}
	c.menu = attached.HijackedResponse
	c.reader.Go(func() {
		defer file.Close()
		_, _ = io.Copy(file, c.menu.Reader) // an interrupted stream is treated like one that has ended
	})
	return nil
}

// remove removes the stack. It works in any state of the stack.
func (c *stackCluster) remove() error {
	// Clean up even if the run's own context has ended.
	ctx, cancel := context.WithTimeout(context.Background(), removeLimit)
	defer cancel()
	failed := c.saveLogs(ctx)
	c.letGo()
	return errors.Join(failed, c.backend.down(ctx, c.engine), c.engine.Close())
}

// letGo closes all connections to the stack's processes.
func (c *stackCluster) letGo() {
	c.client.Close()
	if c.menu.Conn != nil {
		c.menu.Close()
	}
	c.reader.Wait()
}

// saveLogs saves the output of each task that the harness has not ended.
func (c *stackCluster) saveLogs(ctx context.Context) error {
	all := client.ContainerListOptions{All: true, Filters: ofStack(c.backend.stack())}
	found, err := c.engine.ContainerList(ctx, all)
	if err != nil {
		return fmt.Errorf("list containers: %w", err)
	}
	slices.SortFunc(found.Items, byCreation)
	var failed error
	for _, item := range found.Items {
		name := c.processOf(item.Labels)
		if name == harness.Monitor || name == "" || c.ended[item.ID] {
			continue // attach saves the monitor's output
		}
		failed = errors.Join(failed, c.saveLog(ctx, item.ID, name))
	}
	return failed
}

func (c *stackCluster) saveLog(ctx context.Context, container, name string) (err error) {
	path := filepath.Join(c.spec.Dir, name)
	logs, err := c.engine.ContainerLogs(ctx, container, client.ContainerLogsOptions{ShowStdout: true, ShowStderr: true})
	if err != nil {
		return fmt.Errorf("read the log of container %s: %w", container, err)
	}
	defer func() { err = errors.Join(err, logs.Close()) }()
	var files [2]*os.File
	for i, ending := range []string{".out", ".log"} {
		if files[i], err = os.OpenFile(path+ending, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644); err != nil {
			return err
		}
		defer files[i].Close()
	}
	_, err = stdcopy.StdCopy(files[0], files[1], logs)
	return err
}

// Close implements [harness.Cluster].
func (c *stackCluster) Close() error { return c.close() }

// Nodes implements [harness.Cluster].
func (c *stackCluster) Nodes() []string { return slices.Clone(c.names) }

// Address implements [harness.Cluster].
func (c *stackCluster) Address(node string) gossip.Address {
	if !slices.Contains(c.names, node) {
		return ""
	}
	return gossip.Address(net.JoinHostPort(node, strconv.Itoa(nodePort)))
}

func (c *stackCluster) Menu(_ context.Context, line string) error {
	_, err := io.WriteString(c.menu.Conn, line+"\n")
	return err
}

func (c *stackCluster) MenuOutput(context.Context) (string, error) {
	text, err := os.ReadFile(c.output)
	return string(text), err
}

func (c *stackCluster) Results(ctx context.Context) (text, records []byte, err error) {
	if c.spec.Alone() {
		return nil, nil, nil
	}
	text, errText := c.read(ctx, "results.txt")
	records, errRecords := c.read(ctx, "results.jsonl")
	return text, records, errors.Join(errText, errRecords)
}

func (c *stackCluster) read(ctx context.Context, file string) ([]byte, error) {
	return docker.ReadFile(ctx, c.engine, c.running[harness.Monitor].container, dataDir+"/"+file)
}

// ReadStates implements [live.Processes].
func (c *stackCluster) ReadStates(ctx context.Context) ([]byte, error) {
	return c.read(ctx, "states.json")
}

// RemoveStates implements [live.Processes].
func (c *stackCluster) RemoveStates(ctx context.Context) error {
	return c.exec(ctx, c.running[harness.Monitor], "rm", "-f", dataDir+"/states.json")
}

// Awaits implements [live.Processes].
func (c *stackCluster) Awaits(ctx context.Context, name string) (string, error) {
	t, ok := c.running[name]
	if !ok {
		return "", fmt.Errorf("%s is not running", name)
	}
	return live.Awaits(ctx, c.node(name, t))
}

// View implements [live.Processes].
func (c *stackCluster) View(ctx context.Context, name string) (harness.View, error) {
	t, ok := c.running[name]
	if !ok || c.paused[name] {
		return harness.View{}, nil
	}
	return live.ViewOf(ctx, c.node(name, t))
}

func (c *stackCluster) node(name string, t task) wire.Node {
	return wire.Node{Client: c.client, HostPort: t.hostPort(name)}
}

// Running implements [live.Processes].
func (c *stackCluster) Running() []live.Node {
	var nodes []live.Node
	for _, name := range c.names {
		if t, ok := c.running[name]; ok {
			nodes = append(nodes, live.Node{Name: name, Address: c.Address(name), Started: t.started})
		}
	}
	return nodes
}

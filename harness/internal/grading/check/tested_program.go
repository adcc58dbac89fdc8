package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"gossiprpc/harness/internal/backend/child"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/backend/usernode"
	"gossiprpc/harness/internal/grading/check/judge"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

const host = "127.0.0.1"

// noInput is a line for the shell. After it, a program that reads its input gets the end at once.
const noInput = "exec </dev/null\n"

// TooMuchOutput begins the hint for a program whose output has reached the limit.
const TooMuchOutput = "The program prints too much"

// logOf returns the file with the program's output in one of steps 1 to 6.
func (c *runningCheck) logOf(step int) string {
	return filepath.Join(c.options.Folder, "step"+strconv.Itoa(step)+".log")
}

// fullLog returns a hint if the program's output has reached its limit in a step, or in that step's run.
// The program cannot say so itself any more.
func (c *runningCheck) fullLog(step int, run string) string {
	logs, limit := []string{c.logOf(step)}, cmp.Or(c.options.MaxLog, usernode.MaxLog)
	for i := 1; run != "" && i <= ClusterSize; i++ {
		logs = append(logs, filepath.Join(run, fmt.Sprintf("node%d.log", i)))
	}
	for _, log := range logs {
		if info, err := os.Stat(log); err == nil && info.Size() >= limit {
			return fmt.Sprintf("%s: its output has reached the limit of %d MB.", TooMuchOutput, limit>>20)
		}
	}
	return ""
}

// newStepEnvironment returns a stage with monitor, provider and some peers. The program has not been started.
func (c *runningCheck) newStepEnvironment(ctx context.Context, step, peers int) (*stepEnvironment, error) {
	client, err := xmlrpc.NewClient(xmlrpc.DefaultClientOptions())
	if err != nil {
		return nil, err
	}
	s := &stepEnvironment{
		params: c.params, nodes: c.nodes, draw: rand.New(rand.NewPCG(c.options.Seed, uint64(step))), client: client,
		log: c.logOf(step), mark: newMark(), began: time.Now(),
		servers: map[gossip.Address]string{}, changed: make(chan struct{}, 1),
		absent: map[string]unavailability{}, back: map[string]chan struct{}{},
	}
	s.ctx, s.cancel = context.WithCancel(ctx)
	if s.http, err = s.newServer(); err != nil {
		return nil, err
	}
	for _, name := range []string{judge.Monitor, judge.Provider} {
		if _, err := s.listen(name); err != nil {
			return nil, errors.Join(err, s.close())
		}
	}
	if err := s.addPeers(peers); err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

// start starts the program, and waits until it has registered. The first peer is its seed.
func (s *stepEnvironment) start() error {
	ports, err := local.FreePorts(s.ctx, 1)
	if err != nil {
		return err
	}
	s.address = gossip.Address(net.JoinHostPort(host, strconv.Itoa(ports[0])))
	s.enter()
	names := s.names()
	path, args := usernode.Shell(noInput + s.nodes.Command(usernode.Place{
		Host: host, Port: ports[0], Seed: string(names[judge.Seed]), Monitor: string(names[judge.Monitor]),
		Provider: string(names[judge.Provider]), Parameters: s.params,
	}))
	log, err := os.Create(s.log)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.Command(path, args...) //nolint:noctx // it ends with the stage
	cmd.Env = append(os.Environ(), usernode.Unbuffered, marker+s.mark)
	cmd.Stdout, cmd.Stderr = log, log
	s.mu.Lock()
	s.began = time.Now()
	s.mu.Unlock()
	if s.program, err = child.StartTree(cmd); err != nil {
		return err
	}
	return s.await(0, judge.Registers)
}

// errPortTaken is the error of a program that has ended while another one listens on its port.
var errPortTaken = errors.New("the command has ended, but a program listens on the node's port: " +
	"does the command leave it in the background?")

// reach connects to the program's address.
func (s *stepEnvironment) reach() error {
	dialer := net.Dialer{Timeout: time.Second}
	conn, err := dialer.DialContext(s.ctx, "tcp", string(s.address))
	if err != nil {
		return err
	}
	return conn.Close()
}

// listens waits until the program accepts connections.
func (s *stepEnvironment) listens() error {
	return s.await(0, func(judge.Transcript) *judge.Complaint {
		if err := s.reach(); err != nil {
			return &judge.Complaint{
				Expected: fmt.Sprintf("the program listens on %s", s.address), Came: err.Error(),
				Hint: "The program must serve XML-RPC on {port}, on 127.0.0.1 or on all addresses.",
			}
		}
		return nil
	})
}

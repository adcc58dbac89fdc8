package ssh

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"gossiprpc/harness"
	"gossiprpc/harness/internal/backend/cluster"
	"gossiprpc/harness/internal/backend/live"
	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/harness/internal/backend/usernode"
)

// host is a computer, with the shell that the harness holds open there.
type host struct {
	*place.Shell // nil before the first connection

	name    string     // destination for ssh
	reached netip.Addr // at which ssh has reached it; a name in ssh's config would mean nothing to the other hosts
	ip      string     // at which the other hosts call it
	run     string     // the run's folder
	program string     // see [Backend.Program]
}

// options make ssh fail instead of asking or hanging. The connection may use one of the user's, but is never
// their master, because its end would close them. All else comes from the user's own config.
var options = strings.Fields("-T -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=5 " +
	"-o ControlMaster=no -o ClearAllForwardings=yes -o RemoteCommand=none --")

const programFile = "gossiprpc"

// open connects to the host, and copies the program there.
func (h *host) open(ctx context.Context) error {
	shell := &place.Shell{Name: h.name, Run: h.run, Temp: `"${TMPDIR:-/tmp}"`}
	cmd := exec.Command("ssh", slices.Concat(options, []string{h.name, "bash"})...) //nolint:noctx // Close ends it
	if err := shell.Open(ctx, cmd); err != nil {
		return fmt.Errorf("%w (want that `ssh %s bash` works without a question)", err, h.name)
	}
	h.Shell = shell
	facts, err := h.Ask(ctx, `unset "${!GOSSIP_@}"; echo $(uname -sm) $SSH_CONNECTION`)
	if err != nil {
		return err
	}
	var system, processor, client, server string
	if _, err := fmt.Sscan(string(facts), &system, &processor, &client, &client, &server); err != nil {
		return fmt.Errorf("%s: want its system and $SSH_CONNECTION, got %q", h.name, facts)
	}
	if h.reached, err = netip.ParseAddr(server); err != nil {
		return fmt.Errorf("%s: $SSH_CONNECTION: %w", h.name, err)
	}
	h.reached = h.reached.Unmap().WithZone("")
	program, err := h.programFor(ctx, system, processor)
	if err != nil {
		return fmt.Errorf("%s has %s on %s: %w", h.name, system, processor, err)
	}
	if err := h.Write(ctx, programFile, program, 0o700); err != nil {
		return err
	}
	if _, err := h.Ask(ctx, usernode.Quote(h.Path(programFile))+" node --help"); err != nil {
		return fmt.Errorf("the program does not run on %w (want a $TMPDIR there that allows programs, and a build "+
			"with CGO_ENABLED=0 if its C library is older)", err)
	}
	return nil
}

// architectures has Go's names of processors that uname calls otherwise.
var architectures = map[string]string{
	"x86_64": "amd64", "aarch64": "arm64", "armv7l": "arm", "i686": "386", "loongarch64": "loong64",
}

// building is held while a program is built and read, because hosts of one kind share its file.
var building sync.Mutex

// programFor returns the program for a kind of computer, as uname describes it.
func (h *host) programFor(ctx context.Context, system, processor string) ([]byte, error) {
	if system != "Linux" {
		return nil, errors.New("want Linux")
	}
	architecture := cmp.Or(architectures[processor], processor)
	if h.program != "" && runtime.GOOS == "linux" && runtime.GOARCH == architecture {
		return os.ReadFile(h.program)
	}
	building.Lock()
	defer building.Unlock()
	built, err := local.BuildForLinux(ctx, architecture)
	if err != nil {
		return nil, fmt.Errorf("this program is for %s on %s, and only a checkout with Go can build another: %w",
			runtime.GOOS, runtime.GOARCH, err)
	}
	return os.ReadFile(built)
}

func (h *host) seat(r cluster.Role, port int) cluster.Seat {
	return cluster.Seat{
		Place: h.Shell, Host: h.ip, Near: h.ip, Port: port, Machine: h.name,
		Command: []string{h.Path(programFile), strings.TrimPrefix(r.Program(), "gossip")},
		Flags:   []string{"--bind", h.ip, "--advertise", h.ip},
	}
}

// probeLimit is how long a connection between two hosts may take.
const probeLimit = 10 * time.Second

// probe lets a provider listen on a port for a moment, and connects to it from another host. Without this check a
// firewall would look like nodes that have failed.
func (h *host) probe(ctx context.Context, port int, from *host) (err error) {
	const log = "probe.log"
	s := h.seat(cluster.Role{Name: harness.Provider}, port)
	p, err := h.Start(ctx, place.Command{
		Args: slices.Concat(s.Command, s.Flags, []string{"--version", "rr", "--port", strconv.Itoa(port)}),
		Dir:  ".", Out: log, Log: log,
	})
	if err != nil {
		return err
	}
	defer func() {
		err = errors.Join(err, h.Signal(place.Kill, p))
		<-p.Ended
	}()
	err = live.Poll(ctx, h.name+" to listen", func() (bool, error) {
		ended := p.HasEnded()
		printed, err := h.Read(ctx, log)
		if ended && err == nil {
			err = fmt.Errorf("%s cannot listen on port %d: %s", h.name, port, bytes.TrimSpace(printed))
		}
		return bytes.Contains(printed, []byte("listening on ")), err
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	conn, err := from.Dial(ctx, net.JoinHostPort(h.ip, strconv.Itoa(port)))
	if err != nil {
		return fmt.Errorf("port %d of %s is closed to %s (%w); FIRST_PORT chooses ports that the firewall leaves open",
			port, h.name, from.name, err)
	}
	return conn.Close()
}

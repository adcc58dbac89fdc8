package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"gossiprpc/harness"
	"gossiprpc/nodes"
)

// Memberlist starts groups of hashicorp/memberlist, with a process for each member. They have no monitor and
// no provider: the verdicts are those of the members.
type Memberlist struct {
	// On is the backend that runs the members. If it is nil, they run on this machine.
	On harness.Backend
}

func (b Memberlist) on() harness.Backend { return cmp.Or[harness.Backend](b.On, &Backend{}) }

// Name returns the name of the backend that runs the members.
func (b Memberlist) Name() string { return b.on().Name() }

// Cannot implements [harness.Limited].
func (b Memberlist) Cannot() []string {
	if b.Name() == "docker" && harness.Can(b.On, "unplug") {
		return []string{harness.Monitor}
	}
	cannot := []string{harness.Monitor, "unplug", harness.LossOfOne} // the members' own transport makes the other faults
	if !harness.Can(b.on(), "pause") {
		return append(cannot, "pause", "resume", "interrupt")
	}
	return cannot
}

// MemberlistModule returns the folder of the module that uses memberlist. It lies in the checkout around the working
// directory, or else in this program's own source.
func MemberlistModule(ctx context.Context) (string, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return "", fmt.Errorf("memberlist needs Go: %w", err)
	}
	root, _ := moduleRoot(ctx) // "" outside of a module
	for _, source := range []string{root, nodes.OwnSource()} {
		module := filepath.Join(source, "harness", "internal", "experiments", "memberlist")
		if _, err := os.Stat(filepath.Join(module, "go.mod")); err == nil && source != "" {
			return module, nil
		}
	}
	return "", errors.New("memberlist needs this project's source, want a checkout as the working directory")
}

// buildMemberlist builds the program of [Memberlist], and returns its path.
func buildMemberlist(ctx context.Context, elsewhere bool) (string, error) {
	module, err := MemberlistModule(ctx)
	if err != nil {
		return "", err
	}
	if elsewhere {
		folder, err := buildIn(ctx, module, forLinux(runtime.GOARCH), "./contest")
		return filepath.Join(folder, "contest"), err
	}
	folder, err := buildIn(ctx, module, nil, "./contest")
	return executable(folder, "contest"), err
}

// Start implements [harness.Backend]. Members ping once in a heartbeat interval.
func (b Memberlist) Start(ctx context.Context, s harness.ClusterSpec) (harness.Cluster, error) {
	if !s.Protocol.Decides() {
		return nil, fmt.Errorf("%s: memberlist runs SWIM only, want $PROTOCOL or swim after the number of nodes",
			s.Protocol.Name)
	}
	var err error
	if s.Member, err = buildMemberlist(ctx, b.Name() != "local"); err != nil {
		return nil, err
	}
	s.Judges = harness.NodesAlone
	return b.on().Start(ctx, s)
}

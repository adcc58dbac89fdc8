package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/gossipnode/process"
	"gossiprpc/gossipnode/protocol"
	"gossiprpc/harness/internal/replay/story"
	"gossiprpc/harness/internal/replay/webfeed"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
	"gossiprpc/internal/viewer"
)

// about describes the run as far as its flight records and the harness's diary tell. If no record
// names the protocol, the returned Spec is zero.
func (r *Run) about(ctx context.Context, diary *diaryReader) (viewer.Run, protocol.Spec, error) {
	d := diary.cluster
	p := catalog.Parameters{Timing: d.Timing, Aligned: true} // nodes that the user wrote have no records that could tell
	nodes, served := 0, false
	for _, l := range r.lives {
		served = served || l.header.Kind != recording.Node
		if d.began(l) {
			nodes++
		}
		if err := l.settings(&p); err != nil {
			return viewer.Run{}, p.Protocol, fmt.Errorf("%s: settings: %w", l.file, err)
		}
	}
	p.Timing = cmp.Or(p.Timing, protocol.DefaultTiming())
	script, err := os.ReadFile(filepath.Join(r.folder, "script.txt"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return viewer.Run{}, p.Protocol, fmt.Errorf("script: %w", err)
	}
	if diary.file == nil {
		nodes = r.namedNodes(ctx)
	}
	about := webfeed.About(p, max(nodes, len(d.Addresses)))
	about.Alone = !served && p.Protocol.Name != "" // nodes name a protocol only if they have no provider
	about.Votes = about.Alone && story.Votes(p.Protocol)
	switch { // processes that were started by hand have no diary
	case diary.first.Action != nil:
		about.Faults = viewer.AllFaults
	case diary.file != nil:
		about.Faults = viewer.SomeFaults
	}
	about.Backend, about.Seed = d.Backend, d.Seed
	if python := d.Python; len(python) > 0 {
		about.Python = &python
	}
	about.Start = cmp.Or(d.Began, r.start).Format(time.RFC3339Nano)
	about.Script, about.Name = string(script), filepath.Base(r.folder)
	return about, p.Protocol, nil
}

// namedNodes returns how many nodes the records name. Without a diary, nothing else tells the size of the cluster.
func (r *Run) namedNodes(ctx context.Context) int {
	named := map[gossip.Address]bool{}
	var note func(machine.Request)
	note = func(request machine.Request) {
		switch request := request.(type) {
		case machine.Message:
			named[request.From] = true
			for _, e := range versionsIn(request) {
				named[e.Address] = true
			}
		case machine.Join:
			named[request.Node] = true
		case machine.Heartbeat:
			named[request.Node] = true
		case machine.Report:
			for _, part := range request.Parts() {
				note(part)
			}
		}
	}
	for _, l := range r.lives {
		if l.header.Kind == recording.Node {
			named[l.header.Self] = true
		}
		_, _ = l.read(ctx, func(rec recording.Record) { // the stream reports a damaged record when it gets there
			if called, ok := rec.Event.(machine.Called); ok {
				note(called.Request)
			}
		})
	}
	return len(named)
}

// settings copies the cluster's parameters from a process's settings to p.
func (l *processLifetime) settings(p *catalog.Parameters) error {
	// The settings of all three processes name the protocol alike. Only those of nodes have all other parameters.
	var named struct {
		Protocol string
		Timing   protocol.Timing
	}
	if err := json.Unmarshal(l.header.Settings, &named); err != nil {
		return err
	}
	if spec, ok := catalog.ByName(named.Protocol); ok || l.header.Kind == recording.Provider {
		p.Protocol = spec
	}
	if l.header.Kind != recording.Node {
		p.Timing = cmp.Or(p.Timing, named.Timing) // the monitor's record may be the only one
		return nil
	}
	var c process.Config
	err := json.Unmarshal(l.header.Settings, &c)
	p.Timing, p.Aligned, p.Freshness, p.Detector = c.Timing, c.Aligned, c.Freshness, c.Detector
	p.Voting = catalog.Voting{Stall: c.Stall, Outage: c.Outage, Quorum: c.Quorum}
	return err
}

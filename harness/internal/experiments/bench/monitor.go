package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"gossiprpc/harness/internal/backend/local"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/wire"
)

// The original does not run here, so its cost is estimated. On one machine it took 75
// updateSuspectMatrix calls of 32 nodes a second, with one processor busy. Python took 328 us there
// to read a receiveGossip of 32 nodes. One call to the original therefore costs as much as
// originalReadings such readings.
const (
	originalReadings = 1 / 75.0 / 328e-6 // for one call
	processors       = 2                 // for our monitor; the original's interpreter runs on one
	wantedMonitor    = 300
)

// monitor compares how many updateSuspectMatrix calls of 32 nodes a monitor takes with the estimate
// for the original. folder has the programs.
func (m measurement) monitor(ctx context.Context, folder string) (f speedRatio, err error) {
	python, err := startPython(ctx)
	if err != nil {
		return f, err
	}
	defer func() { err = errors.Join(err, python.end()) }()
	child, address, err := startMonitor(ctx, folder)
	if err != nil {
		return f, err
	}
	defer func() {
		_, errStop := fmt.Fprintln(child.In, "stop")
		err = errors.Join(err, errStop, child.end())
	}()
	reports, err := reporting(ctx, child, wire.Monitor{Client: child.client, HostPort: address})
	if err != nil {
		return f, err
	}
	read := python.work("decode", newSampleCall().document)
	original := func(times int) (time.Duration, error) {
		const readings = 40 // about one call, so that both sides' turns are equally long
		took, err := read(readings * times)
		return time.Duration(float64(took) * originalReadings / readings), err
	}
	figures, err := m.compare(ctx, "updateSuspectMatrix(32)", comparedProgram{name: "ours", work: reports},
		comparedProgram{name: "the original, reckoned", work: original, wanted: wantedMonitor})
	if err != nil {
		return f, err
	}
	f = figures[0]
	for i := range f.ratios {
		f.ratios[i] *= processors
	}
	return f, nil
}

// startMonitor starts the monitor in folder, and returns its address.
func startMonitor(ctx context.Context, folder string) (*process, string, error) {
	ports, err := local.FreePorts(ctx, 1)
	if err != nil {
		return nil, "", err
	}
	port := strconv.Itoa(ports[0])
	child, err := start(ctx, filepath.Join(folder, "monitor"), "--bind", "127.0.0.1", "--advertise", "127.0.0.1",
		"--port", port, "--protocol", "random", "--fail", "1h", "--results", filepath.Join(folder, "results.txt"))
	return child, "127.0.0.1:" + port, err
}

// reporting makes 32 nodes known to a monitor, and checks that it takes their reports. In the work that it returns,
// each report adds or clears the suspicion of one node.
func reporting(ctx context.Context, child *process, monitor wire.Monitor) (benchmarkFunc, error) {
	var cells []gossip.Suspicion
	for _, e := range newSampleCall().message.Digest {
		if err := registered(ctx, monitor, e.Address); err != nil {
			return nil, err
		}
		cells = append(cells, gossip.Suspicion{Address: e.Address})
	}
	var made atomic.Int64
	once := func() error {
		n := int(made.Add(1)) - 1
		suspects := gossip.NewFaultVector(slices.Clone(cells))
		suspects[(n+1)%entries].Suspected = n/entries%2 == 0
		return monitor.UpdateSuspects(ctx, cells[n%entries].Address, suspects, 1)
	}
	if err := once(); err != nil {
		return nil, err
	}
	matrix, err := monitor.SuspectMatrix(ctx)
	if err != nil {
		return nil, err
	}
	if len(matrix) != entries || matrix[0][1] != 1 {
		return nil, fmt.Errorf("the monitor has not taken the first report: %v", matrix)
	}
	return child.answering(ctx, once), nil
}

// registered makes a node known to a monitor. It retries while the monitor is starting.
func registered(ctx context.Context, monitor wire.Monitor, a gossip.Address) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for {
		err := monitor.Register(ctx, a)
		if err == nil || ctx.Err() != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(50 * time.Millisecond):
		}
	}
}

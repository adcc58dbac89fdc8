package command

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"gossiprpc/internal/buildinfo"
	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/recording"
)

// Recording is the flight recorder of a process that was started with --record. A nil Recording
// records nothing.
type Recording struct {
	file     *recording.File
	header   recording.Header
	limit    int64
	recorder *recording.Recorder
}

// NewRecording checks --record, and touches no file. It returns nil if the flag is not set. settings
// is the Config of the process's machine. Errors are usage errors.
func (f Flags) NewRecording(k recording.Kind, self gossip.Address, settings any) (*Recording, error) {
	if f.Record == "" {
		return nil, nil
	}
	if f.RecordLimit < 0 {
		return nil, fmt.Errorf("--record-limit %d: want 0 (none) or more", f.RecordLimit)
	}
	header, err := recording.NewHeader(k, self, settings, buildinfo.Version(), time.Now())
	if err != nil {
		return nil, fmt.Errorf("--record: %w", err)
	}
	file, err := recording.NewFile(f.Record)
	if err != nil {
		return nil, fmt.Errorf("--record: %w", err)
	}
	return &Recording{file: file, header: header, limit: f.RecordLimit}, nil
}

// Wrap returns m with the recorder around it. It may be called once.
func (r *Recording) Wrap(m machine.Machine) machine.Machine {
	if r == nil {
		return m
	}
	r.recorder = recording.Wrap(m, r.file, r.header, r.limit)
	return r.recorder
}

// openTimeout is how long the start of a process waits for its record's file.
const openTimeout = time.Second

// Open creates the file. If that fails or hangs, it logs a warning, and the process goes on.
func (r *Recording) Open(log *slog.Logger) {
	if r == nil {
		return
	}
	select {
	case <-r.file.Open():
		if err := r.file.Err(); err != nil {
			log.Warn("cannot record, the process continues", "err", err)
			r.recorder.End(err.Error()) // or the first step would warn again
		}
	case <-time.After(openTimeout):
		log.Warn("the record's file is not open yet, the process continues", "after", openTimeout)
	}
}

// While runs process, which must step the wrapped machine. Records reach the disk only during While. It returns the
// error of process, and an error if the record is incomplete for another reason than its limit.
func (r *Recording) While(log *slog.Logger, process func() error) error {
	if r == nil {
		return process()
	}
	warned := false
	err := r.file.While(func() error {
		err := process()
		warned = r.recorder.Err() != nil
		r.recorder.End("")
		return err
	})
	lost := cmp.Or(r.file.Err(), r.recorder.Err())
	if lost == nil {
		return err
	}
	if !warned {
		log.Warn("the recording is incomplete", "err", lost)
	}
	return errors.Join(err, fmt.Errorf("--record: %w", lost))
}

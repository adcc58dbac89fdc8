package member

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"

	"gossiprpc/internal/conns"
)

// The library logs its changes itself: see [Cluster.heard] and [memberTable.change]. The node's state machine and the
// gate log in the words of the command gossipnode, and this file adapts their lines. The state machine's lines cannot
// change at their source, because flight records hash them.

// logger returns the log for all parts of a member.
func (c Config) logger() *slog.Logger {
	h := libraryLog{least: slog.LevelWarn, next: slog.Default().Handler()}
	h.warned = &conns.RateWindow{Span: time.Minute}
	if c.Logger != nil {
		h.least, h.next = slog.LevelDebug, c.Logger.Handler()
	}
	return slog.New(h)
}

// libraryLog is a handler that passes on lines in the library's words and keys.
type libraryLog struct {
	next   slog.Handler
	least  slog.Level
	warned *conns.RateWindow // counts the perCallWarnings
}

// perCallWarnings are the warnings that the node repeats for each call. Only the first of a minute stays a warning.
var perCallWarnings = []string{"a peer runs another protocol", "too many calls to peers under way, dropping one"}

// libraryKeys maps the node's keys to the library's.
var libraryKeys = map[string]string{"node": "member", "fault": "err"}

// libraryWords removes the parts of a text that are meant for the command, or for Python.
var libraryWords = strings.NewReplacer(
	"<class 'Exception'>:", "", "--advertise or the library's ", "", "all nodes", "all members",
)

func (h libraryLog) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= h.least && h.next.Enabled(ctx, level)
}

func (h libraryLog) Handle(ctx context.Context, r slog.Record) error {
	line := slog.NewRecord(r.Time, r.Level, r.Message, r.PC)
	for a := range r.Attrs {
		if a.Key == "node" { // only the state machine uses that key, and its messages name no member
			if line.Message = strings.ReplaceAll(r.Message, "node", "member"); !h.isNewProblem(r) {
				line.Level = slog.LevelDebug
			}
		}
		line.AddAttrs(libraryAttr(a))
	}
	if !h.Enabled(ctx, line.Level) {
		return nil
	}
	return h.next.Handle(ctx, line)
}

// isNewProblem reports whether a line of the state machine is a warning that the log does not have yet. The library
// has its own line for each verdict.
func (h libraryLog) isNewProblem(r slog.Record) bool {
	if slices.Contains(perCallWarnings, r.Message) || isRefusal(r) {
		return h.warned.Add(r.Message) == 1
	}
	return r.Level >= slog.LevelWarn && r.Message != "verdict"
}

// isRefusal reports whether a line is about a call that a peer's [Access] has refused. Only its text has the reason.
func isRefusal(r slog.Record) bool {
	for a := range r.Attrs {
		if a.Key == "err" && strings.Contains(a.Value.String(), ":refused: ") {
			return true
		}
	}
	return false
}

// libraryAttr returns an attribute with the library's key and words.
func libraryAttr(a slog.Attr) slog.Attr {
	if key, ok := libraryKeys[a.Key]; ok {
		a.Key = key
	}
	switch value := a.Value.Any().(type) {
	case error: // the gate's errors name flags
		a.Value = slog.StringValue(libraryWords.Replace(accessError{value}.Error()))
	case string:
		a.Value = slog.StringValue(libraryWords.Replace(value))
	}
	return a
}

func (h libraryLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	h.next = h.next.WithAttrs(attrs)
	return h
}

func (h libraryLog) WithGroup(name string) slog.Handler {
	h.next = h.next.WithGroup(name)
	return h
}

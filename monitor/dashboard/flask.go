package dashboard

import (
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"strings"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/xmlrpc"
)

// The routes of the original's Flask app, in its text forms (docs/INTEROP.md, "Its web app").

func (d *Dashboard) suspectMatrix(w http.ResponseWriter, r *http.Request) {
	matrix, err := d.monitor.SuspectMatrix(r.Context())
	if len(matrix) == 0 {
		matrix = [][]int{{}}
	}
	d.sendHTML(w, pythonList(matrix), err)
}

func (d *Dashboard) faultVector(w http.ResponseWriter, r *http.Request) {
	vector, err := d.monitor.FaultVector(r.Context())
	d.sendHTML(w, pythonList(vector), err)
}

// status answers like Flask's jsonify: sorted keys, no spaces, a newline at the end.
func (d *Dashboard) status(w http.ResponseWriter, r *http.Request) {
	live, dead, err := d.monitor.AliveDead(r.Context())
	if err != nil {
		d.refuse(w, err)
		return
	}
	d.sendJSON(w, map[string][]gossip.Address{
		"dead": append([]gossip.Address{}, dead...), "live": append([]gossip.Address{}, live...),
	})
}

// results sends the monitor's answer to readFile. The answer has HTML line breaks, and everything
// else in it is escaped.
func (d *Dashboard) results(w http.ResponseWriter, r *http.Request) {
	text, err := d.monitor.Results(r.Context())
	d.sendHTML(w, strings.ReplaceAll(html.EscapeString(text), "&lt;br&gt;", "<br>"), err)
}

// pythonList formats a list as Python's str does.
func pythonList[T int | []int](list []T) string {
	return strings.ReplaceAll(fmt.Sprint(list), " ", ", ")
}

// sendHTML answers with text, unless the question to the monitor has failed with err.
func (d *Dashboard) sendHTML(w http.ResponseWriter, text string, err error) {
	if err != nil {
		d.refuse(w, err)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = io.WriteString(w, text) // an error means that the viewer has gone
}

// refuse answers 500 if the monitor has answered with a fault. The original does so while there are
// no results. If the monitor has not answered, refuse answers 502.
func (d *Dashboard) refuse(w http.ResponseWriter, err error) {
	status := http.StatusBadGateway
	if isFault(err) {
		status = http.StatusInternalServerError
	}
	d.log.Info("cannot read from the monitor", "err", err)
	http.Error(w, err.Error(), status)
}

// isFault reports whether err is a fault that the monitor has answered with.
func isFault(err error) bool { return errors.As(err, new(*xmlrpc.Fault)) }

package xmlrpc

import (
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// unsupportedFeature is a method that a host does not support, or a saving that it has rejected: see
// fallback_to_plain.go.
type unsupportedFeature struct{ hostport, method string }

const (
	// lacksFor is how long a lack is remembered. It is limited because a newer version may be
	// started on the host.
	lacksFor = 10 * time.Minute
	// maxLacks is the maximum number of remembered lacks. When it is exceeded, all are forgotten.
	maxLacks = 4096
)

// Lacks reports whether a recent call found that the host does not support the method.
func (c *Client) Lacks(hostport, method string) bool {
	return c.lacks.has(unsupportedFeature{hostport, method}, time.Now())
}

// NoteLack reports whether err, from a call of an extension, says that the host does not support the method. The
// client remembers such a fault for some minutes. It does not remember an HTTP status, which may come from a proxy.
func (c *Client) NoteLack(hostport, method string, err error) bool {
	if IsUnsupported(err) {
		c.lacks.add(unsupportedFeature{hostport, method}, time.Now())
		return true
	}
	refusal, ok := errors.AsType[*httpStatusError](err)
	return ok && slices.Contains(unknownMethodStatuses, refusal.status)
}

// unknownMethodStatuses are the HTTP statuses that a server may send in place of the fault for an unknown method.
var unknownMethodStatuses = []int{
	http.StatusBadRequest, http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusInternalServerError,
	http.StatusNotImplemented,
}

// unknownMethodText matches the text of Python's library for an unknown method, and those of hand-written dispatchers.
var unknownMethodText = regexp.MustCompile(
	`(?i)method .*not (supported|found|implemented)|(unknown|unsupported|no such) method`)

// IsUnsupported reports whether err, from a call of an extension, is a fault of a server that lacks it.
//
// Each library words that differently. But only our programs have the extensions, and their faults look like Python's
// plain Exception. So every fault of another form counts, whatever it says.
func IsUnsupported(err error) bool {
	f, ok := errors.AsType[*Fault](err)
	return ok && (f.Code != faultCode || !strings.HasPrefix(f.Text, faultPrefix) || unknownMethodText.MatchString(f.Text))
}

// unsupportedCache remembers methods that hosts do not support. It is safe for concurrent use.
type unsupportedCache struct {
	mu    sync.Mutex
	until map[unsupportedFeature]time.Time
}

func (l *unsupportedCache) has(what unsupportedFeature, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return now.Before(l.until[what])
}

func (l *unsupportedCache) add(what unsupportedFeature, now time.Time) {
	l.set(what, now.Add(lacksFor))
}

// set remembers a lack until the given time.
func (l *unsupportedCache) set(what unsupportedFeature, until time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.until == nil || len(l.until) >= maxLacks {
		l.until = map[unsupportedFeature]time.Time{}
	}
	l.until[what] = until
}

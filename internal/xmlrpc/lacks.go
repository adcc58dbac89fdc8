package xmlrpc

import (
	"sync"
	"time"
)

// lack is a method that a host does not support, or a saving that it has rejected: see fallback.go.
type lack struct{ hostport, method string }

const (
	// lacksFor is how long a lack is remembered. It is limited because a newer version may be
	// started on the host.
	lacksFor = 10 * time.Minute
	// maxLacks is the maximum number of remembered lacks. When it is exceeded, all are forgotten.
	maxLacks = 4096
)

// Lacks reports whether a recent call found that the host does not support the method.
func (c *Client) Lacks(hostport, method string) bool {
	return c.lacks.has(lack{hostport, method}, time.Now())
}

// NoteLack reports whether err says that the host does not support the method. If so, the client
// remembers it for some minutes.
func (c *Client) NoteLack(hostport, method string, err error) bool {
	if err == nil || !IsFault(err, NotSupported(method)) {
		return false
	}
	c.lacks.add(lack{hostport, method}, time.Now())
	return true
}

// lacks remembers methods that hosts do not support. It is safe for concurrent use.
type lacks struct {
	mu    sync.Mutex
	until map[lack]time.Time
}

func (l *lacks) has(what lack, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return now.Before(l.until[what])
}

func (l *lacks) add(what lack, now time.Time) { l.set(what, now.Add(lacksFor)) }

// set remembers a lack until the given time.
func (l *lacks) set(what lack, until time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.until == nil || len(l.until) >= maxLacks {
		l.until = map[lack]time.Time{}
	}
	l.until[what] = until
}

package kubernetes

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"
)

// A harness that was killed cannot remove its namespace, so the next run does. A running harness
// renews an annotation of its namespace. If another run sees the same value for longer than
// expiry, the owner is gone. The clocks of the two computers need not agree for this.
const (
	renewed    = "gossiprpc.harness/renewed"
	renewEvery = 10 * time.Second
	expiry     = 6 * renewEvery // on a very busy machine, one renewal can take half a minute
)

// namespaceLease keeps the namespace of a run, and removes those of crashed runs.
type namespaceLease struct {
	kubectl kubectl
	others  map[string]string // value of the annotation at the start of this run, by namespace
	since   time.Time         // when the harness has read them
	stop    context.CancelFunc
	renewer sync.WaitGroup
}

// takeLease looks for namespaces of other runs, and begins to renew the one of this run.
func takeLease(ctx context.Context, k kubectl) (*namespaceLease, error) {
	l := &namespaceLease{kubectl: k}
	var err error
	if l.others, err = l.namespaces(ctx); err != nil {
		return nil, err
	}
	l.since = time.Now()
	delete(l.others, k.namespace)
	ctx, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	l.renewer.Go(func() { l.renew(ctx) })
	return l, nil
}

func (l *namespaceLease) renew(ctx context.Context) {
	for tick := time.Tick(renewEvery); ; {
		select {
		case <-ctx.Done():
			return
		case now := <-tick:
			limited, cancel := context.WithTimeout(ctx, expiry/2) // a kubectl that hangs must leave time for another
			_, err := l.kubectl.run(limited, "annotate", "--overwrite", "namespace", l.kubectl.namespace,
				renewed+"="+now.Format(time.RFC3339))
			cancel()
			if err != nil && ctx.Err() == nil {
				slog.Warn("the lease of this run's namespace was not renewed", "err", err)
			}
			if len(l.others) == 0 || now.Sub(l.since) < expiry {
				continue
			}
			// The pods of a crashed run may take the place of this run's.
			if err := l.clean(ctx); err != nil && ctx.Err() == nil {
				slog.Warn("what a crashed run has left was not removed", "err", err)
			}
		}
	}
}

// namespaces returns the value of the annotation for each namespace that a run has created and that
// is not ending already.
func (l *namespaceLease) namespaces(ctx context.Context) (map[string]string, error) {
	type namespace struct {
		Metadata struct {
			Name              string
			Annotations       map[string]string
			DeletionTimestamp string
		}
	}
	all, err := list[namespace](ctx, l.kubectl, "namespaces", "--selector", Label)
	found := map[string]string{}
	for _, item := range all {
		if value, ok := item.Metadata.Annotations[renewed]; ok && item.Metadata.DeletionTimestamp == "" {
			found[item.Metadata.Name] = value
		}
	}
	return found, err
}

// halt stops the renewal.
func (l *namespaceLease) halt() {
	l.stop()
	l.renewer.Wait()
}

// end stops the renewal, and removes the namespaces of crashed runs if that has not happened yet. For that
// it may have to wait until their leases have expired.
func (l *namespaceLease) end(ctx context.Context) error {
	l.halt()
	if err := l.forgetLiving(ctx); err != nil || len(l.others) == 0 {
		return err
	}
	select {
	case <-time.After(time.Until(l.since.Add(expiry))):
	case <-ctx.Done():
		return ctx.Err()
	}
	return l.clean(ctx)
}

// clean removes the namespaces whose leases have expired.
func (l *namespaceLease) clean(ctx context.Context) error {
	if err := l.forgetLiving(ctx); err != nil {
		return err
	}
	for name := range l.others {
		// Do not wait: the pods may be on a machine that is lost.
		if _, err := l.kubectl.run(ctx, removal(name, "--wait=false")...); err != nil {
			return err
		}
		delete(l.others, name)
	}
	return nil
}

// forgetLiving takes the namespaces out of others that are gone, or whose lease was renewed.
func (l *namespaceLease) forgetLiving(ctx context.Context) error {
	if len(l.others) == 0 {
		return nil
	}
	now, err := l.namespaces(ctx)
	if err != nil {
		return err
	}
	maps.DeleteFunc(l.others, func(name, value string) bool { return now[name] != value })
	return nil
}

// removal returns the command that removes a namespace if it has the project's label. Without flags the command
// waits until the namespace is gone.
func removal(namespace string, flags ...string) []string {
	return append([]string{
		"delete", "namespaces", "--selector", Label, "--field-selector", "metadata.name=" + namespace, "--ignore-not-found",
	}, flags...)
}

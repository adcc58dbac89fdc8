package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"gossiprpc/harness"
)

// partition cuts groups of processes off. The processes in the script's groups count as
// down, because the others may declare them dead.
func (r *run) partition(args []string) error {
	if r.cutOff != nil {
		return errors.New("a partition is in force, heal it first")
	}
	var groups [][]string
	var named []string
	for _, arg := range canonical(args) {
		group, err := r.processes([]string{arg})
		if err != nil {
			return err
		}
		groups = append(groups, group)
		named = append(named, group...)
	}
	if len(groups) > 1 {
		r.folder.event(r.elapsed(), "groups", groups)
	}
	err := r.change("partition", named, false, func([]string) error { return r.cluster.Partition(r.ctx, groups...) })
	if err == nil {
		r.cutOff, r.firstSide = named, groups[0]
		r.part(groups)
		r.sayGroups(groups)
	}
	return err
}

// sayGroups shows the groups of a partition if there are several, because "node1 node2" is easily meant as one.
func (r *run) sayGroups(groups [][]string) {
	if len(groups) < 2 {
		return
	}
	var texts []string
	for _, group := range groups {
		texts = append(texts, strings.Join(few(group), " "))
	}
	r.say("its groups are also cut off from each other: %s", strings.Join(texts, " | "))
}

// part records which nodes the monitor cannot reach. The monitor may declare them dead if it still
// hears from other nodes. If it hears from no node at all, it must not declare any node dead.
func (r *run) part(groups [][]string) {
	side := func(name string) int {
		return slices.IndexFunc(groups, func(g []string) bool { return slices.Contains(g, name) })
	}
	own := side(harness.Monitor)
	hears := slices.ContainsFunc(r.cluster.Nodes(), func(n string) bool { return side(n) == own })
	for name, n := range r.nodes {
		n.apart = hears && side(name) != own
	}
}

func (r *run) heal([]string) error {
	at := r.cluster.Now()
	r.say("heal")
	r.folder.event(r.elapsed(), "heal", nil)
	if err := r.cluster.Heal(r.ctx); err != nil {
		return fmt.Errorf("heal: %w", err)
	}
	if r.options.Loss > 0 { // it is a setting of the whole run, not a fault of the script
		if err := r.cluster.Loss(r.ctx, r.options.Loss); err != nil {
			return fmt.Errorf("heal: %w", err)
		}
	}
	for _, n := range r.nodes {
		n.severed = false
	}
	clear(r.cuts)
	r.reunite(at, "heal")
	return nil
}

// reunite records that the partition has ended. Nodes that were killed stay down.
func (r *run) reunite(at time.Time, verb string) {
	cut := without(r.cutOff, func(name string) bool {
		n := r.nodes[name]
		return n != nil && (n.ended || n.paused)
	})
	r.cutOff, r.firstSide = nil, nil
	r.setUp(cut, true)
	r.recordRunning(cut, true)
	for _, n := range r.nodes {
		n.apart, n.excused = false, n.excused || n.apart // excused until the monitor declares it alive
	}
	if slices.Contains(cut, harness.Monitor) {
		r.lastSample = r.cluster.Now()
	}
	r.remember(at, verb, cut, true)
}

// cut cuts links. All processes keep running, and none of them may be declared dead because of the cut.
func (r *run) cut(args []string) error {
	links, err := r.links(args[0], args[1])
	if err != nil {
		return fmt.Errorf("cut: %w", err)
	}
	r.say("cut what %s sends to %s", args[0], args[1])
	for _, l := range links {
		r.folder.event(r.elapsed(), "cut", []string{l.From, l.To})
	}
	return r.drop("cut", 1, links)
}

// loss sets the loss between all nodes, or on the links from or to some processes.
func (r *run) loss(args []string) error {
	share, err := harness.ParseLoss(args[0])
	if err != nil {
		return err
	}
	if len(args) == 1 {
		r.say("drop %g%% of the messages between nodes", 100*share)
		r.folder.event(r.elapsed(), "loss", share)
		return r.cluster.Loss(r.ctx, share)
	}
	links, err := r.around(args[1], args[2:])
	if err != nil {
		return fmt.Errorf("loss: %w", err)
	}
	r.announce("drop %g%% of the messages %s", 100*share, strings.Join(args[1:], " "))
	return r.drop("loss", share, links)
}

// mend ends one fault: the partition, a cut, or the loss from or to some processes.
func (r *run) mend(args []string) (err error) {
	var links []harness.Link
	switch {
	case len(args) == 0:
		return r.endPartition()
	case isDirection(args[0]):
		links, err = r.around(args[0], args[1:])
	case len(args) == 2:
		links, err = r.links(args[0], args[1])
	default:
		err = fmt.Errorf("%q: want FROM TO, from NAME..., to NAME... or nothing", strings.Join(args, " "))
	}
	if err != nil {
		return fmt.Errorf("mend: %w", err)
	}
	r.announce("mend %s", strings.Join(args, " "))
	return r.drop("mend", 0, links)
}

func (r *run) endPartition() error {
	at := r.cluster.Now()
	r.say("mend")
	r.folder.event(r.elapsed(), "heal", nil) // the page knows no other end of a partition
	if err := r.cluster.Partition(r.ctx); err != nil {
		return fmt.Errorf("mend: %w", err)
	}
	r.reunite(at, "mend")
	return nil
}

// announce says a text, and marks it on the page's timeline.
func (r *run) announce(format string, args ...any) {
	r.say(format, args...)
	r.folder.event(r.elapsed(), "mark", fmt.Sprintf(format, args...))
}

// links returns the links from one list of processes to another.
func (r *run) links(from, to string) ([]harness.Link, error) {
	senders, receivers, err := r.ends(from, to)
	if err != nil {
		return nil, err
	}
	links := harness.Links(senders, receivers)
	if len(links) == 0 {
		return nil, fmt.Errorf("from %s to %s: no link, want two different processes", from, to)
	}
	return links, nil
}

func isDirection(word string) bool {
	return strings.EqualFold(word, "from") || strings.EqualFold(word, "to")
}

// around returns the links from or to some processes, also those of the monitor and the provider. It leaves out
// links that are cut, so that loss does not mend them.
func (r *run) around(direction string, args []string) ([]harness.Link, error) {
	if !isDirection(direction) || len(args) == 0 {
		return nil, fmt.Errorf("%q: want from or to, and then names", strings.Join(append([]string{direction}, args...), " "))
	}
	from, err := r.processes(args)
	to := r.cluster.Nodes()
	if !r.spec.Alone {
		to = append(to, harness.Monitor, harness.Provider)
	}
	if strings.EqualFold(direction, "to") {
		from, to = to, from
	}
	return slices.DeleteFunc(harness.Links(from, to), func(l harness.Link) bool { return r.cuts[l] }), err
}

// drop sets the share that links lose, for a word of the script.
func (r *run) drop(word string, share float64, links []harness.Link) error {
	cutting, ok := r.cluster.(harness.Cutting)
	if !ok {
		return fmt.Errorf("%s: %w: its links cannot fail one by one", word, harness.ErrUnsupported)
	}
	if err := cutting.Drop(r.ctx, share, links...); err != nil {
		return err
	}
	for _, l := range links {
		r.cuts[l] = word == "cut"
		if n := cmp.Or(r.nodes[l.From], r.nodes[l.To]); n != nil && share > 0 &&
			(l.From == harness.Monitor || l.To == harness.Monitor) {
			n.severed = true
		}
	}
	return nil
}

// unplug ends processes together with their machines.
func (r *run) unplug(args []string) error {
	return r.change("unplug", args, false, func(names []string) error {
		cluster, ok := r.cluster.(harness.Unplugging)
		if !ok || !r.options.Holds("unplug") {
			r.caveat = "unplug: here the process ends, but its machine still answers; " +
				"sim, docker, and local as root on Linux are silent"
			r.say("%s", r.caveat)
		}
		if ok {
			return cluster.Unplug(r.ctx, names...)
		}
		return r.cluster.Kill(r.ctx, names...)
	})
}

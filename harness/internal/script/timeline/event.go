package timeline

import "time"

// Event is a new entry of the timeline: [ActionBegan], [ActionEnded], [ActionFailed], [VerdictChanged], [Polled] or
// [Milestone].
type Event interface{ isEvent() }

// ActionBegan announces an action before the backend carries it out.
type ActionBegan struct {
	*Step
	Before State
}

// ActionEnded says that an action has succeeded.
type ActionEnded struct{ *Step }

// ActionFailed says that an action has failed. Undo is the action that has corrected the state.
type ActionFailed struct {
	*Step
	Undo Action
}

// VerdictChanged says that a poll has found a new verdict about some nodes.
type VerdictChanged struct {
	Change VerdictKind
	Nodes  []string
}

// VerdictKind is the kind of a new verdict, by its name in events.jsonl.
type VerdictKind string

// The changes.
const (
	DeclaredDead  VerdictKind = "declared dead"
	DeclaredAlive VerdictKind = "declared alive"
	DeclaredLeft  VerdictKind = "declared left"
	Forgotten     VerdictKind = "forgotten"
	// AgreementEnded stands for DeclaredAlive in events.jsonl if there is no monitor: not all judges consider the node
	// failed any more.
	AgreementEnded VerdictKind = "agreement ended"
)

// Polled follows each successful poll of the verdicts. Before has the verdicts of the previous poll.
type Polled struct{ Before Verdicts }

// Milestone is a conclusion of the script's checks. Detail is written to events.jsonl as JSON.
type Milestone struct {
	Kind   MilestoneKind
	Detail any
}

// MilestoneKind is the name of a milestone in events.jsonl.
type MilestoneKind string

// The milestones.
const (
	HasJoined  MilestoneKind = "joined"
	HasSettled MilestoneKind = "settled"
	Placed     MilestoneKind = "machines" // the nodes are assigned to machines
	Calm       MilestoneKind = "calm"     // a measurement window begins
	Result     MilestoneKind = "result"   // a test case has ended
	Kept       MilestoneKind = "kept"     // the script has ended, and the user controls the cluster
	Wrong      MilestoneKind = "wrong"    // the run will fail

	// SeenAlive says that a first judge of a cluster without a monitor has withdrawn its verdict on some nodes.
	SeenAlive = MilestoneKind(DeclaredAlive)
)

func (ActionBegan) isEvent()    {}
func (ActionEnded) isEvent()    {}
func (ActionFailed) isEvent()   {}
func (VerdictChanged) isEvent() {}
func (Polled) isEvent()         {}
func (Milestone) isEvent()      {}

// Subscribe passes all later events to receive. Subscribers are called in the order in which they subscribed.
func (t *Timeline) Subscribe(receive func(at time.Time, e Event)) {
	t.subscribers = append(t.subscribers, receive)
}

func (t *Timeline) publish(at time.Time, e Event) {
	for _, receive := range t.subscribers {
		receive(at, e)
	}
}

// Reach records a milestone.
func (t *Timeline) Reach(now time.Time, kind MilestoneKind, detail any) {
	t.settled = t.settled || kind == HasSettled
	t.publish(now, Milestone{kind, detail})
}

// IsSettled reports whether the cluster has settled, and no node has joined or returned since.
func (t *Timeline) IsSettled() bool { return t.settled }

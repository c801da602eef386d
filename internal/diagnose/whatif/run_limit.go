package whatif

import (
	"sync/atomic"

	"kstate/model"
)

// Some trees keep Kafka's controller busy for good, and the engine does what Kafka does. A simulation
// must end all the same. There are two ways in which it might not, and a runLimit detects both:
//
//   - Events keep causing new events. The first round consists of the events that are queued at the
//     start, and each later round of those that the previous one has caused. A larger cluster has more
//     events in a round, but no more rounds, so such a loop is found quickly at any size.
//   - A single event never ends. Its limit grows with the cluster.

// NeverIdle is the result of a trial that a runLimit has ended.
const NeverIdle = "the controller would never become idle"

const (
	// maxRounds is far more than any work needs. A deletion, for example, takes fewer than ten.
	maxRounds = 100

	// An event may take baseSteps, and stepsPerItem more for each item (see itemsOf).
	baseSteps    = 1_000_000
	stepsPerItem = 50

	// The cluster's size changes during an event, so it is measured again after this many steps.
	stepsBetweenSizings = baseSteps / 10
)

// A runLimit follows one run of a controller. The zero value is ready for use.
type runLimit struct {
	rounds       int
	roundBeganAt int64 // on the world's clock, which each step advances

	eventSteps int
	items      int // the most that the cluster has had
}

// isExceeded counts a step that was taken at the given time, and reports whether the run must end.
// view returns the controller's state.
func (l *runLimit) isExceeded(step model.Step, now int64, view func() *model.View) bool {
	if begin, ok := step.(*model.Begin); ok {
		l.eventSteps = 0
		if begin.Event.EnqueuedAt >= l.roundBeganAt {
			l.rounds++
			l.roundBeganAt = now
		}
		return l.rounds > maxRounds
	}

	l.eventSteps++
	if l.eventSteps%stepsBetweenSizings == 0 {
		l.items = max(l.items, itemsOf(view()))
	}
	return l.eventSteps > baseSteps+stepsPerItem*l.items
}

// itemsOf returns the number of things for which an event may need steps of their own: each replica,
// and each broker's copy of each partition's metadata.
func itemsOf(v *model.View) int {
	items := v.PartitionCount() * len(v.Brokers())
	for _, replicas := range v.ReplicaCounts {
		items += replicas
	}
	return items
}

var stepsTaken atomic.Int64

// StepsTaken returns the number of steps that the controllers of all Copies have taken so far. Unlike
// time, this measure of their work is the same on every machine.
func StepsTaken() int64 { return stepsTaken.Load() }

package ui

import (
	"slices"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
)

// A stepQueue tracks presses of the stepping keys until their results appear on screen.
//
// The operator uses these keys to step through a paused Kafka controller, as in a debugger. Each
// step command must include the controller's current position, which the dashboard learns only from
// the next frame. A key pressed before that frame arrives therefore has to wait in the queue. The
// dashboard calls next for each frame to learn whether a waiting key can have its turn.
//
// The zero value is an empty queue.
type stepQueue struct {
	// inFlightPosition is the position in the last step command, until a frame shows the controller
	// paused at another position. It is 0 if no step is in flight.
	inFlightPosition uint64

	// queued holds the step size of each waiting key, oldest first.
	queued []model.Grain
	// idleSince is when the waiting keys found the controller idle, in Unix milliseconds, or 0.
	idleSince int64

	// backSteps counts the steps back into the history that no frame has shown yet. While there are any, a step
	// forward must move through the history too, and not advance the controller.
	backSteps int

	// fastForwarding is set while the controller is stepped automatically up to its next effect: a
	// state change, a write or a request to a broker. The steps before that only read and decide.
	fastForwarding bool
}

// newFastForwardQueue returns a queue that first steps the controller up to its next effect.
func newFastForwardQueue() stepQueue { return stepQueue{fastForwarding: true} }

func (q *stepQueue) isFastForwarding() bool { return q.fastForwarding }
func (q *stepQueue) hasInFlight() bool      { return q.inFlightPosition != 0 }
func (q *stepQueue) hasBackSteps() bool     { return q.backSteps > 0 }
func (q *stepQueue) addBackStep()           { q.backSteps++ }
func (q *stepQueue) removeBackStep()        { q.backSteps = max(0, q.backSteps-1) }

// confirmBackSteps stops counting the steps back once f shows the past.
func (q *stepQueue) confirmBackSteps(f *frame.Frame) {
	if f.Past != nil {
		q.backSteps = 0
	}
}

// cancelForward forgets everything but the steps back.
func (q *stepQueue) cancelForward() { *q = stepQueue{backSteps: q.backSteps} }

// enqueue lets a key wait for its turn, but only in the lab, kstate's simulated cluster. On a real cluster, a key
// must never take a step that the operator has not seen.
func (q *stepQueue) enqueue(f *frame.Frame, size model.Grain) {
	if f.Mode == frame.LabMode {
		q.queued = append(q.queued, size)
		q.idleSince = 0
	}
}

// begin marks a step from the position of f as in flight, and returns the command that the caller must send.
func (q *stepQueue) begin(f *frame.Frame, size model.Grain) command.StepBy {
	q.inFlightPosition = f.Position
	return command.StepBy{Grain: size, Position: f.Position}
}

// A stepDecision tells a stepQueue's caller what to do after a new frame arrives.
type stepDecision int

const (
	keepWaiting    stepDecision = iota // do nothing until the next frame
	fastForward                        // step towards the next effect, without a key
	takeQueuedStep                     // handle the oldest waiting key, which has left the queue
	reportIdle                         // tell the operator that there was nothing to step; the keys are dropped
)

// keyWaitMillis is how long keys wait for an idle controller: a ZooKeeper watch may be about to give it work.
const keyWaitMillis = 1000

// next updates the queue from a new frame and returns what to do. If that is to take a step, it also
// returns the step's size.
func (q *stepQueue) next(f *frame.Frame) (decision stepDecision, size model.Grain) {
	isPausedInPresent := f.Run == frame.Paused && f.Past == nil
	if !isPausedInPresent || f.Position == q.inFlightPosition {
		return keepWaiting, 0
	}
	q.inFlightPosition = 0

	// Only the operator may take a step that has an effect, erases data or has become outdated.
	if narration.NextRecord(f).IsEffect() || f.Pause.Erases || story.MustDrop(f) {
		q.fastForwarding = false
	}
	hasNextStep := f.PendingStep != nil
	if q.fastForwarding && hasNextStep {
		return fastForward, model.PhaseGrain
	}

	if len(q.queued) == 0 {
		return keepWaiting, 0
	}
	if hasNextStep {
		size = q.queued[0]
		q.queued = q.queued[1:]
		q.idleSince = 0
		return takeQueuedStep, size
	}

	return q.waitForWork(f), 0
}

// waitForWork gives an idle controller some time to get work for the waiting keys, and then drops them.
func (q *stepQueue) waitForWork(f *frame.Frame) stepDecision {
	switch {
	case awaitsBrokerResponse(f):
		// The broker's response may bring work, so the time doesn't run yet.
		q.idleSince = 0
	case q.idleSince == 0:
		q.idleSince = f.Now
	case f.Now-q.idleSince >= keyWaitMillis:
		*q = stepQueue{}
		return reportIdle
	}
	return keepWaiting
}

// awaitsBrokerResponse reports whether the controller has an unanswered request to a broker that is still responsive.
func awaitsBrokerResponse(f *frame.Frame) bool {
	return slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Depth > 0 && c.Silent(f.Now) == 0 })
}

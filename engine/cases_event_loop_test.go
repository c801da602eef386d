package engine

import (
	"testing"

	"kstate/model"
)

// This file checks the cases of kind "event_loop" in testdata/scenarios/engine_facts.json. There is a type for
// each, with a sample in its comment. cases_facts_test.go loads the cases, and cases_event_inputs_test.go has an
// input that causes each event. An event's first step is a Begin, and its last one an End.

// A singleEventFact says how an event shows in the ControllerState gauge and in the timers, even if it fails.
// A case may leave out the states and the timer:
//
//	"event": "BrokerChange", "fails": true, "state_during": "BrokerChange", "state_after": "Idle",
//	"timer": "LeaderElectionRateAndTimeMs", "timer_count_delta": 1
//	"event": "UpdateMetadataResponseReceived", "handled": true
type singleEventFact struct {
	factHeader
	Event           string `json:"event"`
	Fails           bool   `json:"fails"` // whether the event's ZooKeeper calls fail
	StateDuring     string `json:"state_during"`
	StateAfter      string `json:"state_after"`
	Timer           string `json:"timer"`
	TimerCountDelta int    `json:"timer_count_delta"`
	HandledUntimed  bool   `json:"handled"` // the event is handled although its state has no timer
}

func (c *singleEventFact) check(t *testing.T) {
	f := newEventFixture(t)
	if c.Fails {
		f.intercept = func(*model.Call) *model.Result { return &model.Result{Code: model.CodeSessionExpired} }
	}

	f.deliver(inputForEvent(t, c.Event))
	f.takeStep() // the event begins
	stateDuring := f.controllerState().String()
	f.runUntilIdle()

	wantEqual(t, "the event failed", onlyEventEnd(f).Err != nil, c.Fails)
	c.checkStates(t, stateDuring, f.controllerState().String())
	c.checkTimers(t, timerCounts(f))

	// The event loop goes on with the next event.
	f.intercept = nil
	f.steps = nil
	f.deliver(inputForEvent(t, "TopicChange"))
	f.runUntilIdle()
	if len(f.steps) == 0 {
		t.Error("the next event took no steps")
	}
}

// checkStates checks the states that the case gives.
func (c *singleEventFact) checkStates(t *testing.T, during, after string) {
	if c.StateDuring != "" {
		wantEqual(t, "state during the event", during, c.StateDuring)
	}
	if c.StateAfter != "" {
		wantEqual(t, "state after the event", after, c.StateAfter)
	}
}

// checkTimers checks that only the case's timer has counted the event, or that none has.
func (c *singleEventFact) checkTimers(t *testing.T, counts map[string]int) {
	if c.Timer != "" {
		wantEqual(t, "timer counts", counts, map[string]int{c.Timer: c.TimerCountDelta})
	}
	if c.HandledUntimed {
		wantEqual(t, "timer counts", counts, map[string]int{})
	}
}

// controllerState returns the state of the running event, or Idle if there is none.
// Kafka: ControllerEventManager.state.
func (e *Engine) controllerState() model.ControllerState {
	if e.events.eventCoroutine == nil {
		return model.StateIdle
	}
	return e.events.eventCoroutine.event.Event.State()
}

// timerName returns the name of the Kafka metric that times events in a state, or "" if there is none.
func timerName(state model.ControllerState) string {
	switch state {
	case model.StateIdle, model.StateUpdateMetadataResponseReceived:
		return ""
	case model.StateBrokerChange:
		return "LeaderElectionRateAndTimeMs"
	case model.StateAlterPartitionReassignment:
		return "PartitionReassignmentRateAndTimeMs"
	}
	return state.String() + "RateAndTimeMs"
}

// onlyEventEnd returns the last step of the only event that has run.
func onlyEventEnd(f *fixture) *model.End {
	f.t.Helper()
	ends := OfType[*model.End](f.steps)
	if len(ends) != 1 {
		f.t.Fatalf("got the ends of events %v, want one", ends)
	}
	return ends[0]
}

// timerCounts returns how many events each of Kafka's timers would have counted.
func timerCounts(f *fixture) map[string]int {
	counts := map[string]int{}
	for _, end := range OfType[*model.End](f.steps) {
		state := end.Event.Event.State() // the ControllerState while the event ran
		if timer := timerName(state); timer != "" {
			counts[timer]++
		}
	}
	return counts
}

// A preemptionFact says that an expired session lets the running event end, and that the waiting ones never begin:
//
//	"running": 1, "waiting": 2, "preempted": 2
type preemptionFact struct {
	factHeader
	Running   int `json:"running"`
	Waiting   int `json:"waiting"`
	Preempted int `json:"preempted"`
}

func (c *preemptionFact) check(t *testing.T) {
	if c.Running != 1 || c.Preempted != c.Waiting {
		t.Fatal("the case must have one running event, and preempt all that are waiting")
	}
	f := newEventFixture(t)
	for range c.Running + c.Waiting {
		f.deliver(inputForEvent(t, "TopicChange"))
	}
	f.takeStep() // the first event begins

	f.deliver(&model.SessionExpired{})
	wantEqual(t, "waiting events, including Expire", len(f.events.queue), 1)

	f.runUntilIdle()
	var handled []string
	for _, end := range OfType[*model.End](f.steps) {
		handled = append(handled, end.Event.Event.String())
	}
	wantEqual(t, "handled events", handled, []string{"TopicChange", "Expire"})
}

// A queueTimeFact gives the waiting times of events that are queued together, and take eventMillis each:
//
//	"queue_time_ms": [0, 500]
type queueTimeFact struct {
	factHeader
	QueueTimeMillis []int64 `json:"queue_time_ms"`
}

func (c *queueTimeFact) check(t *testing.T) {
	loop := &clockedEventLoop{fixture: newEventFixture(t)}

	wantEqual(t, "queue times", loop.runTogether(len(c.QueueTimeMillis)), c.QueueTimeMillis)
	wantEqual(t, "queue times of the next events", loop.runTogether(len(c.QueueTimeMillis)), c.QueueTimeMillis)
}

// A quietPeriodFact says that Kafka clears its histogram of queue times after a period without events:
//
//	"default_quiet_ms": 300000
//
// The engine has nothing to clear, because each event carries its own time. The period must not affect that.
type quietPeriodFact struct {
	factHeader
	QuietMillis int64 `json:"default_quiet_ms"`
}

func (c *quietPeriodFact) check(t *testing.T) {
	loop := &clockedEventLoop{fixture: newEventFixture(t)}

	wantEqual(t, "queue times before the quiet period", loop.runTogether(2), []int64{0, eventMillis})
	loop.clockMillis += c.QuietMillis
	wantEqual(t, "queue times after the quiet period", loop.runTogether(2), []int64{0, eventMillis})
}

const eventMillis = 500

// A clockedEventLoop is a fixture in which each event takes eventMillis.
type clockedEventLoop struct {
	*fixture
	clockMillis int64
}

// runTogether queues events at the same moment, runs them, and returns how long each one waited.
func (l *clockedEventLoop) runTogether(events int) (waitedMillis []int64) {
	for range events {
		l.Accept(model.TimedInput{At: l.clockMillis, Of: inputForEvent(l.t, "TopicChange")})
	}

	// At returns the engine's next step, or nil once it is idle.
	for step := l.At(); step != nil; step = l.At() {
		if begin, ok := step.(*model.Begin); ok {
			waitedMillis = append(waitedMillis, l.clockMillis-begin.Event.EnqueuedAt)
			l.clockMillis += eventMillis
		}
		l.takeStepOnClock(step)
	}
	return waitedMillis
}

// takeStepOnClock performs the engine's next step, and gives it the result with the current time.
func (l *clockedEventLoop) takeStepOnClock(step model.Step) {
	result := l.world.Perform(step)
	result.At = l.clockMillis
	l.Settle(result)
}

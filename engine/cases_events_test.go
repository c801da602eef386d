package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// This file checks the cases of testdata/scenarios/engine_facts.json that describe controller events
// and the event loop. cases_facts_test.go loads them. For the fixture, see fixture_test.go.

// An eventFact describes one kind of controller event.
type eventFact struct {
	factHeader
	Event string `json:"event"`
	State string `json:"state"` // the ControllerState while the event runs

	// PreemptedResponse is what the client gets if the session expires while the event is queued.
	PreemptedResponse string `json:"preempted_answer"`

	// WhenInactive says in words what an engine that isn't the controller does with the event.
	WhenInactive string `json:"when_inactive"`
}

func (c *eventFact) check(t *testing.T) {
	input := inputForEvent(t, c.Event)
	f := newEventFixture(t)

	f.deliver(input)
	if len(f.events.queue) != 1 {
		t.Fatalf("got the queue %v, want one %s event", f.events.queue, c.Event)
	}
	event := f.events.queue[0].Event
	name, _, _ := strings.Cut(event.String(), "(")
	wantEqual(t, "queued event", name, c.Event)
	wantEqual(t, "controller state", event.State().String(), c.State)

	// No event can preempt ShutdownEventThread, which ends the event loop.
	if c.Event != "ShutdownEventThread" || c.PreemptedResponse != "" {
		f.deliver(&model.SessionExpired{})
		f.runUntilIdle()
		wantResponse(f, "after preemption", c.PreemptedResponse)
	}

	c.checkWhenInactive(t, input)
}

func (c *eventFact) checkWhenInactive(t *testing.T, input model.Input) {
	f := newInactiveEventFixture(t)
	f.deliver(input)
	queued := len(f.events.queue) > 0
	f.runUntilIdle()
	didWork := slices.ContainsFunc(f.steps, isWork)

	switch want := c.WhenInactive; {
	case want == "ignored" || strings.HasSuffix(want, "; ignored"):
		wantEqual(t, "queued while inactive", queued, !strings.HasPrefix(want, "not queued"))
		if didWork || len(f.world.Replies) > 0 {
			t.Errorf("an inactive engine took the steps %v, want it to ignore the event", f.steps)
		}
	case want == "runs always":
		if !didWork {
			t.Error("an inactive engine ignored the event, want it to run")
		}
	case want == "ends the event loop":
		wantEqual(t, "queued while inactive", queued, true)
	default:
		wantResponse(f, "while inactive", want)
	}
}

// isWork reports whether a step does more than begin an event, end it or respond to its client.
func isWork(step model.Step) bool {
	switch step.(type) {
	case *model.Begin, *model.End, *model.Reply:
		return false
	}
	return true
}

// wantResponse checks the response to a client against a case's description of it. An empty
// description means no response.
func wantResponse(f *fixture, when, description string) {
	f.t.Helper()
	var want []model.KafkaError
	switch {
	case strings.HasPrefix(description, "NOT_CONTROLLER"):
		want = []model.KafkaError{model.ErrNotController}
	case description == "controller-moved error":
		want = []model.KafkaError{model.ErrStaleControllerEpoch}
	case description != "":
		f.t.Fatalf("unknown response %q", description)
	}

	var got []model.KafkaError
	for _, reply := range f.world.Replies {
		switch response := reply.Response.(type) {
		case *model.ElectLeadersResponse:
			for _, result := range response.Results {
				got = append(got, result.Error)
			}
		case *model.ControlledShutdownResponse:
			got = append(got, response.Error)
		case *model.AlterPartitionResponse:
			got = append(got, response.Error)
		case *model.AlterPartitionReassignmentsResponse:
			got = append(got, response.Error)
		case *model.ListPartitionReassignmentsResponse:
			got = append(got, response.Error)
		case *model.UpdateFeaturesResponse:
			got = append(got, response.Error)
		case *model.AllocateProducerIDsResponse:
			got = append(got, response.Error)
		}
	}
	wantEqual(f.t, "errors in the response "+when, got, want)
}

// An eventLoopFact describes the event loop. Each case uses one of the three groups of fields.
type eventLoopFact struct {
	factHeader

	// Running one event.
	Event       string `json:"event"`
	Fails       bool   `json:"fails"` // whether the event's ZooKeeper calls fail
	StateDuring string `json:"state_during"`
	StateAfter  string `json:"state_after"`
	Timer       string `json:"timer"`
	TimerDelta  int    `json:"timer_count_delta"`
	HasNoTimer  bool   `json:"handled"`

	// Preempting queued events.
	Running   int `json:"running"`
	Waiting   int `json:"waiting"`
	Preempted int `json:"preempted"`

	// Measuring the time in the queue.
	QueueTimesMillis []int64 `json:"queue_time_ms"`
	QuietMillis      int64   `json:"default_quiet_ms"`
}

func (c *eventLoopFact) check(t *testing.T) {
	f := newEventFixture(t)
	switch {
	case c.Waiting > 0:
		c.checkPreemption(t, f)
	case c.QueueTimesMillis != nil || c.QuietMillis > 0:
		c.checkQueueTimes(t, f)
	default:
		c.checkOneEvent(t, f)
	}
}

func (c *eventLoopFact) checkOneEvent(t *testing.T, f *fixture) {
	currentState := func() model.ControllerState { return model.ControllerState(f.Gauges()["ControllerState"]) }
	if c.Fails {
		f.intercept = func(*model.Call) *model.Result { return &model.Result{Code: model.CodeSessionExpired} }
	}

	f.deliver(inputForEvent(t, c.Event))
	f.takeStep()
	if c.StateDuring != "" {
		wantEqual(t, "state during the event", currentState().String(), c.StateDuring)
	}

	f.runUntilIdle()
	ends := OfType[*model.End](f.steps)
	if len(ends) != 1 {
		t.Fatalf("got the ends of events %v, want one", ends)
	}
	wantEqual(t, "the event failed", ends[0].Err != nil, c.Fails)
	timer := ends[0].Event.Event.State().Timer()
	if c.Timer != "" {
		wantEqual(t, "timer", timer, c.Timer)
		wantEqual(t, "timed events", len(ends), c.TimerDelta)
	}
	if c.HasNoTimer {
		wantEqual(t, "timer", timer, "")
	}
	if c.StateAfter != "" {
		wantEqual(t, "state after the event", currentState(), model.StateIdle)
	}

	// The loop goes on to the next event, even after a failure.
	f.intercept = nil
	f.steps = nil
	f.deliver(inputForEvent(t, "TopicChange"))
	f.runUntilIdle()
	if len(f.steps) == 0 {
		t.Error("the next event took no steps")
	}
}

// checkPreemption checks that an expired session lets the running event end, and that the waiting
// events never begin.
func (c *eventLoopFact) checkPreemption(t *testing.T, f *fixture) {
	if c.Running != 1 || c.Preempted != c.Waiting {
		t.Fatal("the case must have one running event, and preempt all that are waiting")
	}
	for range c.Running + c.Waiting {
		f.deliver(inputForEvent(t, "TopicChange"))
	}
	f.takeStep() // the first event begins

	f.deliver(&model.SessionExpired{})
	_, waiting := f.Queue(10)
	wantEqual(t, "waiting events, including Expire", waiting, 1)

	f.runUntilIdle()
	var handled []string
	for _, end := range OfType[*model.End](f.steps) {
		handled = append(handled, end.Event.Event.String())
	}
	wantEqual(t, "handled events", handled, []string{"TopicChange", "Expire"})
}

// checkQueueTimes queues several events at once and checks how long each one waits. It does so twice,
// with a quiet period in between. Kafka clears its histogram of queue times after that period. The
// engine has nothing to clear, because each event carries its own time.
func (c *eventLoopFact) checkQueueTimes(t *testing.T, f *fixture) {
	const eventMillis = 500 // how long each event runs
	wantWaits := c.QueueTimesMillis
	if c.QuietMillis > 0 {
		wantWaits = []int64{0, eventMillis}
	}

	var now int64
	for range 2 {
		for range wantWaits {
			f.Accept(model.TimedInput{At: now, Of: inputForEvent(t, "TopicChange")})
		}
		for i, want := range wantWaits {
			begin, ok := f.At().(*model.Begin)
			if !ok {
				t.Fatalf("got the step %v, want event %d to begin", f.At(), i)
			}
			wantEqual(t, fmt.Sprintf("milliseconds that event %d waited", i), now-begin.Event.EnqueuedAt, want)

			// Run this event to its end.
			now += eventMillis
			for f.At() == model.Step(begin) || f.Current() != nil {
				result := f.world.Perform(f.At())
				result.At = now
				f.Settle(result)
			}
		}
		now += c.QuietMillis
	}
}

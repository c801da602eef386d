package engine

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// This file checks the cases of kind "event" in testdata/scenarios/engine_facts.json. Each describes one of
// Kafka's controller events:
//
//	"event": "ListPartitionReassignments", "state": "ListPartitionReassignment",
//	"preempted_answer": "NOT_CONTROLLER for the request", "when_inactive": "NOT_CONTROLLER for the request"
//
// cases_facts_test.go loads the cases, and cases_event_inputs_test.go has an input that causes each event.

type eventFact struct {
	factHeader
	Event string `json:"event"`
	State string `json:"state"` // the ControllerState while the event runs

	// PreemptedAnswer is what the client gets if the session expires while the event is queued. It is empty
	// if there is no response.
	PreemptedAnswer string `json:"preempted_answer"`

	// WhenInactive is what an engine that isn't the controller does with the event.
	WhenInactive string `json:"when_inactive"`
}

func (c *eventFact) check(t *testing.T) {
	active := newEventFixture(t)
	active.deliver(inputForEvent(t, c.Event))
	c.checkQueued(t, active)

	if c.Event != "ShutdownEventThread" { // the one event that an expired session doesn't preempt
		active.deliver(&model.SessionExpired{})
		active.runUntilIdle()
		c.checkPreempted(t, active)
	} else if c.PreemptedAnswer != "" {
		t.Errorf("the case expects %q after preemption, but this event is never preempted", c.PreemptedAnswer)
	}

	inactive := newInactiveEventFixture(t)
	inactive.deliver(inputForEvent(t, c.Event))
	queued := len(inactive.events.queue) > 0
	inactive.runUntilIdle()
	c.checkWhenInactive(t, inactive, queued)
}

func (c *eventFact) checkQueued(t *testing.T, f *fixture) {
	if len(f.events.queue) != 1 {
		t.Fatalf("got the queue %v, want one %s event", f.events.queue, c.Event)
	}
	event := f.events.queue[0].Event
	name, _, _ := strings.Cut(event.String(), "(") // the event's arguments follow its name
	wantEqual(t, "queued event", name, c.Event)
	wantEqual(t, "controller state", event.State().String(), c.State)
}

func (c *eventFact) checkPreempted(t *testing.T, f *fixture) {
	if c.PreemptedAnswer == "" {
		wantEqual(t, "errors in the response after preemption", responseErrors(f), nil)
	} else {
		wantErrorResponse(f, "after preemption", c.PreemptedAnswer)
	}
}

func (c *eventFact) checkWhenInactive(t *testing.T, f *fixture, queued bool) {
	switch parseInactiveBehavior(c.WhenInactive) {
	case ignoresWithoutQueuing:
		wantEqual(t, "queued while inactive", queued, false)
		wantEventIgnored(f)
	case queuesAndIgnores:
		wantEqual(t, "queued while inactive", queued, true)
		wantEventIgnored(f)
	case runsAnyway:
		wantEqual(t, "the inactive engine did some work", slices.ContainsFunc(f.steps, isWork), true)
	case endsEventLoop:
		wantEqual(t, "queued while inactive", queued, true)
	case respondsWithError:
		wantErrorResponse(f, "while inactive", c.WhenInactive)
	}
}

// An inactiveBehavior is what an engine that isn't the controller does with an event.
type inactiveBehavior int

const (
	ignoresWithoutQueuing inactiveBehavior = iota
	queuesAndIgnores
	runsAnyway
	endsEventLoop
	respondsWithError
)

// parseInactiveBehavior reads a case's "when_inactive".
func parseInactiveBehavior(phrase string) inactiveBehavior {
	hasRemarkAndIgnores := strings.HasSuffix(phrase, "; ignored")
	switch {
	case hasRemarkAndIgnores && strings.HasPrefix(phrase, "not queued"): // "not queued when inactive; ignored"
		return ignoresWithoutQueuing
	case hasRemarkAndIgnores || phrase == "ignored":
		return queuesAndIgnores
	case phrase == "runs always":
		return runsAnyway
	case phrase == "ends the event loop":
		return endsEventLoop
	default: // such as "NOT_CONTROLLER for the request"
		return respondsWithError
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

func wantEventIgnored(f *fixture) {
	f.t.Helper()
	if slices.ContainsFunc(f.steps, isWork) || len(f.world.Replies) > 0 {
		f.t.Errorf("an inactive engine took the steps %v, want it to ignore the event", f.steps)
	}
}

// wantErrorResponse checks that the client got one error, the one that a case describes.
func wantErrorResponse(f *fixture, when, description string) {
	f.t.Helper()
	var want model.KafkaError
	switch {
	case strings.HasPrefix(description, "NOT_CONTROLLER"): // such as "NOT_CONTROLLER per named partition"
		want = model.ErrNotController
	case description == "controller-moved error": // Kafka's ControllerMovedException
		want = model.ErrStaleControllerEpoch
	default:
		f.t.Fatalf("unknown response %q", description)
	}
	wantEqual(f.t, "errors in the response "+when, responseErrors(f), []model.KafkaError{want})
}

// responseErrors returns the error codes in the engine's responses to clients.
func responseErrors(f *fixture) []model.KafkaError {
	var codes []model.KafkaError
	for _, reply := range f.world.Replies {
		switch response := reply.Response.(type) {
		case *model.ElectLeadersResponse:
			for _, result := range response.Results {
				codes = append(codes, result.Error)
			}
		case *model.ControlledShutdownResponse:
			codes = append(codes, response.Error)
		case *model.AlterPartitionResponse:
			codes = append(codes, response.Error)
		case *model.AlterPartitionReassignmentsResponse:
			codes = append(codes, response.Error)
		case *model.ListPartitionReassignmentsResponse:
			codes = append(codes, response.Error)
		case *model.UpdateFeaturesResponse:
			codes = append(codes, response.Error)
		case *model.AllocateProducerIDsResponse:
			codes = append(codes, response.Error)
		}
	}
	return codes
}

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
	c.checkWhenActive(t)
	c.checkWhenInactive(t)
}

func (c *eventFact) checkWhenActive(t *testing.T) {
	f := newEventFixture(t)

	f.deliver(inputForEvent(t, c.Event))

	if len(f.events.queue) != 1 {
		t.Fatalf("got the queue %v, want one %s event", f.events.queue, c.Event)
	}
	event := f.events.queue[0].Event
	name, _, _ := strings.Cut(event.String(), "(") // the event's arguments follow its name
	wantEqual(t, "queued event", name, c.Event)
	wantEqual(t, "controller state", event.State().String(), c.State)

	// An expired session preempts the event, unless that is the one that ends the event loop.
	if c.Event == "ShutdownEventThread" {
		wantEqual(t, "the case's response after preemption", c.PreemptedAnswer, "")
		return
	}
	f.deliver(&model.SessionExpired{})
	f.runUntilIdle()

	if c.PreemptedAnswer == "" {
		wantEqual(t, "errors in the response after preemption", responseErrors(f), nil)
	} else {
		wantErrorResponse(f, "after preemption", c.PreemptedAnswer)
	}
}

func (c *eventFact) checkWhenInactive(t *testing.T) {
	f := newInactiveEventFixture(t)

	f.deliver(inputForEvent(t, c.Event))
	queued := len(f.events.queue) > 0
	f.runUntilIdle()

	switch want := c.WhenInactive; {
	case want == "ignored" || strings.HasSuffix(want, "; ignored"): // such as "not queued when inactive; ignored"
		wantQueued := !strings.HasPrefix(want, "not queued")
		wantEqual(t, "queued while inactive", queued, wantQueued)
		wantEventIgnored(f)
	case want == "runs always":
		wantEqual(t, "the inactive engine did some work", slices.ContainsFunc(f.steps, isWork), true)
	case want == "ends the event loop":
		wantEqual(t, "queued while inactive", queued, true)
	default:
		wantErrorResponse(f, "while inactive", want)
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
	case description == "controller-moved error":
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

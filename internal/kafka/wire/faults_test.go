package wire

import (
	"errors"
	"sync"
	"testing"
	"time"

	"kstate/model"
)

// These tests inject faults into a channel with an Interceptor. They play both the controller and
// the broker, with the rig in fake_broker_test.go.

// A scriptedInterceptor injects the listed faults in order, one for each call, and then no more.
type scriptedInterceptor struct {
	requestFaults, responseFaults []Fault

	mu                          sync.Mutex
	requestCalls, responseCalls int
}

func (s *scriptedInterceptor) Request(int32, model.ControlRequest) Fault {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requestCalls++
	return popFault(&s.requestFaults)
}

func (s *scriptedInterceptor) Response(int32, model.ControlRequest, *model.ControlResponse) Fault {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.responseCalls++
	return popFault(&s.responseFaults)
}

func (s *scriptedInterceptor) calls() (requests, responses int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.requestCalls, s.responseCalls
}

func popFault(faults *[]Fault) Fault {
	if len(*faults) == 0 {
		return Fault{}
	}
	first := (*faults)[0]
	*faults = (*faults)[1:]
	return first
}

func TestFaultsAreInjected(t *testing.T) {
	rejection := &model.ControlResponse{Error: model.ErrStaleBrokerEpoch}
	interceptor := &scriptedInterceptor{
		requestFaults: []Fault{
			{Drop: true},              // request 0 is lost
			{},                        // its first retry is sent
			{Delay: time.Millisecond}, // its second retry is sent late
			{Answer: rejection},       // request 1 is rejected without being sent
		},
		responseFaults: []Fault{
			{Drop: true},        // the response to request 0's first retry is lost
			{},                  // the response to its second retry is delivered
			{Answer: rejection}, // the response to request 2 is replaced
		},
	}
	channels, broker := startChannels(t, func(o *Options) { o.Intercept = interceptor })
	channels.mustLink(broker1)
	for i := range int32(3) {
		channels.mustSend(broker1, numberedRequest(i))
	}

	// The broker sees request 0 twice and never sees request 1.
	first := broker.accept()
	first.respond(first.expectRequest(0), model.ErrNone)
	first.expectClosed()
	second := broker.accept()
	second.respond(second.expectRequest(0), model.ErrNone)
	second.respond(second.expectRequest(2), model.ErrNone)

	// The controller gets one response to each request, and hears of both losses.
	channels.expectResponse(0, model.ErrNone)
	channels.expectResponse(1, model.ErrStaleBrokerEpoch)
	channels.expectResponse(2, model.ErrStaleBrokerEpoch)
	for range 2 {
		if err := channels.nextFailure(); !errors.Is(err, errDropped) {
			t.Errorf("got failure %v, want %v", err, errDropped)
		}
	}

	requests, responses := interceptor.calls()
	checkEqual(t, "intercepted requests", requests, 5)
	checkEqual(t, "intercepted responses", responses, 3)
}

func TestCloseInterruptsInjectedDelay(t *testing.T) {
	interceptor := &scriptedInterceptor{requestFaults: []Fault{{Delay: time.Hour}}}
	channels, _ := startChannels(t, func(o *Options) { o.Intercept = interceptor })
	channels.mustLink(broker1)
	channels.mustSend(broker1, numberedRequest(1))
	waitUntil(t, "the request is intercepted", func() bool {
		requests, _ := interceptor.calls()
		return requests > 0
	})

	channels.Close() // the test times out if this waits for the delay
}

package wire

import (
	"errors"
	"time"

	"kstate/model"
)

// An Interceptor injects faults into the controller's exchanges with brokers. Its methods are
// called on the goroutine that sends to the broker, and are called again for every retry.
type Interceptor interface {
	// Request is called before a request is sent.
	Request(broker int32, r model.ControlRequest) Fault
	// Response is called before a response is delivered to the controller.
	Response(broker int32, r model.ControlRequest, answer *model.ControlResponse) Fault
}

// A Fault is a failure to inject into one request or response. The zero value does nothing.
//
// The broker's sender first sleeps for Delay and then waits until Hold is closed. Later requests
// are blocked in the meantime. Next, if Drop is set, the connection is dropped and the request is
// resent. Otherwise, a non-nil Answer replaces the broker's response. If the Fault came from
// Interceptor.Request, Drop and Answer take effect before the broker receives the request.
type Fault struct {
	Delay  time.Duration
	Hold   <-chan struct{}
	Drop   bool
	Answer *model.ControlResponse
}

var errDropped = errors.New("dropped by an injected fault")

// injectFault applies f's Delay, Hold and Drop. It returns an error if the attempt must fail.
func (l *link) injectFault(f Fault) error {
	if !l.pause(f.Delay) || !l.awaitRelease(f.Hold) {
		return l.ctx.Err()
	}
	if f.Drop {
		return errDropped
	}
	return nil
}

// awaitRelease waits until hold, if any, is closed. It returns false if the link was dropped
// during the wait.
func (l *link) awaitRelease(hold <-chan struct{}) bool {
	if hold == nil {
		return true
	}

	l.clockHold.release()
	select {
	case <-hold:
		return l.ctx.Err() == nil
	case <-l.ctx.Done():
		return false
	}
}

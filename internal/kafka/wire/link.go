package wire

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"kstate/model"
)

// A link is the controller's channel to one broker: a queue of requests, and a sender goroutine
// (run) that works through it.
//
// The sender sends the request at the head of the queue and waits for the response. After any
// failure it disconnects, pauses and sends the same request again. A request leaves the queue only
// when its response is delivered, or when the link is dropped.
type link struct {
	opt         Options
	broker      int32
	brokerEpoch int64
	endpoint    model.Endpoint
	ctx         context.Context // canceled when the link is dropped
	cancel      context.CancelFunc

	mu          sync.Mutex // guards queue, headSince and totalQueued
	queue       []queuedRequest
	headSince   int64         // when queue[0] became the head, in Unix milliseconds
	totalQueued uint64        // how many requests were ever queued
	wake        chan struct{} // signals the sender after a request is queued

	// deliveryMu is held while a response is delivered, so that drop can wait for that to finish.
	// It is locked before mu.
	deliveryMu sync.Mutex
	dropped    bool

	connected atomic.Bool // set by conn, and read by snapshot

	// Only the sender uses the following fields.
	conn          *brokerConn // nil while disconnected
	correlationID int32       // of the last request
	clockHold     clockHold
}

// A queuedRequest is a control request waiting in a broker's send queue.
type queuedRequest struct {
	request       model.ControlRequest
	topics        *sharedTopics // set only for UpdateMetadata
	queuedAt      int64         // in Unix milliseconds
	afterResponse []func()      // see callAfterQueued
	fromSendAhead bool          // it comes from SendAhead, not from the controller
}

func newLink(opt Options, broker int32, e model.Endpoint) *link {
	l := &link{
		opt:      opt,
		broker:   broker,
		endpoint: e,
		wake:     make(chan struct{}, 1),
	}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	return l
}

// enqueue appends q to the queue and wakes the sender.
func (l *link) enqueue(q queuedRequest) {
	l.mu.Lock()
	q.queuedAt = l.opt.Now()
	l.queue = append(l.queue, q)
	l.totalQueued++
	if len(l.queue) == 1 {
		l.headSince = q.queuedAt
	}
	l.mu.Unlock()

	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// callAfterQueued arranges for f to be called once the broker has responded to the requests that are
// queued now. If the queue is empty, it does nothing and returns false.
func (l *link) callAfterQueued(f func()) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) == 0 {
		return false
	}

	last := &l.queue[len(l.queue)-1]
	last.afterResponse = append(last.afterResponse, f)
	return true
}

// drop stops the sender and discards the queue. Once it returns, no more responses are delivered.
func (l *link) drop() {
	l.cancel()

	l.deliveryMu.Lock()
	l.dropped = true
	l.deliveryMu.Unlock()

	l.mu.Lock()
	l.queue = nil
	l.mu.Unlock()
}

func (l *link) snapshot() model.Channel {
	l.mu.Lock()
	defer l.mu.Unlock()

	c := model.Channel{Broker: l.broker, Connected: l.connected.Load(), Depth: len(l.queue), Sent: l.totalQueued}
	if c.Depth > 0 {
		head := &l.queue[0]
		c.Head = head.request.String()
		c.HeadSince = l.headSince
		c.Waited = l.headSince - head.queuedAt
	}
	return c
}

// run sends the queued requests one after the other until the link is dropped.
func (l *link) run() {
	defer l.disconnect()
	defer l.clockHold.release()

	for {
		q, ok := l.awaitHead()
		if !ok {
			return
		}
		response, ok := l.sendWithRetries(q)
		if !ok {
			return
		}
		l.deliver(q, response)
	}
}

// awaitHead waits for a request and returns it without removing it from the queue. It returns false
// if the link was dropped.
func (l *link) awaitHead() (queuedRequest, bool) {
	for l.ctx.Err() == nil {
		l.mu.Lock()
		if len(l.queue) > 0 {
			q := l.queue[0]
			l.mu.Unlock()
			return q, true
		}
		l.mu.Unlock()

		l.clockHold.release()
		select {
		case <-l.wake:
		case <-l.ctx.Done():
		}
	}
	return queuedRequest{}, false
}

// sendWithRetries sends q until it gets a response. It returns false if the link was dropped first.
func (l *link) sendWithRetries(q queuedRequest) (model.ControlResponse, bool) {
	for {
		response, err := l.attempt(q)
		if err == nil {
			return response, true
		}

		l.disconnect()
		if l.ctx.Err() != nil {
			return model.ControlResponse{}, false
		}
		if l.opt.OnFailure != nil {
			l.opt.OnFailure(l.broker, err)
		}
		if !l.pause(l.opt.RetryPause) {
			return model.ControlResponse{}, false
		}
	}
}

// deliver removes q from the head of the queue and delivers its response, unless the link was
// dropped in the meantime.
func (l *link) deliver(q queuedRequest, response model.ControlResponse) {
	l.deliveryMu.Lock()
	defer l.deliveryMu.Unlock()
	if l.dropped {
		return
	}

	l.mu.Lock()
	callbacks := l.queue[0].afterResponse // q is a copy, which lacks those added while it was in flight
	l.queue[0] = queuedRequest{}          // lets the request be garbage collected
	l.queue = l.queue[1:]
	l.headSince = l.opt.Now()
	l.mu.Unlock()

	if !q.fromSendAhead {
		l.opt.OnInput(&model.Responded{Broker: l.broker, Request: q.request, Response: response})
	}
	for _, f := range callbacks {
		f()
	}
}

// attempt sends a request once and waits for its response. The Interceptor may inject a fault
// before and after the exchange with the broker.
func (l *link) attempt(q queuedRequest) (model.ControlResponse, error) {
	interceptor := l.opt.Intercept
	intercepted := interceptor != nil && !q.fromSendAhead

	if intercepted {
		fault := interceptor.Request(l.broker, q.request)
		if err := l.injectFault(fault); err != nil {
			return model.ControlResponse{}, l.wrapError(q, "sending", err)
		}
		if fault.Answer != nil {
			return *fault.Answer, nil
		}
	}

	response, err := l.exchange(q)
	if err != nil {
		return model.ControlResponse{}, l.wrapError(q, "sending", err)
	}

	if intercepted {
		fault := interceptor.Response(l.broker, q.request, &response)
		if err := l.injectFault(fault); err != nil {
			return model.ControlResponse{}, l.wrapError(q, "receive the answer to", err)
		}
		if fault.Answer != nil {
			response = *fault.Answer
		}
	}
	return response, nil
}

func (l *link) wrapError(q queuedRequest, action string, err error) error {
	return fmt.Errorf("%s %s, broker %d at %s: %w", action, q.request.Kind(), l.broker, l.endpoint, err)
}

// pause sleeps for d. It returns false if the link was dropped.
func (l *link) pause(d time.Duration) bool {
	if d <= 0 {
		return l.ctx.Err() == nil
	}
	l.clockHold.release()
	return l.opt.Clock.Sleep(l.ctx, d)
}

package sim

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// A zkCall is a controller's ZooKeeper call that has not finished yet.
//
// An atomic call is a single request. Any other call is one request per operation, and other
// clients' requests may come between them. The requests reach the server one by one, and the call
// finishes when the last response reaches the client. If the connection breaks, the requests without
// a response are sent again after the reconnect, so the server may execute a write twice.
type zkCall struct {
	session *session
	call    *model.Call
	onDone  func(*zkCall, model.Result)

	requests  []zkRequest
	inTransit []*zkRequest     // the requests that are on their way to the server, in order
	results   []model.OpResult // parallel to call.Ops

	topicExistence topicExistence // kept for the invariant checks
}

// A zkRequest is a part of a call that the server executes in one step.
type zkRequest struct {
	first, end int // its operations are call.Ops[first:end]

	executed   bool          // the server has executed it, and the response has not been lost
	responseAt time.Duration // if it was executed, when the response reaches the client
}

func (r *zkRequest) answeredBy(now time.Duration) bool { return r.executed && r.responseAt <= now }

func newZKCall(z *session, call *model.Call, onDone func(*zkCall, model.Result)) *zkCall {
	c := &zkCall{
		session:        z,
		call:           call,
		onDone:         onDone,
		results:        make([]model.OpResult, len(call.Ops)),
		topicExistence: topicExistence{},
	}
	if call.Atomic {
		c.requests = []zkRequest{{first: 0, end: len(call.Ops)}}
		return c
	}

	c.requests = make([]zkRequest, len(call.Ops))
	for i := range call.Ops {
		c.requests[i] = zkRequest{first: i, end: i + 1}
	}
	return c
}

// send sends the requests that have no response yet.
func (c *zkCall) send() {
	z := c.session
	s := z.s

	c.inTransit = nil
	for i := range c.requests {
		if request := &c.requests[i]; !request.answeredBy(s.now) {
			c.inTransit = append(c.inTransit, request)
		}
	}
	if len(c.inTransit) == 0 { // the last response arrived before the connection broke
		s.at(s.now, func() { z.owner.deliver(c.finish) })
		return
	}
	c.scheduleNextRequest(s.latency())
}

func (c *zkCall) scheduleNextRequest(delay time.Duration) {
	z := c.session
	z.lastServerArrival = max(z.lastServerArrival, z.s.now+delay)
	z.transmit(z.lastServerArrival, c.serveNextRequest)
}

// serveNextRequest runs when a request reaches the server. It executes the request, and schedules
// either the following one or the end of the call. A fault may break the connection just before or
// after the execution.
func (c *zkCall) serveNextRequest() {
	if len(c.inTransit) == 0 {
		return
	}
	z := c.session
	s := z.s
	request := c.inTransit[0]

	if connectionBroke := z.owner.triggerArmedFault(c, request); connectionBroke {
		return
	}
	c.inTransit = c.inTransit[1:]
	c.execute(request)
	request.executed = true
	request.responseAt = z.nextClientArrival()
	if connectionBroke := z.owner.triggerArmedFault(c, request); connectionBroke {
		return
	}

	if len(c.inTransit) == 0 {
		z.transmit(request.responseAt, func() { z.owner.deliver(c.finish) })
		return
	}

	// The client pipelines its requests, so they arrive close together. One in 20 lags behind.
	gap := s.upTo(s.plan.latency / 8)
	if s.rng.IntN(20) == 0 {
		gap += s.latency()
	}
	c.scheduleNextRequest(gap)
}

// finish passes the results to onDone, unless the call has already finished or been abandoned.
func (c *zkCall) finish() {
	z := c.session
	i := slices.Index(z.calls, c)
	if i < 0 {
		return
	}
	z.calls = slices.Concat(z.calls[:i], z.calls[i+1:])
	c.onDone(c, model.Result{At: z.s.unixMillis(), Ops: c.results})
}

// failExpired finishes the call after its session has expired. Operations without a response get
// SESSIONEXPIRED.
func (c *zkCall) failExpired() {
	expired := model.OpResult{Code: model.CodeSessionExpired}
	if c.call.Fenced {
		expired.Check = model.CodeSessionExpired
	}

	for _, request := range c.requests {
		if request.answeredBy(c.session.s.now) {
			continue
		}
		for i := request.first; i < request.end; i++ {
			c.results[i] = expired
		}
	}
	c.finish()
}

// onDisconnect discards the requests and responses that are in transit.
func (c *zkCall) onDisconnect() {
	c.inTransit = nil
	for i := range c.requests {
		request := &c.requests[i]
		if request.executed && !request.answeredBy(c.session.s.now) {
			request.executed = false
			c.recordLostResponse(&c.call.Ops[request.first])
		}
	}
}

// recordLostResponse records that op was executed but its response was lost. Repeating a write then
// fails with NODEEXISTS or BADVERSION, from which Kafka's controller may not recover. The final
// checks must know of such a dead end, so that they don't blame the engine.
func (c *zkCall) recordLostResponse(op *model.Op) {
	owner := c.session.owner
	if op.Kind.Writes() {
		owner.s.stats.countFault(LostAfter)
	}

	ref := znode.ParsePath(op.Path)
	switch {
	case op.Kind == model.OpCreate:
		owner.recordLastingFault(createResponseLost, ref.Topic)
	case op.Kind == model.OpSet && ref.Kind == znode.PartitionStateKind:
		owner.deadEnds[ref.Topic] = isrResponseLost
	}
}

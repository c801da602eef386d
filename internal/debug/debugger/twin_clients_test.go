package debugger_test

import (
	"maps"
	"slices"
	"time"

	"kstate/model"
)

// This file simulates those who send requests to the controller in the twin test (see twin_test.go): admin
// clients and brokers. Their retries matter, because a retry can bring back a request that was abandoned.

const (
	requestTimeout = 30 * time.Second       // request.timeout.ms of the Java admin client
	retryBackoff   = 100 * time.Millisecond // its retry.backoff.ms
)

// A clientCall is a request to the controller, across all of its attempts. Each attempt has its own ID.
type clientCall struct {
	from       int32 // a broker, or model.NoBroker for an admin client
	request    model.Request
	response   model.Response       // the final response; nil until there is one
	onResponse func(model.Response) // called with the final response; may be nil
}

// sendAdminRequest sends a request as the Java admin client does. It is sent again after a change of
// controller, if the first attempt times out, and after NOT_CONTROLLER unless it is an election.
func (c *twinCluster) sendAdminRequest(request model.Request) *clientCall {
	if election, ok := request.(*model.ElectLeaders); ok && election.Type == model.UncleanElection {
		c.unclean.requestedByClient = true
	}
	call := &clientCall{from: model.NoBroker, request: request}
	id := c.send(call)

	c.ifStillPendingAfter(requestTimeout, id, func() {
		c.world.Push(&model.ClientLeft{ID: id})
		c.send(call)
	})
	return call
}

// send makes one attempt, and returns its ID.
func (c *twinCluster) send(call *clientCall) uint64 {
	id := c.addPending(call)
	c.world.Push(&model.Asked{ID: id, Request: call.request})
	return id
}

func (c *twinCluster) addPending(call *clientCall) (id uint64) {
	c.lastRequestID++
	c.pendingCalls[c.lastRequestID] = call
	return c.lastRequestID
}

// ifStillPendingAfter gives up an attempt after a delay and calls resend, unless the attempt has ended by then.
func (c *twinCluster) ifStillPendingAfter(delay time.Duration, id uint64, resend func()) {
	time.AfterFunc(delay, func() {
		c.withLock(func() {
			if c.pendingCalls[id] != nil {
				delete(c.pendingCalls, id)
				resend()
			}
		})
	})
}

// receive passes the controller's reply to its client, if that is still waiting.
func (c *twinCluster) receive(reply *model.Reply) {
	call := c.pendingCalls[reply.RequestID]
	if call == nil {
		return
	}
	delete(c.pendingCalls, reply.RequestID)

	if isNotController(reply.Response) {
		// During the backoff, the call is pending under an ID that no controller knows.
		id := c.addPending(call)
		c.ifStillPendingAfter(retryBackoff, id, func() { c.send(call) })
		return
	}

	call.response = reply.Response
	if isPolicyViolation(reply.Response) {
		c.checkRefusal(call.request)
	}
	if call.onResponse != nil {
		call.onResponse(reply.Response)
	}
}

// resendPendingCalls sends the pending requests to a new controller, oldest first.
func (c *twinCluster) resendPendingCalls() {
	pending := c.pendingCalls
	c.pendingCalls = map[uint64]*clientCall{}
	for _, id := range slices.Sorted(maps.Keys(pending)) {
		c.send(pending[id])
	}
}

// forgetCallsFrom forgets the requests of a broker that has died. The controller may still carry them out.
func (c *twinCluster) forgetCallsFrom(broker int32) {
	maps.DeleteFunc(c.pendingCalls, func(_ uint64, call *clientCall) bool { return call.from == broker })
}

// isNotController reports whether a response is NOT_CONTROLLER, for the kinds of request that are retried.
func isNotController(response model.Response) bool {
	switch r := response.(type) {
	case *model.AlterPartitionResponse:
		return r.Error == model.ErrNotController
	case *model.AlterPartitionReassignmentsResponse:
		return r.Error == model.ErrNotController
	case *model.DeleteTopicsResponse:
		return r.Topics[0].Error == model.ErrNotController
	}
	return false
}

// isPolicyViolation reports whether a response is POLICY_VIOLATION for each of its partitions or topics.
// That is how kstate refuses a request that has been abandoned.
func isPolicyViolation(response model.Response) bool {
	var codes []model.KafkaError
	switch r := response.(type) {
	case *model.AlterPartitionReassignmentsResponse:
		for _, partition := range r.Partitions {
			codes = append(codes, partition.Error)
		}
	case *model.ElectLeadersResponse:
		for _, partition := range r.Results {
			codes = append(codes, partition.Error)
		}
	case *model.DeleteTopicsResponse:
		for _, topic := range r.Topics {
			codes = append(codes, topic.Error)
		}
	}

	isOtherCode := func(code model.KafkaError) bool { return code != model.ErrPolicyViolation }
	return len(codes) > 0 && !slices.ContainsFunc(codes, isOtherCode)
}

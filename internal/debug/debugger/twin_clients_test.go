package debugger_test

import (
	"maps"
	"slices"
	"time"

	"kstate/model"
)

// requestTimeout is request.timeout.ms of Java's admin client.
const requestTimeout = 30 * time.Second

// clientCall is a request to the controller, with all of its attempts.
type clientCall struct {
	from       int32 // a broker, or model.NoBroker for an admin client
	request    model.Request
	onResponse func(model.Response) // may be nil
	response   model.Response       // nil until it has one that it does not retry
}

// sendAdminRequest sends a request as Java's admin client does: again after NOT_CONTROLLER, after a lost connection, and once more
// if the first attempt has no answer in time.
func (c *twinCluster) sendAdminRequest(request model.Request) *clientCall {
	call := &clientCall{from: model.NoBroker, request: request}
	if election, ok := request.(*model.ElectLeaders); ok && election.Type == model.UncleanElection {
		c.uncleanRequested = true
	}
	id := c.send(call)
	time.AfterFunc(requestTimeout, func() {
		c.update(func() {
			if c.pendingCalls[id] != nil {
				delete(c.pendingCalls, id)
				c.world.Push(&model.ClientLeft{ID: id})
				c.send(call)
			}
		})
	})
	return call
}

func (c *twinCluster) send(call *clientCall) (id uint64) {
	c.lastRequestID++
	c.pendingCalls[c.lastRequestID] = call
	c.world.Push(&model.Asked{ID: c.lastRequestID, Request: call.request})
	return c.lastRequestID
}

func (c *twinCluster) receive(reply *model.Reply) {
	call := c.pendingCalls[reply.RequestID]
	if call == nil {
		return
	}
	delete(c.pendingCalls, reply.RequestID)
	if isRetried(reply.Response) {
		c.retry(call)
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

// retry sends a request again after the client's backoff. Meanwhile it waits under an id that no controller knows.
func (c *twinCluster) retry(call *clientCall) {
	const backoff = 100 * time.Millisecond
	c.lastRequestID++
	id := c.lastRequestID
	c.pendingCalls[id] = call
	time.AfterFunc(backoff, func() {
		c.update(func() {
			if c.pendingCalls[id] != nil {
				delete(c.pendingCalls, id)
				c.send(call)
			}
		})
	})
}

func isRetried(response model.Response) bool {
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

// resendPendingCalls sends all waiting requests to a new controller.
func (c *twinCluster) resendPendingCalls() {
	waiting := c.pendingCalls
	c.pendingCalls = map[uint64]*clientCall{}
	for _, id := range slices.Sorted(maps.Keys(waiting)) {
		c.send(waiting[id])
	}
}

// forgetCallsFrom forgets the requests of a broker that has died. The controller may still carry them out.
func (c *twinCluster) forgetCallsFrom(broker int32) {
	maps.DeleteFunc(c.pendingCalls, func(_ uint64, call *clientCall) bool { return call.from == broker })
}

// isPolicyViolation reports whether a response is POLICY_VIOLATION for each partition or topic.
func isPolicyViolation(response model.Response) bool {
	var codes []model.KafkaError
	switch r := response.(type) {
	case *model.AlterPartitionReassignmentsResponse:
		for _, p := range r.Partitions {
			codes = append(codes, p.Error)
		}
	case *model.ElectLeadersResponse:
		for _, p := range r.Results {
			codes = append(codes, p.Error)
		}
	case *model.DeleteTopicsResponse:
		for _, t := range r.Topics {
			codes = append(codes, t.Error)
		}
	}
	return slices.Equal(slices.Compact(codes), []model.KafkaError{model.ErrPolicyViolation})
}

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
	from     int32 // a broker, or model.NoBroker for an admin client
	request  model.Request
	done     func(model.Response) // may be nil
	response model.Response       // nil until it has one that it does not retry
}

// ask sends a request as Java's admin client does: again after NOT_CONTROLLER, after a lost connection, and once more
// if the first attempt has no answer in time.
func (c *logCluster) ask(request model.Request) *clientCall {
	call := &clientCall{from: model.NoBroker, request: request}
	if election, ok := request.(*model.ElectLeaders); ok && election.Type == model.UncleanElection {
		c.wasAskedForUnclean = true
	}
	id := c.send(call)
	time.AfterFunc(requestTimeout, func() {
		c.apply(func() {
			if c.calls[id] != nil {
				delete(c.calls, id)
				c.world.Push(&model.ClientLeft{ID: id})
				c.send(call)
			}
		})
	})
	return call
}

func (c *logCluster) send(call *clientCall) (id uint64) {
	c.requests++
	c.calls[c.requests] = call
	c.world.Push(&model.Asked{ID: c.requests, Request: call.request})
	return c.requests
}

func (c *logCluster) receive(reply *model.Reply) {
	call := c.calls[reply.RequestID]
	if call == nil {
		return
	}
	delete(c.calls, reply.RequestID)
	if isRetried(reply.Response) {
		c.retry(call)
		return
	}
	call.response = reply.Response
	if isRefusal(reply.Response) {
		c.judgeRefusal(call.request)
	}
	if call.done != nil {
		call.done(reply.Response)
	}
}

// retry sends a request again after the client's backoff. Meanwhile it waits under an id that no controller knows.
func (c *logCluster) retry(call *clientCall) {
	const backoff = 100 * time.Millisecond
	c.requests++
	id := c.requests
	c.calls[id] = call
	time.AfterFunc(backoff, func() {
		c.apply(func() {
			if c.calls[id] != nil {
				delete(c.calls, id)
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

// reconnectClients sends all waiting requests to a new controller.
func (c *logCluster) reconnectClients() {
	waiting := c.calls
	c.calls = map[uint64]*clientCall{}
	for _, id := range slices.Sorted(maps.Keys(waiting)) {
		c.send(waiting[id])
	}
}

// hangUp forgets the requests of a broker that has died. The controller may still carry them out.
func (c *logCluster) hangUp(broker int32) {
	maps.DeleteFunc(c.calls, func(_ uint64, call *clientCall) bool { return call.from == broker })
}

// isRefusal reports whether a response is POLICY_VIOLATION for each partition or topic.
func isRefusal(response model.Response) bool {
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

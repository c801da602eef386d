package engine_test

import (
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/model"
	"kstate/model/znode"
)

// This file runs the engines of a lab, the simulated cluster of cases_lab_test.go. An engine does no
// I/O: At returns its next step, such as a ZooKeeper call, and Settle gives it the step's result.

// A candidate is a broker that can become the controller. It performs its engine's steps, injects
// the faults that a case asks for, and carries requests to the lab's brokers.
type candidate struct {
	lab      *lab
	id       int32
	engine   *engine.Engine
	world    *world.World             // holds the ZooKeeper session, and queues the engine's inputs
	channels map[int32]*brokerChannel // by broker

	// What the case has done to it.
	paused           bool // the engine finishes its current event, but begins no other
	sessionExpired   bool // it needs a new session once the engine has handled the expiry
	faults           []*zkFault
	concurrentWrites []*concurrentWrite

	// What the engine has produced.
	responses      map[uint64]model.Response // to clients, by request ID
	lastEventError error                     // the error of the last event that failed
}

// A brokerChannel queues the requests for one broker. As in Kafka, only one is in flight at a time.
type brokerChannel struct {
	queue        []model.ControlRequest
	heldResponse *model.Responded // set while the broker holds back a response
}

// A zkFault makes the next ZooKeeper calls of one kind fail. engine.FaultResult interprets the names.
type zkFault struct {
	zkOp      string // such as "update_state"
	errorName string // such as "BADVERSION"
	remaining int    // how many more calls fail
}

// A concurrentWrite makes a leader write its partition's state znode just before the controller does.
type concurrentWrite struct {
	tp        model.TopicPartition
	isr       []int32 // nil keeps the ISR
	remaining int     // how many more times it happens
}

// run performs the engine's steps until it is idle or paused. It reports whether anything happened.
func (c *candidate) run() (progressed bool) {
	for taken := 0; ; taken++ {
		if taken > c.lab.maxSteps {
			c.lab.failWithEndlessLoop(fmt.Sprintf("candidate %d is at %v after %d steps", c.id, c.engine.At(), taken))
		}
		if c.deliverInputs() {
			progressed = true
		}

		step := c.engine.At()
		if step == nil && c.sessionExpired {
			c.renewSession()
			return true
		}
		_, beginsEvent := step.(*model.Begin)
		if step == nil || (beginsEvent && c.paused) {
			return progressed
		}

		c.engine.Settle(c.perform(step))
		progressed = true
	}
}

// deliverInputs passes the queued inputs to the engine, and reports whether there were any.
func (c *candidate) deliverInputs() (delivered bool) {
	for input, ok := c.world.Next(); ok; input, ok = c.world.Next() {
		c.engine.Accept(input)
		delivered = true
	}
	return delivered
}

// expireSession expires the ZooKeeper session. run opens a new one when the engine is idle again.
func (c *candidate) expireSession() {
	c.world.Expire()
	c.sessionExpired = true
}

func (c *candidate) renewSession() {
	c.sessionExpired = false
	c.world.Renew()
	c.lab.broker(c.id).session = c.world.Session
}

// perform carries out a step and returns its result.
func (c *candidate) perform(step model.Step) model.Result {
	if call, ok := step.(*model.Call); ok {
		if failure := c.injectFaults(call); failure != nil {
			return *failure
		}
	}

	result := c.world.Perform(step)
	switch step := step.(type) {
	case *model.Draw: // the engine asks for a random topic ID
		result.ID = c.lab.newTopicID()
	case *model.Link: // it opens or closes the channel to a broker
		delete(c.channels, step.Broker.ID)
		if step.Up {
			c.channels[step.Broker.ID] = &brokerChannel{}
		}
	case *model.Send:
		channel := c.channels[step.Broker]
		if channel == nil {
			c.lab.t.Fatalf("got a request for broker %d, which has no open channel", step.Broker)
		}
		channel.queue = append(channel.queue, step.Request)
		c.deliverRequests(step.Broker)
	case *model.Elect:
		c.lab.uncleanElections += engine.CountUncleanElections([]model.Step{step})
	case *model.End:
		if step.Err != nil {
			c.lastEventError = step.Err
		}
	case *model.Reply:
		if _, exists := c.responses[step.RequestID]; exists {
			c.lab.t.Errorf("request %d got a second response", step.RequestID)
		}
		c.responses[step.RequestID] = step.Response
	}
	return result
}

// injectFaults runs before each ZooKeeper call. It returns a result to use instead of ZooKeeper's,
// or nil to let the call proceed.
func (c *candidate) injectFaults(call *model.Call) *model.Result {
	if c.lab.intercept != nil {
		if result := c.lab.intercept(c, call); result != nil {
			return result
		}
	}

	for _, fault := range c.faults {
		result := engine.FaultResult(call, fault.zkOp, fault.errorName)
		if result != nil && fault.remaining > 0 {
			fault.remaining--
			result.At = c.world.Now
			return result
		}
	}

	if call.Purpose == "update_state" {
		c.applyConcurrentWrites(call)
	}
	return nil
}

// applyConcurrentWrites lets leaders write the state znodes that call is about to update.
func (c *candidate) applyConcurrentWrites(call *model.Call) {
	for _, write := range c.concurrentWrites {
		path := znode.TopicPartitionStatePath(write.tp)
		conflicts := slices.ContainsFunc(call.Ops, func(op model.Op) bool { return op.Path == path })
		if conflicts && write.remaining > 0 {
			write.remaining--
			c.lab.writeStateAsLeader(write.tp, write.isr)
		}
	}
}

// deliverRequests passes the queued requests to a broker, unless it is down or holds back a response.
func (c *candidate) deliverRequests(id int32) {
	channel := c.channels[id]
	broker := c.lab.broker(id)
	for broker.up && channel.heldResponse == nil && len(channel.queue) > 0 {
		request := channel.queue[0]
		channel.queue = channel.queue[1:]
		c.lab.received[id] = append(c.lab.received[id], receivedRequest{request, c.lab.brokerEpochs[id]})

		response := &model.Responded{Broker: id, Request: request, Response: broker.respond(request)}
		if broker.heldAPIs[apiName(request)] {
			channel.heldResponse = response
			return
		}
		c.world.Push(response)
	}
}

// releaseResponses makes a broker send the responses that it has held back, and hold no more.
func (l *lab) releaseResponses(broker int32) {
	clear(l.broker(broker).heldAPIs)
	for _, c := range l.candidates {
		channel := c.channels[broker]
		if channel != nil && channel.heldResponse != nil {
			c.world.Push(channel.heldResponse)
			channel.heldResponse = nil
			c.deliverRequests(broker)
		}
	}
}

package engine_test

import (
	"slices"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A lab (see cases_lab_test.go) is the cluster on which the cases of level "controller" in testdata/scenarios run.
// This file runs the engine of one candidate for controller: it performs the steps, injects the case's faults,
// and carries requests to the fake brokers.

// run takes inputs and steps until there are none. If the controller is paused, it ends
// the current event and begins no other. run tells whether anything happened.
func (c *candidate) run() bool {
	progressed := false
	for n := 0; ; n++ {
		if n > c.lab.maxSteps {
			c.lab.t.Fatalf("controller %d does not come to rest; at %v", c.id, c.engine.At())
		}
		for {
			in, ok := c.world.Next()
			if !ok {
				break
			}
			c.engine.Accept(in)
			progressed = true
		}
		s := c.engine.At()
		_, beginsEvent := s.(*model.Begin)
		if s == nil || (beginsEvent && c.paused) {
			return c.renew() || progressed
		}
		c.engine.Settle(c.Perform(s))
		progressed = true
	}
}

// renew opens the session after an expired one, when the Expire event has ended.
func (c *candidate) renew() bool {
	if !c.sessionExpired || c.engine.At() != nil {
		return false
	}
	c.sessionExpired = false
	c.world.Renew()
	c.lab.broker(c.id).session = c.world.Session
	return true
}

// Perform carries out a step.
func (c *candidate) Perform(s model.Step) model.Result {
	switch s := s.(type) {
	case *model.Call:
		if c.lab.intercept != nil {
			if r := c.lab.intercept(c, s); r != nil {
				return *r
			}
		}
		if r := c.injectFaults(s); r != nil {
			return *r
		}
	case *model.Draw:
		r := c.world.Perform(s)
		r.ID = c.lab.newTopicID()
		return r
	}

	r := c.world.Perform(s)
	switch s := s.(type) {
	case *model.Send:
		ch := c.channels[s.Broker]
		if ch == nil {
			c.lab.t.Fatalf("a request for broker %d without a channel", s.Broker)
		}
		ch.queue = append(ch.queue, s.Request)
		c.deliver(s.Broker)
	case *model.Link:
		delete(c.channels, s.Broker.ID)
		if s.Up {
			c.channels[s.Broker.ID] = &brokerChannel{}
		}
	case *model.Elect:
		c.lab.uncleanElections += engine.CountUncleanElections([]model.Step{s})
	case *model.End:
		if s.Err != nil {
			c.lastEventError = s.Err
		}
	case *model.Reply:
		if _, twice := c.responses[s.RequestID]; twice {
			c.lab.t.Errorf("ask #%d is answered twice", s.RequestID)
		}
		c.responses[s.RequestID] = s.Response
	}
	return r
}

// injectFaults makes a call fail, or lets a leader write before it.
func (c *candidate) injectFaults(call *model.Call) *model.Result {
	for _, f := range c.faults {
		if r := engine.FaultResult(call, f.zkOp, f.errorName); r != nil && f.remaining > 0 {
			f.remaining--
			r.At = c.world.Now
			return r
		}
	}
	if call.Purpose != "update_state" {
		return nil
	}

	for _, w := range c.concurrentWrites {
		path := model.TopicPartitionStatePath(w.tp)
		if w.remaining > 0 && slices.ContainsFunc(call.Ops, func(o model.Op) bool { return o.Path == path }) {
			w.remaining--
			c.lab.writeStateAsLeader(w.tp, w.isr)
		}
	}
	return nil
}

// writeStateAsLeader lets a leader write its state znode, with a new ISR if isr is not nil.
func (l *lab) writeStateAsLeader(tp model.TopicPartition, isr []int32) {
	path := model.TopicPartitionStatePath(tp)
	data, _, _ := l.store.Get(path)
	state, ok, err := model.DecodePartitionState(path, data)
	if !ok || err != nil {
		l.t.Fatalf("state of %s: %v", tp, err)
	}
	if isr != nil {
		state.ISR = isr
	}
	l.store.Apply(0, server.Set(path, model.EncodePartitionState(state), server.AnyVersion))
}

// deliver sends the next requests to a broker, unless it is down or delays an answer.
func (c *candidate) deliver(broker int32) {
	ch, s := c.channels[broker], c.lab.broker(broker)
	for ch != nil && ch.heldResponse == nil && s.up && len(ch.queue) > 0 {
		request := ch.queue[0]
		ch.queue = ch.queue[1:]
		c.lab.received[broker] = append(c.lab.received[broker], receivedRequest{request, c.lab.brokerEpochs[broker]})
		answer := &model.Responded{Broker: broker, Request: request, Response: s.respond(request)}
		if s.heldAPIs[apiName(request)] {
			ch.heldResponse = answer
			return
		}
		c.world.Push(answer)
	}
}

// releaseResponses sends the answers that a broker has delayed.
func (l *lab) releaseResponses(broker int32) {
	clear(l.broker(broker).heldAPIs)
	for _, c := range l.candidates {
		if ch := c.channels[broker]; ch != nil && ch.heldResponse != nil {
			c.world.Push(ch.heldResponse)
			ch.heldResponse = nil
			c.deliver(broker)
		}
	}
}

package sim

import (
	"time"

	"kstate/internal/debug/debugger"
	"kstate/model"
)

// This file takes the steps of a simulated controller's engine, and writes them to the journal.
//
// A step belongs either to the event that the engine is handling, or to an admin request, which runs
// outside the event queue. A ZooKeeper call takes virtual time, and only its own event or request
// waits for it. Any other step is complete at once.

// The journal has both an event's and an admin request's ID for each step. One of them is unused.
const noEvent, noAdminRequest = 0, 0

// run takes steps until the engine has none left or has to wait for ZooKeeper.
func (c *controller) run() {
	for c.canStep() {
		if c.s.tryHandOver(c) {
			return
		}
		if c.takeAdminStep() {
			continue
		}

		step := c.eng.At()
		if c.awaitingCall || step == nil {
			return
		}
		c.s.tracef("%s: %s", c, step)
		if call, ok := step.(*model.Call); ok {
			c.startCall(call)
			return
		}
		result := c.performAndRecord(step, c.eng.EventSeq(), noAdminRequest)
		c.eng.Settle(result)
		c.checkStep(step, result)
	}
}

// canStep reports whether the simulation may take the engine's steps. If a debugger holds the
// controller, the debugger takes them instead.
func (c *controller) canStep() bool {
	return c.running() && !c.paused && c.heldBy == nil && c.s.failure == nil
}

// startCall starts a ZooKeeper call of the event thread, which waits for the result.
func (c *controller) startCall(call *model.Call) {
	c.awaitingCall = true
	entry := c.journal.Step(c.s.unixMillis(), c.eng.EventSeq(), noAdminRequest, call)

	c.zk.submit(call, func(finished *zkCall, result model.Result) {
		c.awaitingCall = false
		c.traceResult(call, result)
		c.journal.Settled(entry, call, result)
		c.eng.Settle(result)

		c.checkedCall = finished // the checks read the znodes as this call found them
		c.checkStep(call, result)
		c.checkedCall = nil
	})
}

// takeAdminStep takes a step of the first admin request that isn't waiting for ZooKeeper. It reports
// whether there was one.
func (c *controller) takeAdminStep() bool {
	for _, adminStep := range c.eng.AdminSteps() {
		if waiting := c.adminCalls[adminStep.ID] == adminStep.Step; waiting {
			continue
		}
		c.s.tracef("%s #%d: %s", c, adminStep.ID, adminStep.Step)

		call, ok := adminStep.Step.(*model.Call)
		if !ok {
			result := c.performAndRecord(adminStep.Step, noEvent, adminStep.ID)
			c.eng.SettleAdminStep(adminStep.ID, result)
			return true
		}

		c.adminCalls[adminStep.ID] = call
		entry := c.journal.Step(c.s.unixMillis(), noEvent, adminStep.ID, call)
		c.zk.submit(call, func(_ *zkCall, result model.Result) {
			delete(c.adminCalls, adminStep.ID)
			c.journal.Settled(entry, call, result)
			c.eng.SettleAdminStep(adminStep.ID, result)
		})
		return true
	}
	return false
}

// performAndRecord is like perform, but also writes the step to the journal.
func (c *controller) performAndRecord(step model.Step, eventSeq, adminRequestID uint64) model.Result {
	if !debugger.HasExternalEffect(step) {
		result := c.perform(step)
		c.journal.Taken(result.At, eventSeq, adminRequestID, step)
		return result
	}
	entry := c.journal.Step(c.s.unixMillis(), eventSeq, adminRequestID, step)
	result := c.perform(step)
	c.journal.Settled(entry, step, result)
	return result
}

// perform carries out a step that is not a call to ZooKeeper.
func (c *controller) perform(step model.Step) model.Result {
	result := model.Result{At: c.s.unixMillis()}
	switch step := step.(type) {
	case *model.Send:
		c.sendToBroker(step)
	case *model.Link:
		c.updateChannel(step)
	case *model.Reply:
		c.s.sendReply(c, step)
	case *model.Alarm:
		c.setAlarm(step)
	case *model.Draw:
		result.ID = c.s.randomTopicID()
	}
	return result
}

func (c *controller) sendToBroker(send *model.Send) {
	c.s.markActivity()
	ch := c.channels[send.Broker]
	if ch == nil {
		return
	}
	if request := c.s.opt.Plant.alterRequest(send.Request); request != nil {
		ch.enqueue(request)
	}
}

// updateChannel opens or closes the channel to a broker.
func (c *controller) updateChannel(link *model.Link) {
	id := link.Broker.ID
	ch, isOpen := c.channels[id]
	switch {
	case link.Up && !isOpen:
		c.channels[id] = &channel{c: c, broker: id}
	case !link.Up && isOpen:
		ch.drop()
		delete(c.channels, id)
	}
}

// setAlarm sets or cancels a timer. Either way, an earlier timer of the same name won't fire.
func (c *controller) setAlarm(alarm *model.Alarm) {
	name := alarm.Name
	c.alarmVersions[name]++
	if alarm.Cancel {
		return
	}

	version := c.alarmVersions[name]
	incarnation := c.incarnation
	c.s.after(time.Duration(alarm.AfterMillis)*time.Millisecond, func() {
		if c.stillRuns(incarnation) && c.alarmVersions[name] == version {
			c.deliver(func() { c.input(&model.AlarmRang{Name: name}) })
		}
	})
}

func (c *controller) traceResult(call *model.Call, result model.Result) {
	if c.s.opt.Trace == nil {
		return
	}
	for i, r := range result.Ops {
		op := &call.Ops[i]
		c.s.tracef("%s:   %s = %s %s v%d %q %v (%q)", c, op.String(), r.Code, r.Check, r.Stat.Version, r.Data, r.Children, op.Data)
	}
}

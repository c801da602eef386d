package drill

import "slices"

// A verb is a kind of action in a Plan, such as the "kill" in "kill:b". The verbs are described in
// docs/dev/drill.md. An action that is impossible in the cluster's current state does nothing.
//
// Adding or reordering verbs, or changing a weight, changes the plans of existing seeds.
type verb struct {
	name     string
	operands operandPattern
	weight   int // its relative frequency in random plans; with 0, only scripted incidents use it
	do       func(*round, action)
}

// faultVerbs break something.
var faultVerbs = []*verb{
	{name: "kill", operands: oneBroker, weight: 4, do: func(r *round, a action) {
		r.kill(a.broker())
	}},
	{name: "stop", operands: oneBroker, weight: 3, do: func(r *round, a action) {
		r.stop(a.broker())
	}},
	{name: "stopisr", operands: oneTopic, weight: 0, do: func(r *round, a action) {
		r.stopLastInSync(topicName(a.topic))
	}},
	{name: "killctl", operands: noOperands, weight: 2, do: func(r *round, _ action) {
		r.killController()
	}},
	{name: "blackout", operands: someBrokers, weight: 3, do: func(r *round, a action) {
		r.blackout(a.brokers.ids())
	}},
	{name: "hang", operands: oneBroker, weight: 2, do: func(r *round, a action) {
		r.hang(a.broker())
	}},
	{name: "freeze", operands: oneBroker, weight: 2, do: func(r *round, a action) {
		r.hang(a.broker())
		r.endSession(a.broker())
	}},
	upgradeVerb,

	// Network faults.
	{name: "nozk", operands: oneBroker, weight: 2, do: func(r *round, a action) {
		r.endSession(a.broker())
	}},
	{name: "unreach", operands: oneBroker, weight: 0, do: func(r *round, a action) {
		r.makeUnreachable(a.broker())
	}},
	{name: "deaf", operands: oneBroker, weight: 2, do: func(r *round, a action) {
		r.cutFromController(a.broker())
	}},
	{name: "nofetch", operands: twoBrokers, weight: 2, do: func(r *round, a action) {
		r.cutBetween(a.brokers.ids(), fetchTraffic)
	}},
	{name: "cut", operands: twoBrokers, weight: 2, do: func(r *round, a action) {
		r.cutBetween(a.brokers.ids(), fetchTraffic, controllerTraffic)
	}},

	// Disk faults.
	{name: "lose", operands: oneBroker, weight: 4, do: func(r *round, a action) {
		r.loseDisk(a.broker())
	}},
	{name: "wipe", operands: oneBroker, weight: 3, do: func(r *round, a action) {
		r.loseDisk(a.broker())
		r.start(a.broker())
	}},
	{name: "faildir", operands: oneBroker, weight: 3, do: func(r *round, a action) {
		r.failDir(a.broker())
	}},
	{name: "losedir", operands: oneBroker, weight: 3, do: func(r *round, a action) {
		r.failDir(a.broker())
		r.loseDir(a.broker())
	}},
}

// upgradeVerb is the only verb that needs a cluster on the previous release.
var upgradeVerb = &verb{name: "upgrade", operands: oneBroker, weight: 0, do: func(r *round, a action) {
	r.restartWith(unpinnedUpgrade, a.broker())
}}

// routineVerbs do an operator's everyday work.
var routineVerbs = []*verb{
	{name: "start", operands: oneBroker, weight: 2, do: func(r *round, a action) {
		r.start(a.broker())
	}},
	{name: "delete", operands: oneTopic, weight: 4, do: func(r *round, a action) {
		if topic := topicName(a.topic); r.canAlter(topic) {
			r.requestDeletion(topic)
		}
	}},
	{name: "unmark", operands: oneTopic, weight: 1, do: func(r *round, a action) {
		r.removeDeletionRequest(topicName(a.topic))
	}},
	{name: "cancel", operands: oneTopic, weight: 1, do: func(r *round, a action) {
		r.cancelDeletion(topicName(a.topic))
	}},
	{name: "recreate", operands: topicAndBrokers, weight: 3, do: func(r *round, a action) {
		r.recreate(topicName(a.topic), a.brokers.ids())
	}},
	{name: "move", operands: topicAndBrokers, weight: 4, do: func(r *round, a action) {
		if topic := topicName(a.topic); r.canAlter(topic) {
			r.move(topic, a.brokers.ids())
		}
	}},
	{name: "slowmove", operands: topicAndBrokers, weight: 4, do: func(r *round, a action) {
		if topic := topicName(a.topic); r.canAlter(topic) {
			r.moveSlowly(topic, a.brokers.ids())
		}
	}},
	{name: "squeeze", operands: topicAndBrokers, weight: 0, do: func(r *round, a action) {
		if topic := topicName(a.topic); r.canAlter(topic) {
			r.copyToSmallDisk(topic, a.broker())
		}
	}},
	{name: "grow", operands: topicAndBrokers, weight: 4, do: func(r *round, a action) {
		if topic := topicName(a.topic); r.canAlter(topic) {
			r.addPartition(topic, a.brokers.ids())
		}
	}},
	{name: "standin", operands: oneBroker, weight: 0, do: func(r *round, a action) {
		r.makeStandIn(a.broker())
	}},
	{name: "prefer", operands: noOperands, weight: 2, do: func(r *round, _ action) {
		r.electPreferred()
	}},
	{name: "roll", operands: noOperands, weight: 1, do: func(r *round, _ action) {
		r.rollingRestart()
	}},
}

// claimVerbs ask kstate whether something is safe. If kstate claims that it is, they do it and check
// the claim.
var claimVerbs = []*verb{
	{name: "ifdown", operands: someBrokers, weight: 1, do: func(r *round, a action) {
		r.stopIfAllowed(a.brokers.ids())
	}},
	{name: "stopctl", operands: someBrokers, weight: 1, do: func(r *round, a action) {
		r.stopControllerIfAllowed(a.brokers.ids())
	}},
	{name: "movectl", operands: noOperands, weight: 1, do: func(r *round, _ action) {
		r.moveControllerIfLossless()
	}},
	{name: "elect", operands: noOperands, weight: 1, do: func(r *round, _ action) {
		r.electIfLossless()
	}},
	fixVerb,
}

// fixVerb is the only verb that needs a running dashboard.
var fixVerb = &verb{name: "fix", operands: noOperands, weight: 1, do: func(r *round, _ action) {
	r.followFirstFix()
}}

// canAlter reports whether Kafka's tools could alter or delete a topic now. They need the topic to
// exist and the controller to respond.
func (h *harness) canAlter(topic string) bool {
	state := h.readState()
	return h.isResponsive(state.controller) && slices.Contains(state.topics, topic)
}

// verbNamed returns the verb with the given name, or nil.
func verbNamed(name string) *verb {
	for _, v := range slices.Concat(faultVerbs, routineVerbs, claimVerbs) {
		if v.name == name {
			return v
		}
	}
	return nil
}

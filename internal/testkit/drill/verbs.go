package drill

import (
	"slices"

	"kstate/model"
)

// verb is a kind of action. One that is not possible in the cluster's state does nothing.
type verb struct {
	name     string
	operands operandPattern
	weight   int // how often it is drawn; with 0, only as part of a longer story
	do       func(*round, action)
}

var faultVerbs = []*verb{
	{"kill", oneBroker, 4, func(r *round, a action) { r.kill(a.broker()) }},
	{"stop", oneBroker, 3, func(r *round, a action) { r.stop(a.broker()) }},
	{"stopisr", oneTopic, 0, func(r *round, a action) { r.stopLastInSync(topicName(a.topic)) }},
	{"killctl", noOperands, 2, func(r *round, _ action) { r.killController() }},
	{"blackout", someBrokers, 3, func(r *round, a action) { r.blackout(a.brokers.ids()) }},
	{"hang", oneBroker, 2, func(r *round, a action) { r.hang(a.broker()) }},
	{"freeze", oneBroker, 2, func(r *round, a action) {
		r.hang(a.broker())
		r.endSession(a.broker())
	}},
	{"nozk", oneBroker, 2, func(r *round, a action) { r.endSession(a.broker()) }},
	{"deaf", oneBroker, 2, func(r *round, a action) { r.cutFromController(a.broker()) }},
	{"nofetch", twoBrokers, 2, func(r *round, a action) { r.cutBetween(a.brokers.ids(), fetchTraffic) }},
	{"cut", twoBrokers, 2, func(r *round, a action) { r.cutBetween(a.brokers.ids(), fetchTraffic, controllerTraffic) }},
	{"lose", oneBroker, 4, func(r *round, a action) { r.loseDisk(a.broker()) }},
	{"wipe", oneBroker, 3, func(r *round, a action) {
		r.loseDisk(a.broker())
		r.start(a.broker())
	}},
	{"faildir", oneBroker, 3, func(r *round, a action) { r.failDir(a.broker()) }},
	{"losedir", oneBroker, 3, func(r *round, a action) {
		r.failDir(a.broker())
		r.loseDir(a.broker())
	}},
}

var routineVerbs = []*verb{
	{"start", oneBroker, 2, func(r *round, a action) { r.start(a.broker()) }},
	{"delete", oneTopic, 4, onTopic(func(w *harness, topic string, _ []int32) { w.setZnode(model.DeleteTopicPath(topic), nil) })},
	{"unmark", oneTopic, 1, func(r *round, a action) { r.removeDeletionRequest(topicName(a.topic)) }},
	{"cancel", oneTopic, 1, func(r *round, a action) { r.cancelDeletion(topicName(a.topic)) }},
	{"recreate", topicAndBrokers, 3, func(r *round, a action) { r.recreate(topicName(a.topic), a.brokers.ids()) }},
	{"move", topicAndBrokers, 4, onTopic((*harness).move)},
	{"slowmove", topicAndBrokers, 4, onTopic((*harness).moveSlowly)},
	{"grow", topicAndBrokers, 4, onTopic((*harness).addPartition)},
	{"prefer", noOperands, 2, func(r *round, _ action) { r.electPreferred() }},
	{"roll", noOperands, 1, func(r *round, _ action) { r.rollingRestart() }},
}

// claimVerbs do something only if kstate calls it safe.
var claimVerbs = []*verb{
	{"ifdown", someBrokers, 1, func(r *round, a action) { r.stopIfAllowed(a.brokers.ids()) }},
	{"stopctl", someBrokers, 1, func(r *round, a action) { r.stopControllerIfAllowed(a.brokers.ids()) }},
	{"movectl", noOperands, 1, func(r *round, _ action) { r.moveControllerIfLossless() }},
	{"elect", noOperands, 1, func(r *round, _ action) { r.electIfLossless() }},
	fixVerb,
}

var fixVerb = &verb{"fix", noOperands, 1, func(r *round, _ action) { r.followFirstFix() }}

// onTopic is for what Kafka's tools do. They need the topic, and a controller that answers.
func onTopic(do func(w *harness, topic string, brokers []int32)) func(*round, action) {
	return func(r *round, a action) {
		if t := r.readState(); r.isResponsive(t.controller) && slices.Contains(t.topics, topicName(a.topic)) {
			do(r.harness, topicName(a.topic), a.brokers.ids())
		}
	}
}

// verbNamed is nil if there is none.
func verbNamed(name string) *verb {
	for _, v := range slices.Concat(faultVerbs, routineVerbs, claimVerbs) {
		if v.name == name {
			return v
		}
	}
	return nil
}

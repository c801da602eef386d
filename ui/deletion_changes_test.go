package ui

import (
	"fmt"
	"time"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file makes the random changes of TestAllViewsAgreeOnDeletion. Each change returns a description
// of itself for the failure message.

type deletionChangeKind int

const (
	deletionCancelled deletionChangeKind = iota
	controllerMoved
	topicChanged
	brokerChanged
)

var deletionChangeKinds = []weightedChoice[deletionChangeKind]{
	{weight: 1, value: deletionCancelled},
	{weight: 1, value: controllerMoved},
	{weight: 8, value: topicChanged},
	{weight: 6, value: brokerChanged},
}

// makeRandomChange makes one change to the controller, a topic or a broker.
func (c *deletionChecker) makeRandomChange() string {
	for {
		if description, changed := c.tryRandomChange(); changed {
			return description
		}
	}
}

func (c *deletionChecker) tryRandomChange() (description string, changed bool) {
	topic := pickOne(c.random, []string{"orders", "orders", "clicks"})
	broker := 1 + c.random.Int32N(rigControllerID-1) // not the controller
	kind := pickByWeight(c.random, deletionChangeKinds)
	if kind == deletionCancelled && !c.isMarkedForDeletion(topic) {
		kind = topicChanged // there is nothing to cancel
	}

	switch kind {
	case deletionCancelled:
		c.failOver(server.Delete(model.DeleteTopicPath(topic), server.AnyVersion))
		return "cancel " + topic, true
	case controllerMoved:
		c.failOver()
		return "move the controller", true
	case topicChanged:
		c.withLock(func() { description, changed = c.tryChangeTopic(topic) })
		return description, changed
	default:
		c.withLock(func() { description = c.changeBroker(broker) })
		return description, true
	}
}

// A deletionMishap is a way for a topic's change to differ from a plain deletion.
type deletionMishap struct {
	removesRequest bool // if the topic is marked for deletion already
	reassigns      bool // if no reassignment is running
	rejectsWrite   bool
}

var deletionMishaps = []weightedChoice[deletionMishap]{
	{weight: 1, value: deletionMishap{removesRequest: true, reassigns: true}},
	{weight: 1, value: deletionMishap{reassigns: true}},
	{weight: 1, value: deletionMishap{rejectsWrite: true}},
	{weight: 5, value: deletionMishap{}},
}

// tryChangeTopic usually deletes a topic, or creates it again. It seldom changes one that is marked for deletion.
func (c *deletionChecker) tryChangeTopic(topic string) (description string, changed bool) {
	mishap := pickByWeight(c.random, deletionMishaps)

	if c.isMarkedForDeletion(topic) {
		if !mishap.removesRequest {
			return "", false
		}
		c.cluster.write(server.Delete(model.DeleteTopicPath(topic), server.AnyVersion))
		return "remove the request for " + topic, true
	}

	switch {
	case !c.exists(model.TopicPath(topic)):
		c.cluster.createTopic(topic, rigTopics[topic]...)
		return "create " + topic, true
	case mishap.reassigns && !c.exists(model.ReassignPartitionsPath):
		c.startStuckReassignment(topic)
		return "reassign " + topic, true
	case mishap.rejectsWrite:
		kind := pickOne(c.random, []model.OpKind{model.OpSet, model.OpDelete})
		c.rejectNextWrite(kind, topic)
		c.cluster.deleteTopic(topic)
		return fmt.Sprintf("delete %s, and reject a %s", topic, kind), true
	default:
		c.cluster.deleteTopic(topic)
		return "delete " + topic, true
	}
}

// startStuckReassignment starts to reassign partition 0 of topic. Its new replica never catches up.
func (c *deletionChecker) startStuckReassignment(topic string) {
	reassignments := []model.PartitionReassignment{{TopicPartition: model.TP(topic, 0), Replicas: []int32{1, 2, 4}}}
	c.cluster.write(server.Create(model.ReassignPartitionsPath, model.EncodeReassignPartitions(reassignments), 0))
}

// rejectNextWrite makes ZooKeeper reject the controller's next write of the given kind to a znode of topic.
func (c *deletionChecker) rejectNextWrite(kind model.OpKind, topic string) {
	c.rejectNext = func(op *model.Op) bool {
		matches := op.Kind == kind && model.ParsePath(op.Path).Topic == topic
		if matches {
			c.missedWrite = true
		}
		return matches
	}
}

// changeBroker starts a broker that is down, and usually kills one that is up. Otherwise it makes the
// broker silent, or lets a silent one respond.
func (c *deletionChecker) changeBroker(id int32) string {
	pending, wasSilent := c.silent[id]
	delete(c.silent, id)

	if !c.exists(model.BrokerIDPath(id)) {
		c.cluster.startBroker(id)
		return "start " + itoa(id)
	}

	survives := onceIn(c.random, 4)
	switch {
	case !survives:
		c.cluster.killBroker(id)
		return "kill " + itoa(id)
	case wasSilent:
		c.respondToBacklog(id, pending)
		return "wake " + itoa(id)
	default:
		c.silent[id] = &backlog{}
		return "silence " + itoa(id)
	}
}

func (c *deletionChecker) respondToBacklog(broker int32, pending *backlog) {
	for _, request := range pending.requests {
		response, _ := world.Obey(broker, request)
		c.cluster.Push(&model.Responded{Broker: broker, Request: request, Response: response})
	}
}

// An observer gives up on a controller that stands still, so the steps of a failover must follow each other quickly.
const failoverStepInterval = 40 * time.Millisecond

// failOver replaces the controller, in one transaction with ops. Half of the time it does so step by step.
func (c *deletionChecker) failOver(ops ...server.Op) {
	if onceIn(c.random, 2) {
		c.stepThroughFailover(ops)
	} else {
		c.deleteControllerZnode(ops)
	}
}

// stepThroughFailover checks the deletion queue at each step of a failover.
func (c *deletionChecker) stepThroughFailover(ops []server.Op) {
	oldEpoch := c.lab.frame.Controller.Epoch
	c.session.Do(model.Pause{})
	c.advance(time.Second)
	c.deleteControllerZnode(ops)

	for c.lab.frame.At != nil {
		for topic := range rigTopics {
			c.checkQueueDuringFailover(topic, oldEpoch)
		}
		c.session.Do(model.StepBy{Grain: model.EffectGrain, Position: c.lab.frame.Position})
		c.advance(failoverStepInterval)
	}
	c.session.Do(model.Continue{})
}

// deleteControllerZnode starts a failover, after which it no longer matters what the observer has missed.
func (c *deletionChecker) deleteControllerZnode(ops []server.Op) {
	c.withLock(func() {
		clear(c.unanswered)
		c.missedResponse = false
		c.missedWrite = false
		ops = append(ops, server.Delete(model.ControllerPath, server.AnyVersion))
		c.cluster.Store.Multi(c.cluster.brokerSession, ops)
	})
	c.advance(failoverStepInterval)
}

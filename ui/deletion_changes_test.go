package ui

import (
	"fmt"

	"kstate/internal/testkit/worldtest"
	"kstate/internal/util/text"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file makes the random changes of TestAllViewsAgreeOnDeletion to the cluster of a deletionChecker, which
// has the topics orders and clicks. Each change returns a description of itself for the failure message.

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
func (c *deletionChecker) makeRandomChange() (description string) {
	for {
		topic := pickOne(c.random, []string{"orders", "orders", "clicks"})
		broker := pickOne(c.random, []int32{1, 2, 3, 4}) // broker 5 is the controller

		switch pickByWeight(c.random, deletionChangeKinds) {
		case brokerChanged:
			return c.changeWithLock(func() string { return c.changeBroker(broker) })
		case controllerMoved:
			c.failOver()
			return "move the controller"
		case deletionCancelled:
			if c.isMarkedForDeletion(topic) {
				c.failOver(deleteRequestZnodeOp(topic)) // only a new controller forgets a deletion
				return "cancel " + topic
			}
			return c.changeWithLock(func() string { return c.changeUnmarkedTopic(topic) }) // nothing to cancel
		case topicChanged:
			if !c.isMarkedForDeletion(topic) {
				return c.changeWithLock(func() string { return c.changeUnmarkedTopic(topic) })
			}
			if onceIn(c.random, 8) {
				c.withLock(func() { c.cluster.write(deleteRequestZnodeOp(topic)) })
				return "remove the request for " + topic
			}
			continue // usually leave a pending deletion alone, and pick another change
		}
	}
}

// changeWithLock makes a change under the cluster's lock, and returns its description. A failover lets time
// pass, so it takes the lock itself.
func (c *deletionChecker) changeWithLock(change func() string) (description string) {
	c.withLock(func() { description = change() })
	return description
}

// deleteRequestZnodeOp returns the operation that deletes /admin/delete_topics/<topic>.
func deleteRequestZnodeOp(topic string) server.Op {
	return server.Delete(znode.DeleteTopicPath(topic), server.AnyVersion)
}

type unmarkedTopicChange int

const (
	topicReassigned unmarkedTopicChange = iota
	topicDeletedWithRejectedWrite
	topicDeleted
)

var unmarkedTopicChanges = []weightedChoice[unmarkedTopicChange]{
	{weight: 2, value: topicReassigned},
	{weight: 1, value: topicDeletedWithRejectedWrite},
	{weight: 5, value: topicDeleted},
}

// changeUnmarkedTopic changes a topic that is not marked for deletion. If it is gone, it is created again.
func (c *deletionChecker) changeUnmarkedTopic(topic string) string {
	change := pickByWeight(c.random, unmarkedTopicChanges)
	if !c.exists(znode.TopicPath(topic)) {
		c.cluster.createTopic(topic, rigTopics[topic]...)
		return "create " + topic
	}
	if change == topicReassigned && c.exists(znode.ReassignPartitionsPath) {
		change = topicDeleted // only one reassignment can run at a time
	}

	switch change {
	case topicReassigned:
		c.startStuckReassignment(topic)
		return "reassign " + topic
	case topicDeletedWithRejectedWrite:
		kind := pickOne(c.random, []model.OpKind{model.OpSet, model.OpDelete})
		c.rejectNextWrite(kind, topic)
		c.cluster.deleteTopic(topic)
		return fmt.Sprintf("delete %s, and reject a %s", topic, kind)
	default:
		c.cluster.deleteTopic(topic)
		return "delete " + topic
	}
}

// startStuckReassignment starts to reassign partition 0 of topic. Its new replica never catches up.
func (c *deletionChecker) startStuckReassignment(topic string) {
	reassignments := []znode.PartitionReassignment{{TopicPartition: model.TP(topic, 0), Replicas: []int32{1, 2, 4}}}
	c.cluster.write(server.Create(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(reassignments), 0))
}

// rejectNextWrite makes ZooKeeper reject the controller's next write of the given kind to a znode of topic.
func (c *deletionChecker) rejectNextWrite(kind model.OpKind, topic string) {
	c.rejectNext = func(op *model.Op) bool {
		matches := op.Kind == kind && znode.ParsePath(op.Path).Topic == topic
		if matches {
			c.unseen.rejectedWrite = true // the oracles allow for this
		}
		return matches
	}
}

// changeBroker starts a broker that is down, and usually kills one that is up. Otherwise it makes the
// broker silent, so that it stays registered but stops responding, or lets a silent one respond again.
func (c *deletionChecker) changeBroker(id int32) string {
	pending, isSilent := c.silent[id]
	isDown := !c.exists(znode.BrokerIDPath(id))

	switch {
	case isDown:
		delete(c.silent, id)
		c.cluster.startBroker(id)
		return "start " + text.Itoa(id)
	case !onceIn(c.random, 4): // three times in four
		delete(c.silent, id)
		c.cluster.killBroker(id)
		return "kill " + text.Itoa(id)
	case isSilent:
		delete(c.silent, id)
		c.respondToBacklog(id, pending)
		return "wake " + text.Itoa(id)
	default:
		c.silent[id] = &backlog{}
		return "silence " + text.Itoa(id)
	}
}

func (c *deletionChecker) respondToBacklog(broker int32, pending *backlog) {
	for _, request := range pending.requests {
		response, _ := worldtest.Obey(broker, request)
		c.cluster.Push(&model.Responded{Broker: broker, Request: request, Response: response})
	}
}

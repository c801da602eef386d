package sim

import (
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the simulated operator's actions that create, grow and delete topics. Most of them
// choose at random between a request to the controller and a direct write to ZooKeeper.

// Versions of the data in a topic's znode.
const (
	topicZnodeWithoutID = 2
	topicZnodeWithID    = 3
)

// topicMutation holds the timeout of the requests that create, grow or delete topics.
var topicMutation = model.Mutation{TimeoutMillis: 5000}

func (o *operator) create() {
	topic := pick(o.s.rng, o.topicNames)
	if o.nameInUse(topic) {
		return
	}
	partitions := 1 + o.s.rng.IntN(o.s.plan.maxPartitions)

	if byRequest := o.s.chance(50); byRequest {
		o.recordAction("asks to create %s", topic)
		c := o.pickController()
		replicas := 1 + o.s.rng.IntN(o.s.plan.maxReplicas)
		newTopic := model.NewTopic{Topic: topic, Partitions: int32(partitions), ReplicationFactor: int16(replicas)}
		o.send(c, &model.CreateTopics{Mutation: topicMutation, Topics: []model.NewTopic{newTopic}})
		return
	}

	assignment := znode.TopicAssignment{Version: topicZnodeWithoutID}
	if o.s.plan.ibp.TopicIDs() && o.s.chance(80) {
		assignment.Version = topicZnodeWithID
		assignment.ID = o.s.randomTopicID()
	}
	for i := range int32(partitions) {
		assignment.Partitions = append(assignment.Partitions, o.randomAssignment(i))
	}
	o.recordAction("creates %s %v", topic, assignment.Partitions)
	o.s.createZnode(znode.TopicPath(topic), znode.EncodeTopic(assignment))
}

// nameInUse reports whether a topic exists or is marked for deletion. Kafka refuses to create the
// former, and creating the latter only causes trouble.
func (o *operator) nameInUse(topic string) bool {
	return o.s.hasZnode(znode.TopicPath(topic)) || o.s.hasZnode(znode.DeleteTopicPath(topic))
}

func (o *operator) delete() {
	topic, _, ok := o.pickTopic()
	if !ok {
		return
	}
	if byRequest := o.s.chance(40); byRequest {
		o.recordAction("asks to delete %s", topic)
		o.requestDeletion(topic)
		return
	}
	o.recordAction("marks %s for deletion", topic)
	o.markForDeletion(topic)
}

func (o *operator) requestDeletion(topic string) {
	const lastVersionWithoutTopicIDs = 5
	czxid := o.topicCzxid(topic)
	request := &model.DeleteTopics{
		Mutation: topicMutation,
		Version:  lastVersionWithoutTopicIDs,
		Topics:   []model.TopicOrID{{Topic: topic}},
	}

	o.s.sendRequest(o.pickController(), fromClient, request, func(r model.Response) {
		response, ok := r.(*model.DeleteTopicsResponse)
		if !ok || len(response.Topics) != 1 {
			return
		}
		// After a timeout, the deletion goes on.
		if err := response.Topics[0].Error; err == model.ErrNone || err == model.ErrRequestTimedOut {
			o.expectDeletion(topic, czxid)
		}
	})
}

func (o *operator) markForDeletion(topic string) {
	czxid := o.topicCzxid(topic)
	code := o.s.createZnode(znode.DeleteTopicPath(topic), nil)
	if code == server.OK && o.s.plan.deletion {
		o.expectDeletion(topic, czxid)
	}
}

// expectDeletion makes the final checks require that the topic with this czxid is gone.
func (o *operator) expectDeletion(topic string, czxid int64) {
	o.acceptedDeletions[topic] = czxid
	o.s.stats.Deletions++
}

// topicCzxid returns the zxid that created a topic's znode, or 0 if there is no such znode.
func (o *operator) topicCzxid(topic string) int64 {
	stat, _ := o.s.store.Exists(znode.TopicPath(topic))
	return stat.Czxid
}

// recreate deletes a topic and creates it again as soon as it is gone.
func (o *operator) recreate() {
	topic, _, ok := o.pickTopic()
	if !ok || !o.s.plan.deletion {
		return
	}
	o.recordAction("marks %s for deletion, to create it anew", topic)
	o.markForDeletion(topic)
	o.createWhenGone(topic)
}

// createWhenGone polls until a topic's name is free, and then creates it with one partition. It
// gives up when the faults stop.
func (o *operator) createWhenGone(topic string) {
	o.s.after(200*time.Millisecond, func() {
		if o.s.phase != injectingFaults {
			return
		}
		if o.nameInUse(topic) {
			o.createWhenGone(topic)
			return
		}

		o.recordAction("creates %s anew", topic)
		assignment := znode.TopicAssignment{
			Version:    topicZnodeWithoutID,
			Partitions: []znode.PartitionAssignment{o.randomAssignment(0)},
		}
		o.s.createZnode(znode.TopicPath(topic), znode.EncodeTopic(assignment))
	})
}

// grow adds one partition to a topic.
func (o *operator) grow() {
	topic, assignment, ok := o.pickTopic()
	count := len(assignment.Partitions)
	if !ok || count >= 2*o.s.plan.maxPartitions {
		return
	}

	if byRequest := o.s.chance(50); byRequest {
		o.recordAction("asks to grow %s", topic)
		grown := model.GrownTopic{Topic: topic, Count: int32(count + 1)}
		o.send(o.pickController(), &model.CreatePartitions{Mutation: topicMutation, Topics: []model.GrownTopic{grown}})
		return
	}

	last := assignment.Partitions[count-1].Partition
	assignment.Partitions = append(assignment.Partitions, o.randomAssignment(last+1))
	o.recordAction("grows %s", topic)
	o.s.apply(server.Set(znode.TopicPath(topic), znode.EncodeTopic(assignment), server.AnyVersion))
}

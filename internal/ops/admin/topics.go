package admin

import (
	"encoding/binary"
	"fmt"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// CreateTopic plans the creation of a topic, writing its config and assignment in one transaction.
// Kafka: AdminZkClient.createTopicWithAssignment.
func (p *Planner) CreateTopic(c command.CreateTopic) (*Plan, error) {
	d := p.newDraft("create topic "+c.Topic, c.Topic)
	d.plan.Topics = []string{c.Topic}
	d.checkNewName(c.Topic)
	d.checkConfig(c.Config)
	d.checkPartitionLimit(c.Partitions)

	brokers := d.brokers()
	replicaLists := c.Assignment
	if !d.refused() {
		replicaLists = d.replicasOfNewTopic(c, brokers)
	}
	assignment := d.newTopicAssignment(numberPartitions(replicaLists, 0))
	oldConfig := d.get(znode.TopicConfigPath(c.Topic))
	if d.refused() {
		return d.finish()
	}

	d.expectNewPartitions(c.Topic, assignment.Partitions)
	d.describeReplicaSpread(replicaLists, brokers)
	d.warnOfOldLogs(c.Topic)

	topicPath := znode.TopicPath(c.Topic)
	d.writeTopicConfig(oldConfig, c.Config)
	d.createParents(topicPath)
	d.create(topicPath, encodeTopic(assignment))
	d.checkTransactionSize(adviceSplitChange)

	d.warnOfCreateTopicPolicy()
	d.plan.Outcome = fmt.Sprintf("This will create %s.", describePartitions(assignment.Partitions))

	d.plan.Follow = "each partition until it has a leader"
	d.plan.Watch = []string{topicPath}
	d.plan.newFollower = func() Follower {
		return &newPartitionsFollower{topic: c.Topic, to: int32(len(assignment.Partitions))}
	}
	return d.finish()
}

// checkNewName checks that a topic with this name can be created.
func (d *draft) checkNewName(topic string) {
	if !d.checkTopicNameValid(topic) || !d.checkTopicNameAvailable(topic) {
		return
	}
	d.checkNotBeingDeleted(topic) // a deletion marker can exist without its topic
	d.checkMetricNamesUnique(topic)
}

// clusterMetadataTopic is the name that brokers refuse for a new topic.
// Kafka: KafkaApis.handleCreateTopicsRequest.
const clusterMetadataTopic = "__cluster_metadata"

// checkTopicNameValid checks that Kafka allows the name, and reports whether it does.
func (d *draft) checkTopicNameValid(topic string) bool {
	const what = "the name is valid"
	if err := model.ValidateTopicName(topic); err != nil {
		d.refuse(what, "%v", err)
		return false
	}
	if topic == clusterMetadataTopic {
		d.refuse(what, "Kafka reserves %s for the metadata log of KRaft: choose another name", topic)
		return false
	}
	d.pass(what, "%s", topic)
	return true
}

// checkTopicNameAvailable checks that no topic has the name, and reports whether the name is free.
func (d *draft) checkTopicNameAvailable(topic string) bool {
	const what = "the name is available"
	path := znode.TopicPath(topic)
	if d.get(path).Missing {
		d.pass(what, "%s does not exist", path)
		return true
	}

	if isBeingDeleted := !d.get(znode.DeleteTopicPath(topic)).Missing; isBeingDeleted {
		d.checkNotBeingDeleted(topic) // refuses the plan with more specific advice
	} else {
		d.refuse(what, "topic %s already exists", topic)
	}
	return false
}

// checkMetricNamesUnique refuses a name such as a.b if there is a topic a_b, and warns if there could be one later.
func (d *draft) checkMetricNamesUnique(topic string) {
	for _, other := range d.children(znode.TopicsPath) {
		if model.TopicNamesCollide(other, topic) {
			d.refuse("its metric names are unique",
				"topic %s already exists and would have the same metric names, which do not distinguish '.' from '_'. "+
					"Choose another name",
				other)
			return
		}
	}
	if model.TopicNameMayCollide(topic) {
		d.warnOf(sideEffect, "metric names do not distinguish '.' from '_', so use only one of them in your topic names")
	}
}

// replicasOfNewTopic returns the replica list of each partition. It checks the lists that the
// operator has given, or else places the replicas from a random start, as a controller does.
func (d *draft) replicasOfNewTopic(c command.CreateTopic, brokers []model.Broker) [][]int32 {
	if c.Assignment != nil {
		d.checkAssignment(c.Assignment, 0, replicationFactorOf(c.Assignment))
		d.checkBrokersAreUp(c.Assignment, brokers)
		return c.Assignment
	}

	spec := placementSpec{count: c.Partitions, replicationFactor: c.ReplicationFactor}
	if n := uint32(len(brokers)); n > 0 {
		// The first and the last four bytes of a random ID serve as two random numbers.
		random := d.planner.randomID()
		spec.startIndex = int(binary.BigEndian.Uint32(random[0:4]) % n)
		spec.replicaShift = int(binary.BigEndian.Uint32(random[12:16]) % n)
	}
	return d.placeReplicas(brokers, spec)
}

// replicationFactorOf returns the number of replicas of the first partition, or 0 if there is no partition.
func replicationFactorOf(replicaLists [][]int32) int {
	if len(replicaLists) == 0 {
		return 0
	}
	return len(replicaLists[0])
}

// describeReplicaSpread adds to the plan how evenly the replicas are spread over the brokers. It warns
// if a partition has only one replica although there are brokers for more.
func (d *draft) describeReplicaSpread(replicaLists [][]int32, brokers []model.Broker) {
	for _, line := range model.Balance(replicaLists, brokers) {
		d.expect("%s", line)
	}
	if replicationFactorOf(replicaLists) == 1 && len(brokers) > 1 {
		d.warnOf(lossOfService, "the replication factor is 1, "+
			"so a partition will be offline while its broker is down and lost if that broker's disk fails")
	}
}

// writeTopicConfig plans to create a new topic's config znode, or to overwrite an old one.
func (d *draft) writeTopicConfig(old model.Znode, overrides map[string]string) {
	d.createParents(old.Path)
	if old.Missing {
		d.create(old.Path, znode.EncodeConfig(overrides))
		return
	}
	d.addNote("%s is left over from an earlier topic with this name and will be overwritten", old.Path)
	d.set(old, znode.EncodeConfig(overrides))
}

// warnOfCreateTopicPolicy warns if the brokers have a CreateTopicPolicy, which a write to ZooKeeper bypasses.
func (d *draft) warnOfCreateTopicPolicy() {
	if policy, _ := d.planner.Settings.Broker.Lookup(config.CreateTopicPolicy); policy.Text != "" {
		d.warn("the brokers apply the policy %s to new topics, but kstate cannot run it. "+
			"To enforce it, use kafka-topics --bootstrap-server", policy.Text)
	}
}

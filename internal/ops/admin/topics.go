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
	var replicaLists [][]int32
	if !d.refused() {
		replicaLists = d.replicasOfNewTopic(c, brokers)
	}

	// This also adds a note on the znode's format, which even a refused plan shows.
	assignment := d.newTopicAssignment(numberPartitions(replicaLists, 0))
	oldConfig := d.get(znode.TopicConfigPath(c.Topic))
	if d.refused() {
		return d.finish()
	}

	d.expectNewPartitions(c.Topic, assignment.Partitions)
	d.describeReplicaSpread(replicaLists, brokers)
	d.warnOfOldLogs(c.Topic)

	d.planTopicConfigZnode(oldConfig, c.Config)
	d.planTopicZnode(c.Topic, assignment)
	d.checkTransactionSize(adviceSplitChange)

	d.warnOfCreateTopicPolicy()
	d.plan.Outcome = fmt.Sprintf("This will create %s.", describePartitions(assignment.Partitions))
	d.plan.followNewTopic(c.Topic, len(assignment.Partitions))
	return d.finish()
}

// followNewTopic makes kstate watch a new topic until all its partitions have a leader.
func (p *Plan) followNewTopic(topic string, partitionCount int) {
	p.Follow = "each partition until it has a leader"
	p.WatchedSubtrees = []string{znode.TopicPath(topic)}
	p.followerFactory = func() Follower {
		return &newPartitionsFollower{topic: topic, from: 0, to: int32(partitionCount)}
	}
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
	const checkName = "the name is valid"
	if err := model.ValidateTopicName(topic); err != nil {
		d.refuse(checkName, "%v", err)
		return false
	}
	if topic == clusterMetadataTopic {
		d.refuse(checkName, "Kafka reserves %s for the metadata log of KRaft: choose another name", topic)
		return false
	}
	d.pass(checkName, "%s", topic)
	return true
}

// checkTopicNameAvailable checks that no topic has the name, and reports whether the name is free.
func (d *draft) checkTopicNameAvailable(topic string) bool {
	const checkName = "the name is available"
	path := znode.TopicPath(topic)
	if d.get(path).Missing {
		d.pass(checkName, "%s does not exist", path)
		return true
	}

	if isBeingDeleted := !d.get(znode.DeleteTopicPath(topic)).Missing; isBeingDeleted {
		d.checkNotBeingDeleted(topic) // refuses the plan with more specific advice
	} else {
		d.refuse(checkName, "topic %s already exists", topic)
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
	if len(brokers) > 0 {
		spec.startIndex, spec.replicaShift = d.planner.twoRandomIndexes(len(brokers))
	}
	return d.placeReplicas(brokers, spec)
}

// twoRandomIndexes returns two numbers below n. They come from randomID, so that they are the same when a confirmed
// plan is made again.
func (p *Planner) twoRandomIndexes(n int) (first, second int) {
	random := p.randomID()
	first = int(binary.BigEndian.Uint32(random[0:4]) % uint32(n))
	second = int(binary.BigEndian.Uint32(random[12:16]) % uint32(n))
	return first, second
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

// planTopicConfigZnode plans to create a new topic's config znode, or to overwrite an old one.
func (d *draft) planTopicConfigZnode(old model.Znode, overrides map[string]string) {
	d.createParents(old.Path)
	if old.Missing {
		d.create(old.Path, znode.EncodeConfig(overrides))
		return
	}
	d.addNote("%s is left over from an earlier topic with this name and will be overwritten", old.Path)
	d.set(old, znode.EncodeConfig(overrides))
}

// planTopicZnode plans to create the znode that holds a new topic's assignment.
func (d *draft) planTopicZnode(topic string, assignment znode.TopicAssignment) {
	path := znode.TopicPath(topic)
	d.createParents(path)
	d.create(path, encodeTopic(assignment))
}

// warnOfCreateTopicPolicy warns if the brokers have a CreateTopicPolicy, which a write to ZooKeeper bypasses.
func (d *draft) warnOfCreateTopicPolicy() {
	if policy, _ := d.planner.Settings.Broker.Lookup(config.CreateTopicPolicy); policy.Text != "" {
		d.warn("the brokers apply the policy %s to new topics, but kstate cannot run it. "+
			"To enforce it, use kafka-topics --bootstrap-server", policy.Text)
	}
}

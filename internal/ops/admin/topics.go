package admin

import (
	"encoding/binary"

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
	assignment := znode.TopicAssignment{Partitions: numberPartitions(replicaLists, 0)}
	d.chooseFormat(&assignment)
	oldConfig := d.get(znode.TopicConfigPath(c.Topic))
	if d.refused() {
		return d.finish()
	}

	for i := range assignment.Partitions {
		d.expectNewPartition(c.Topic, &assignment.Partitions[i])
	}
	for _, figure := range model.Balance(replicaLists, brokers) {
		d.expect("%s", figure)
	}
	isUnreplicated := len(replicaLists) > 0 && len(replicaLists[0]) == 1
	if isUnreplicated && len(brokers) > 1 {
		d.warnOf(lossOfService, warnUnreplicated)
	}
	d.warnOfOldLogs(c.Topic)

	d.writeTopicConfig(oldConfig, c.Config)
	topicPath := znode.TopicPath(c.Topic)
	d.createParents(topicPath)
	d.create(topicPath, encodeTopic(assignment))
	d.checkSize(splitTheChange)
	if policy, _ := p.Settings.Broker.Lookup(config.CreateTopicPolicy); policy.Text != "" {
		d.warn(warnPolicyBypassed, policy.Text)
	}

	d.plan.Outcome = "This will create " + describePartitions(assignment.Partitions) + "."
	d.plan.Follow = "each partition until it has a leader"
	d.plan.Watch = []string{topicPath}
	d.plan.newFollower = func() Follower {
		return &newPartitionsFollower{topic: c.Topic, to: int32(len(assignment.Partitions))}
	}
	return d.finish()
}

// clusterMetadataTopic is the name that brokers refuse for a new topic.
// Kafka: KafkaApis.handleCreateTopicsRequest.
const clusterMetadataTopic = "__cluster_metadata"

// checkNewName checks that a topic with this name can be created.
func (d *draft) checkNewName(topic string) {
	if err := model.ValidateTopicName(topic); err != nil {
		d.refuse("the name is valid", "%v", err)
		return
	}
	if topic == clusterMetadataTopic {
		d.refuse("the name is valid", "Kafka reserves %s for the metadata log of KRaft: choose another name", topic)
		return
	}
	d.pass("the name is valid", "%s", topic)

	exists := !d.get(znode.TopicPath(topic)).Missing
	if exists {
		if d.get(znode.DeleteTopicPath(topic)).Missing {
			d.refuse("the name is available", "topic %s already exists", topic)
		} else {
			d.checkNotBeingDeleted(topic) // refuses the plan with more specific advice
		}
		return
	}
	d.pass("the name is available", "%s does not exist", znode.TopicPath(topic))
	d.checkNotBeingDeleted(topic)

	for _, other := range d.children(znode.TopicsPath) {
		if model.TopicNamesCollide(other, topic) {
			d.refuse("its metric names are unique", refuseMetricCollision, other)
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
		d.checkAssignment(c.Assignment, 0, nil)
		d.checkLive(c.Assignment, brokers)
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

// writeTopicConfig plans to store a new topic's config in the znode that was read as before.
func (d *draft) writeTopicConfig(before model.Znode, overrides map[string]string) {
	d.createParents(before.Path)
	if before.Missing {
		d.create(before.Path, znode.EncodeConfig(overrides))
		return
	}
	d.addNote("%s is left over from an earlier topic with this name and will be overwritten", before.Path)
	d.set(before, znode.EncodeConfig(overrides))
}

// The longer messages about a new topic.
const (
	warnUnreplicated = "the replication factor is 1, " +
		"so a partition will be offline while its broker is down and lost if that broker's disk fails"
	warnPolicyBypassed = "the brokers apply the policy %s to new topics, but kstate cannot run it. " +
		"To enforce it, use kafka-topics --bootstrap-server"
	refuseMetricCollision = "topic %s already exists and would have the same metric names, " +
		"which do not distinguish '.' from '_'. Choose another name"
)

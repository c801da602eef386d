package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// AddPartitions plans to grow a topic to c.Total partitions, by rewriting its znode.
// Kafka: AdminZkClient.addPartitions.
func (p *Planner) AddPartitions(c command.AddPartitions) (*Plan, error) {
	d := p.newDraft("add partitions to topic "+c.Topic, c.Topic)
	d.plan.Topics = []string{c.Topic}
	topicZnode, old, ok := d.readExistingTopic(c.Topic)
	if !ok {
		return d.finish()
	}

	d.checkNotBeingDeleted(c.Topic)
	d.checkNotReassigning(c.Topic, &old)
	d.checkPartitionCountNotFixed(c.Topic)
	d.checkCanGrow(c, &old)
	d.checkNoGapInPartitions(c.Topic, &old)
	d.checkPartitionLimit(c.Total)
	brokers := d.brokers()
	if d.refused() {
		return d.finish()
	}

	replicaLists := d.replicasOfAddedPartitions(c, &old, brokers)
	if d.refused() {
		return d.finish()
	}
	oldCount := len(old.Partitions)
	added := numberPartitions(replicaLists, oldCount)
	d.expectNewPartitions(c.Topic, added)

	grown := old
	grown.Partitions = slices.Concat(old.Partitions, added)
	d.setKeepingForeignFields(topicZnode, encodeTopic(grown)) // other distributions of Kafka add JSON fields
	d.checkTransactionSize(adviceSplitChange)

	d.warnOf(lossOfService,
		"keyed records will map to different partitions than before, and partitions can't be removed later")
	d.plan.Outcome = fmt.Sprintf("This will add %s, for a total of %d partitions.", describePartitions(added), c.Total)

	d.plan.Follow = "each new partition until it has a leader"
	d.plan.WatchedSubtrees = []string{znode.TopicPath(c.Topic)}
	d.plan.followerFactory = func() Follower {
		return &newPartitionsFollower{
			topic: c.Topic,
			czxid: topicZnode.Stat.Czxid,
			from:  int32(oldCount),
			to:    int32(c.Total),
		}
	}
	return d.finish()
}

// checkNotReassigning checks that no partition of a topic is being reassigned.
func (d *draft) checkNotReassigning(topic string, assignment *znode.TopicAssignment) {
	const what = "none of its partitions are being reassigned"
	for _, p := range assignment.Partitions {
		if p.IsBeingReassigned() {
			d.refuse(what,
				"partition %d is being reassigned (replicas %s, adding %s, removing %s). Wait until that is done, or cancel it",
				p.Partition, model.JoinIDs(p.Replicas), model.IDsOrNone(p.Adding), model.IDsOrNone(p.Removing))
			return
		}
	}

	// Before Kafka 2.4, only the request znode shows a reassignment.
	request := d.get(znode.ReassignPartitionsPath)
	var noElections model.Znode
	if state.RequestedTopics(request, noElections)[topic] {
		d.refuse(what, "topic %s is being reassigned: %s names it. Wait until that is done", topic, request.Path)
		return
	}
	d.pass(what, "checked %s", text.Plural(len(assignment.Partitions), "partition"))
}

// checkPartitionCountNotFixed refuses Kafka's internal topics. Kafka finds a record in them by a hash
// modulo the partition count, so that count must not change.
func (d *draft) checkPartitionCountNotFixed(topic string) {
	const what = "its partition count can be changed"
	switch topic {
	case model.GroupMetadataTopic:
		d.refuse(what, "%s cannot get more partitions: Kafka would no longer find its consumer group offsets", topic)
	case model.TransactionStateTopic:
		d.refuse(what, "%s cannot get more partitions: Kafka would no longer find its transaction state", topic)
	}
}

// checkCanGrow checks that a topic has fewer than c.Total partitions, and that its partition 0 has replicas.
func (d *draft) checkCanGrow(c command.AddPartitions, assignment *znode.TopicAssignment) {
	const what = "the partition count will increase"
	oldCount := len(assignment.Partitions)
	partition0, hasPartition0 := assignment.Assignment(0)
	switch {
	case c.Total < oldCount:
		d.refuse(what, "topic %s has %s, and Kafka cannot remove any", c.Topic, text.Plural(oldCount, "partition"))
	case c.Total == oldCount:
		d.refuse(what, "topic %s already has %s", c.Topic, text.Plural(oldCount, "partition"))
	case !hasPartition0 || len(partition0.Replicas) == 0:
		d.refuse(what, "new partitions take their replica count from partition 0, which is missing from %s",
			znode.TopicPath(c.Topic))
	default:
		d.pass(what, "%d -> %d", oldCount, c.Total)
	}
}

// checkNoGapInPartitions checks that a topic's n partitions are numbered from 0 to n-1, because the new
// ones will be numbered from n.
func (d *draft) checkNoGapInPartitions(topic string, assignment *znode.TopicAssignment) {
	count := len(assignment.Partitions)
	for _, p := range assignment.Partitions {
		if int(p.Partition) >= count {
			d.refuse("its partitions are numbered consecutively",
				"topic %s has %s, and one of them is numbered %d: a new partition would get the same number",
				topic, text.Plural(count, "partition"), p.Partition)
			return
		}
	}
}

// replicasOfAddedPartitions returns the replica list of each new partition. It checks the lists that
// the operator has given, or else places the replicas. The topic must have passed checkCanGrow.
func (d *draft) replicasOfAddedPartitions(
	c command.AddPartitions, old *znode.TopicAssignment, brokers []model.Broker,
) [][]int32 {
	oldCount := len(old.Partitions)
	addedCount := c.Total - oldCount
	partition0, _ := old.Assignment(0)
	replicationFactor := len(partition0.Replicas)

	if c.Assignment != nil {
		hasListForEach := d.check("each new partition has its replicas", len(c.Assignment) == addedCount,
			"you specified replicas for %s, but are adding %d", text.Plural(len(c.Assignment), "partition"), addedCount)
		if hasListForEach {
			d.checkAssignment(c.Assignment, oldCount, replicationFactor)
		}
		d.checkBrokersAreUp(c.Assignment, brokers)
		return c.Assignment
	}

	// Like Kafka, start at the preferred replica of partition 0, or at the next live broker after it.
	start := slices.IndexFunc(brokers, func(b model.Broker) bool { return b.ID >= partition0.Replicas[0] })
	if start < 0 {
		start = 0
	}
	return d.placeReplicas(brokers, placementSpec{
		firstPartition:    oldCount,
		count:             addedCount,
		replicationFactor: replicationFactor,
		startIndex:        start,
		replicaShift:      start,
	})
}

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

// AddPartitions plans to add partitions to a topic.
// Kafka: AdminZkClient.addPartitions.
func (p *Planner) AddPartitions(c command.AddPartitions) (*Plan, error) {
	d := p.newDraft("add partitions to topic "+c.Topic, c.Topic)
	d.plan.Topics = []string{c.Topic}
	before, assignment, ok := d.readExistingTopic(c.Topic)
	if !ok {
		return d.finish()
	}

	d.checkNotBeingDeleted(c.Topic)
	d.checkNotReassigning(c.Topic, &assignment)
	d.checkCanGrow(c, &assignment)
	d.checkPartitionLimit(c.Total)
	brokers := d.brokers()
	if d.refused() {
		return d.finish()
	}

	replicaLists := d.replicasOfAddedPartitions(c, &assignment, brokers)
	if d.refused() {
		return d.finish()
	}
	oldCount := len(assignment.Partitions)
	added := numberPartitions(replicaLists, oldCount)
	for i := range added {
		d.expectNewPartition(c.Topic, &added[i])
	}

	grown := assignment
	grown.Partitions = slices.Concat(assignment.Partitions, added)
	d.setKeepingForeignFields(before, encodeTopic(grown))
	d.checkSize(splitTheChange)
	d.warnOf(lossOfService, warnKeysWillMove)

	d.plan.Outcome = fmt.Sprintf("This will add %s, for a total of %d partitions.", describePartitions(added), c.Total)
	d.plan.Follow = "each new partition until it has a leader"
	d.plan.Watch = []string{znode.TopicPath(c.Topic)}
	d.plan.newFollower = func() Follower {
		return &newPartitionsFollower{topic: c.Topic, czxid: before.Stat.Czxid, from: int32(oldCount), to: int32(c.Total)}
	}
	return d.finish()
}

// checkNotReassigning checks that no partition of a topic is being reassigned.
func (d *draft) checkNotReassigning(topic string, assignment *znode.TopicAssignment) {
	const what = "none of its partitions are being reassigned"
	for _, p := range assignment.Partitions {
		if p.IsBeingReassigned() {
			d.refuse(what, refusePartitionMoving,
				p.Partition, model.JoinIDs(p.Replicas), model.IDsOrNone(p.Adding), model.IDsOrNone(p.Removing))
			return
		}
	}

	// Before Kafka 2.4, only the request znode shows a reassignment.
	request := d.get(znode.ReassignPartitionsPath)
	if state.RequestedTopics(request, model.Znode{})[topic] {
		d.refuse(what, "topic %s is being reassigned: %s names it. Wait until that is done", topic, request.Path)
		return
	}
	d.pass(what, "checked %s", text.Plural(len(assignment.Partitions), "partition"))
}

// hashedContents describes the contents of Kafka's internal topics. Kafka finds them by a hash
// modulo the partition count, so that count must not change.
var hashedContents = map[string]string{
	model.GroupMetadataTopic:    "its consumer group offsets",
	model.TransactionStateTopic: "its transaction state",
}

// checkCanGrow checks that a topic with the given assignment can grow to c.Total partitions.
func (d *draft) checkCanGrow(c command.AddPartitions, assignment *znode.TopicAssignment) {
	if contents, isInternal := hashedContents[c.Topic]; isInternal {
		d.refuse("its partition count can be changed", "%s cannot get more partitions: Kafka would no longer find %s",
			c.Topic, contents)
	}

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

	// New partitions are numbered from oldCount, which is only safe if the old numbers have no gap.
	for _, p := range assignment.Partitions {
		if int(p.Partition) >= oldCount {
			d.refuse("its partitions are numbered consecutively", refuseNumberingGap,
				c.Topic, text.Plural(oldCount, "partition"), p.Partition)
			return
		}
	}
}

// replicasOfAddedPartitions is like replicasOfNewTopic, but for a topic that has passed checkCanGrow.
func (d *draft) replicasOfAddedPartitions(
	c command.AddPartitions, old *znode.TopicAssignment, brokers []model.Broker,
) [][]int32 {
	oldCount := len(old.Partitions)
	addedCount := c.Total - oldCount
	partition0, _ := old.Assignment(0)

	if c.Assignment != nil {
		isComplete := d.check("each new partition has its replicas", len(c.Assignment) == addedCount,
			"you specified replicas for %s, but are adding %d", text.Plural(len(c.Assignment), "partition"), addedCount)
		if isComplete {
			d.checkAssignment(c.Assignment, oldCount, partition0.Replicas)
		}
		d.checkLive(c.Assignment, brokers)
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
		replicationFactor: len(partition0.Replicas),
		startIndex:        start,
		replicaShift:      start,
	})
}

// The longer messages about adding partitions.
const (
	warnKeysWillMove = "keyed records will map to different partitions than before, " +
		"and partitions can't be removed later"
	refusePartitionMoving = "partition %d is being reassigned (replicas %s, adding %s, removing %s). " +
		"Wait until that is done, or cancel it"
	refuseNumberingGap = "topic %s has %s, and one of them is numbered %d: " +
		"a new partition would get the same number"
)

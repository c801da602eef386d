package admin

import (
	"encoding/binary"
	"slices"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// CreateTopic plans the creation of a topic, writing its config and assignment in one transaction.
// Kafka: AdminZkClient.createTopicWithAssignment.
func (p *Planner) CreateTopic(c model.CreateTopic) (*Plan, error) {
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
	assignment := model.TopicAssignment{Partitions: numberPartitions(replicaLists, 0)}
	d.chooseFormat(&assignment)
	oldConfig := d.get(model.TopicConfigPath(c.Topic))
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
		d.warnOf(lossOfService, "the replication factor is 1, so a partition will be offline while its broker is down and lost if that "+
			"broker's disk fails")
	}
	d.warnOfOldLogs(c.Topic)

	d.writeTopicConfig(oldConfig, c.Config)
	topicPath := model.TopicPath(c.Topic)
	d.createParents(topicPath)
	d.create(topicPath, encodeTopic(assignment))
	d.checkSize(splitTheChange)
	if policy, _ := p.Settings.Broker.Lookup(config.CreateTopicPolicy); policy.Text != "" {
		d.warn("the brokers apply the policy %s to new topics, but kstate cannot run it. To enforce it, use kafka-topics --bootstrap-server",
			policy.Text)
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

	if exists := !d.get(model.TopicPath(topic)).Missing; exists {
		if d.get(model.DeleteTopicPath(topic)).Missing {
			d.refuse("the name is available", "topic %s already exists", topic)
		} else {
			d.checkNotBeingDeleted(topic) // refuses the plan with more specific advice
		}
		return
	}
	d.pass("the name is available", "%s does not exist", model.TopicPath(topic))
	d.checkNotBeingDeleted(topic)

	for _, other := range d.children(model.TopicsPath) {
		if model.TopicNamesCollide(other, topic) {
			d.refuse("its metric names are unique",
				"topic %s already exists and would have the same metric names, which do not distinguish '.' from '_'. Choose another name",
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
func (d *draft) replicasOfNewTopic(c model.CreateTopic, brokers []model.Broker) [][]int32 {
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
		d.create(before.Path, model.EncodeConfig(overrides))
		return
	}
	d.addNote("%s is left over from an earlier topic with this name and will be overwritten", before.Path)
	d.set(before, model.EncodeConfig(overrides))
}

// A placementSpec holds the numeric arguments of engine.PlaceReplicas.
type placementSpec struct {
	firstPartition, count    int
	replicationFactor        int
	startIndex, replicaShift int
}

// placeReplicas returns the replica lists of new partitions. If they can't be placed on the given
// brokers, it refuses the plan and returns nil.
func (d *draft) placeReplicas(brokers []model.Broker, spec placementSpec) [][]int32 {
	const what = "the replicas can be placed"
	ids := model.BrokerIDs(brokers)
	lists, err := engine.PlaceReplicas(brokers, spec.count, spec.replicationFactor,
		spec.firstPartition, spec.startIndex, spec.replicaShift)
	if err == nil {
		d.pass(what, "using brokers %s", model.JoinIDs(ids))
		return lists
	}

	withRack := 0
	for _, b := range brokers {
		if b.Rack != "" {
			withRack++
		}
	}
	if 0 < withRack && withRack < len(brokers) {
		d.refuse(what, "only %d of %d brokers have a rack, so Kafka cannot place the replicas; choose the "+
			"brokers yourself with --replica-assignment", withRack, len(brokers))
	} else {
		d.refuse(what, "%v (live brokers: %s)", err, model.IDsOrNone(ids))
	}
	return nil
}

// checkAssignment checks the replica lists of new partitions, which are numbered from
// firstPartition. Each must be as long as partition0, the replica list of the topic's partition 0.
// For a new topic, pass nil.
// Kafka: AdminZkClient.validateTopicCreate, validateReplicaAssignment.
func (d *draft) checkAssignment(replicaLists [][]int32, firstPartition int, partition0 []int32) {
	const what = "the assignment is valid"
	if len(replicaLists) == 0 {
		d.refuse(what, "the assignment has no partitions")
		return
	}
	if partition0 == nil {
		partition0 = replicaLists[0]
	}
	factor := len(partition0)

	for i, replicas := range replicaLists {
		partition := firstPartition + i
		switch {
		case len(replicas) == 0:
			d.refuse(what, "partition %d has no replicas", partition)
			return
		case model.Repeats(replicas):
			d.refuse(what, "partition %d has the same broker twice: %s", partition, model.JoinIDs(replicas))
			return
		case len(replicas) != factor:
			d.refuse(what, "partition %d has %s, but the others have %d; all need the same number",
				partition, model.Plural(len(replicas), "replica"), factor)
			return
		case slices.Min(replicas) < 0:
			d.refuse(what, "partition %d has a negative broker id: %s", partition, model.JoinIDs(replicas))
			return
		}
	}
	d.pass(what, "%s with %s each", model.Plural(len(replicaLists), "partition"), model.Plural(factor, "replica"))
}

// checkLive checks that each replica in the lists is on one of the live brokers.
func (d *draft) checkLive(replicaLists [][]int32, liveBrokers []model.Broker) {
	live := model.BrokerIDs(liveBrokers)
	var down []int32
	for _, replicas := range replicaLists {
		down = append(down, model.Without(replicas, live)...)
	}
	slices.Sort(down)
	down = slices.Compact(down)

	const what = "the brokers are up"
	switch len(down) {
	case 0:
		d.pass(what, "%s", model.IDsOrNone(live))
	case 1:
		d.refuse(what, "broker %s is down or does not exist; choose from %s", model.JoinIDs(down), model.IDsOrNone(live))
	default:
		d.refuse(what, "brokers %s are down or do not exist; choose from %s", model.JoinIDs(down), model.IDsOrNone(live))
	}
}

func (d *draft) checkPartitionLimit(partitions int) {
	if partitions > model.MostPartitions {
		d.refuse("the topic znode can hold its partitions", "%d partitions do not fit into one znode (jute.maxbuffer): create fewer",
			partitions)
	}
}

// expectNewPartition adds a new partition to the plan's expected results, and checks that its
// preferred replica can lead.
func (d *draft) expectNewPartition(topic string, p *model.PartitionAssignment) {
	tp := model.TP(topic, p.Partition)
	d.checkPreferred(tp, p.Replicas, "Choose the brokers with --replica-assignment")
	d.plan.effects.partitions[tp] = effect{from: p.Replicas, to: p.Replicas}
	d.expect("%s: replicas %s", tp, model.JoinIDs(p.Replicas))
}

// numberPartitions turns replica lists into partitions that are numbered from first.
func numberPartitions(replicaLists [][]int32, first int) []model.PartitionAssignment {
	partitions := make([]model.PartitionAssignment, len(replicaLists))
	for i, replicas := range replicaLists {
		partitions[i].Partition = int32(first + i)
		partitions[i].Replicas = replicas
	}
	return partitions
}

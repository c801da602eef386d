package admin

import (
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// New partitions get their replicas in one of two ways: kstate places them as a controller would, or
// the operator lists them. This file does the placing, and checks the lists. It serves both new topics
// and added partitions.

// A placementSpec holds the numeric arguments of engine.PlaceReplicas.
type placementSpec struct {
	firstPartition    int
	count             int // the number of partitions
	replicationFactor int
	startIndex        int // the leaders' offset in the list of brokers
	replicaShift      int // the followers' offset from their leader
}

// placeReplicas returns the replica lists of new partitions. If they can't be placed on the given
// brokers, it refuses the plan and returns nil.
func (d *draft) placeReplicas(brokers []model.Broker, spec placementSpec) [][]int32 {
	const what = "the replicas can be placed"
	ids := model.BrokerIDs(brokers)
	lists, err := engine.PlaceReplicas(brokers, spec.count, spec.replicationFactor,
		spec.firstPartition, spec.startIndex, spec.replicaShift)
	if err == nil {
		d.pass(what, "using %s", model.NameBrokers(ids))
		return lists
	}

	if withRack := countBrokersWithRack(brokers); 0 < withRack && withRack < len(brokers) {
		d.refuse(what, "only %d of %d brokers have a rack, so Kafka cannot place the replicas; "+
			"choose the brokers yourself with --replica-assignment", withRack, len(brokers))
	} else {
		d.refuse(what, "%v (live brokers: %s)", err, model.IDsOrNone(ids))
	}
	return nil
}

func countBrokersWithRack(brokers []model.Broker) (n int) {
	for _, b := range brokers {
		if b.Rack != "" {
			n++
		}
	}
	return n
}

// checkAssignment checks the replica lists of new partitions, which are numbered from
// firstPartition. Each list must have replicationFactor different brokers.
// Kafka: AdminZkClient.validateTopicCreate, validateReplicaAssignment.
func (d *draft) checkAssignment(replicaLists [][]int32, firstPartition, replicationFactor int) {
	const what = "the assignment is valid"
	if len(replicaLists) == 0 {
		d.refuse(what, "the assignment has no partitions")
		return
	}

	for i, replicas := range replicaLists {
		partition := firstPartition + i
		switch {
		case len(replicas) == 0:
			d.refuse(what, "partition %d has no replicas", partition)
			return
		case model.Repeats(replicas):
			d.refuse(what, "partition %d has the same broker twice: %s", partition, model.JoinIDs(replicas))
			return
		case len(replicas) != replicationFactor:
			d.refuse(what, "partition %d has %s, but the others have %d; all need the same number",
				partition, text.Plural(len(replicas), "replica"), replicationFactor)
			return
		case slices.Min(replicas) < 0:
			d.refuse(what, "partition %d has a negative broker id: %s", partition, model.JoinIDs(replicas))
			return
		}
	}
	d.pass(what, "%s with %s each",
		text.Plural(len(replicaLists), "partition"), text.Plural(replicationFactor, "replica"))
}

// checkBrokersAreUp checks that each replica in the lists is on one of the live brokers.
func (d *draft) checkBrokersAreUp(replicaLists [][]int32, liveBrokers []model.Broker) {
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
		d.refuse(what, "%s is down or does not exist; choose from %s", model.NameBrokers(down), model.IDsOrNone(live))
	default:
		d.refuse(what, "%s are down or do not exist; choose from %s", model.NameBrokers(down), model.IDsOrNone(live))
	}
}

// checkPartitionLimit refuses a topic with so many partitions that ZooKeeper couldn't store its znode.
func (d *draft) checkPartitionLimit(partitions int) {
	if partitions > model.MostPartitions {
		d.refuse("the topic znode can hold its partitions",
			"%d partitions do not fit into one znode (jute.maxbuffer): create fewer", partitions)
	}
}

// expectNewPartitions adds new partitions to the plan's expected results, and checks that their
// preferred replicas can lead.
func (d *draft) expectNewPartitions(topic string, partitions []znode.PartitionAssignment) {
	for _, p := range partitions {
		tp := model.TP(topic, p.Partition)

		// A broker that is behind is no reason to refuse. It only delays a partition that nobody uses yet.
		if preferred := p.Replicas[0]; !d.isBehindController(preferred) {
			d.checkPreferredLeader(tp, p.Replicas, "Choose the brokers with --replica-assignment")
		}

		d.plan.effects.partitions[tp] = effect{from: p.Replicas, to: p.Replicas} // no replica moves
		d.plan.expectFor(tp, "replicas %s", model.JoinIDs(p.Replicas))
	}
}

// isBehindController reports whether a broker is known not to have applied a recent change yet.
func (d *draft) isBehindController(broker int32) bool {
	cluster := d.planner.queriedCluster // nil unless the brokers were queried
	return cluster != nil && cluster.MayLead(broker).Defect == state.Behind
}

// numberPartitions turns replica lists into partitions that are numbered from first.
func numberPartitions(replicaLists [][]int32, first int) []znode.PartitionAssignment {
	partitions := make([]znode.PartitionAssignment, len(replicaLists))
	for i, replicas := range replicaLists {
		partitions[i].Partition = int32(first + i)
		partitions[i].Replicas = replicas
	}
	return partitions
}

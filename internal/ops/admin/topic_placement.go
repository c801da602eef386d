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
		d.refuse(what, refuseMixedRacks, withRack, len(brokers))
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
				partition, text.Plural(len(replicas), "replica"), factor)
			return
		case slices.Min(replicas) < 0:
			d.refuse(what, "partition %d has a negative broker id: %s", partition, model.JoinIDs(replicas))
			return
		}
	}
	d.pass(what, "%s with %s each", text.Plural(len(replicaLists), "partition"), text.Plural(factor, "replica"))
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
		d.refuse("the topic znode can hold its partitions", refuseTooManyPartitions, partitions)
	}
}

// expectNewPartition adds a new partition to the plan's expected results, and checks that its
// preferred replica can lead.
func (d *draft) expectNewPartition(topic string, p *znode.PartitionAssignment) {
	tp := model.TP(topic, p.Partition)

	// A broker that is still applying an earlier change only delays a partition that nobody uses yet.
	queried := d.planner.queried
	isOnlyBusy := queried != nil && queried.MayLead(p.Replicas[0]).Defect == state.Behind
	if !isOnlyBusy {
		d.checkPreferred(tp, p.Replicas, "Choose the brokers with --replica-assignment")
	}

	d.plan.effects.partitions[tp] = effect{from: p.Replicas, to: p.Replicas}
	d.plan.expectFor(tp, "replicas %s", model.JoinIDs(p.Replicas))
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

// The longer reasons for refusing new partitions.
const (
	refuseMixedRacks = "only %d of %d brokers have a rack, so Kafka cannot place the replicas; " +
		"choose the brokers yourself with --replica-assignment"
	refuseTooManyPartitions = "%d partitions do not fit into one znode (jute.maxbuffer): create fewer"
)

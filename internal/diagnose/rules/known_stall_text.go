package rules

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file puts a replicationStall into words. A stall is a group of replicas that stay out of the ISR for the
// same reason.

// describeStall returns the headline of a stall's finding, and the details that follow it. For example:
//
//	headline: broker 3 is fetching too slowly from broker 1
//	details:  it is falling further behind on orders-0
func (c *knownCluster) describeStall(stall *replicationStall) (headline, details string) {
	followers := model.NameBrokers(stall.followers)

	switch stall.kind {
	case FollowerNotFetching:
		return c.describeFetchStall(stall)

	case LogNotReplicating:
		partitions := NamePartitions(stall.partitions)
		headline = fmt.Sprintf("%s is replicating %s too slowly or not at all", followers, partitions)
		return headline, fmt.Sprintf("it is fetching other partitions from broker %d", stall.leader)

	default: // ISRNotExpanding
		headline = fmt.Sprintf("broker %d is not adding %s to the ISR", stall.leader, followers)
		return headline, c.describeMissingISRUpdate(stall)
	}
}

// describeFetchStall is describeStall for the kind FollowerNotFetching.
func (c *knownCluster) describeFetchStall(stall *replicationStall) (headline, details string) {
	follower := model.NameBrokers(stall.followers)
	leaders := model.NameBrokers(stall.leaders())
	partitions := NamePartitions(stall.partitions)

	switch {
	case stall.hasAllRecords:
		headline = fmt.Sprintf("%s is not rejoining the ISRs led by %s", follower, leaders)
		details = fmt.Sprintf("it has caught up on %s, so either it has stopped fetching or those leaders cannot reach %s",
			partitions, c.isrUpdateRecipient())

	case stall.fetchesTooSlowly:
		headline = fmt.Sprintf("%s is fetching too slowly from %s", follower, leaders)
		details = "it is falling further behind on " + partitions

	default:
		headline = fmt.Sprintf("%s is fetching from %s too slowly or not at all", follower, leaders)
		details = "it is making no progress on " + partitions
	}
	return headline, details
}

// describeMissingISRUpdate returns the details for a stall of the kind ISRNotExpanding.
func (c *knownCluster) describeMissingISRUpdate(stall *replicationStall) string {
	const caveat = "with no writes, a follower that isn't fetching would look the same"
	observation := text.Pluralf(len(stall.followers), "%s has caught up on %s", "%s have caught up on %s",
		model.NameBrokers(stall.followers), NamePartitions(stall.partitions))

	if stall.leader == c.controllerStatus().ID {
		return fmt.Sprintf("%s; %s", observation, caveat)
	}
	return fmt.Sprintf("%s, so the leader may be cut off from %s; %s", observation, c.isrUpdateRecipient(), caveat)
}

// isrUpdateRecipient describes where leaders send ISR updates, which is either the controller or ZooKeeper,
// depending on the inter-broker protocol. Kafka: AlterPartitionManager.
func (c *knownCluster) isrUpdateRecipient() string {
	if c.protocol().AlterPartition() {
		return fmt.Sprintf("the controller (broker %d)", c.controllerStatus().ID)
	}
	return "ZooKeeper"
}

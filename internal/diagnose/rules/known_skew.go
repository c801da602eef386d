package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model/command"
)

// This file describes skew, which is an uneven spread of the preferred replicas across the brokers.
//
// For each broker, c.skew() counts the partitions that have it as their preferred replica. Before is
// the current count. After is the count if each partition's replicas were put in the most even order.

// describeSkew describes the two ends of the skew, as in "broker 1 is preferred for 40 partitions and
// broker 3 for 2".
func (c *knownCluster) describeSkew() string {
	overloaded, underloaded := c.skewExtremes()
	return fmt.Sprintf("broker %d is preferred for %s and broker %d for %d",
		overloaded.Broker, text.Plural(overloaded.Before, "partition"), underloaded.Broker, underloaded.Before)
}

// skewExtremes returns the brokers at the two ends of the skew. If reordering the replicas would help,
// these are the brokers that would lose and gain the most partitions. Otherwise they are the brokers
// that are preferred for the most and the fewest.
func (c *knownCluster) skewExtremes() (overloaded, underloaded command.BrokerLeaders) {
	byCount := func(a, b command.BrokerLeaders) int { return cmp.Compare(a.Before, b.Before) }
	bySurplus := func(a, b command.BrokerLeaders) int { return cmp.Compare(a.Before-a.After, b.Before-b.After) }

	skew := c.skew()
	if skew.Reordering {
		return slices.MaxFunc(skew.Brokers, bySurplus), slices.MinFunc(skew.Brokers, bySurplus)
	}
	return slices.MaxFunc(skew.Brokers, byCount), slices.MinFunc(skew.Brokers, byCount)
}

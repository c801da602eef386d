package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model/command"
)

// This file describes skew, which is an uneven spread of the preferred replicas across the brokers.

// skewExtremes returns the two brokers most affected by uneven preferred leadership. The first
// would lose the most preferred leaderships if the replicas were reordered, and the second would
// gain the most. If reordering wouldn't help, it returns the brokers that currently have the most
// and the fewest.
func (c *knownCluster) skewExtremes() (most, fewest command.BrokerLeaders) {
	skew := c.skew()
	byExcess := func(a, b command.BrokerLeaders) int {
		if skew.Reordering {
			return cmp.Compare(a.Before-a.After, b.Before-b.After)
		}
		return cmp.Compare(a.Before, b.Before)
	}
	return slices.MaxFunc(skew.Brokers, byExcess), slices.MinFunc(skew.Brokers, byExcess)
}

// skewText describes the two brokers from skewExtremes.
func (c *knownCluster) skewText() string {
	most, fewest := c.skewExtremes()
	return fmt.Sprintf("broker %d is preferred for %s and broker %d for %d",
		most.Broker, text.Plural(most.Before, "partition"), fewest.Broker, fewest.Before)
}

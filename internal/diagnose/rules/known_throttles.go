package rules

import (
	"slices"

	"kstate/model"
)

// Throttle says what would limit the copying of a partition to these brokers; empty if nothing would.
func (c *knownCluster) Throttle(tp model.TopicPartition, followers []int32) string {
	p := c.view.Partition(tp)
	if p == nil {
		return ""
	}
	if limits := c.rateLimits(tp, p.Leader(), followers...); len(limits) > 0 {
		return limits[0].String()
	}
	return ""
}

// HasThrottle tells whether a topic lists throttled replicas. The rates are settings of the brokers.
func (c *knownCluster) HasThrottle(topic string) bool {
	settings := c.topicSettings(topic)
	return len(settings) > 0 && settings[leaderSide.listKey()]+settings[followerSide.listKey()] != ""
}

// rateLimitsInSync are those that can hold up a member of the ISR. A follower throttles itself until it has seen that it
// has no lag, which it forgets at each new leader epoch, as at the end of a move.
// Kafka: ReplicaFetcherThread.shouldFollowerThrottle.
func (c *knownCluster) rateLimitsInSync(tp model.TopicPartition, follower int32) (own []rateLimit) {
	for _, l := range c.rateLimits(tp, c.view.Partition(tp).Leader(), follower) {
		if l.side == followerSide {
			own = append(own, l)
		}
	}
	return own
}

// findRunningThrottles has configuredAt of each throttled topic that is being reassigned, in ascending order.
func (c *knownCluster) findRunningThrottles() (times []int64) {
	for t := range c.view.Topics() {
		if t.Reassigning > 0 && c.HasThrottle(t.Name) {
			times = append(times, c.configuredAt(t.Name))
		}
	}
	slices.Sort(times)
	return times
}

// configuredAt is Facts.Written for a topic's settings.
func (c *knownCluster) configuredAt(topic string) int64 {
	if c.facts.Written == nil {
		return 0
	}
	return c.facts.Written(model.TopicConfigPath(topic))
}

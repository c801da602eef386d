package rules

import (
	"slices"

	"kstate/model"
)

// Throttle describes the lowest throttle that would limit replication of tp to the given followers,
// or returns "" if there is none.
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

// HasThrottle reports whether a topic's config lists throttled replicas. It doesn't check the
// rates, which are broker configs.
func (c *knownCluster) HasThrottle(topic string) bool {
	settings := c.topicSettings(topic)
	return len(settings) > 0 && settings[leaderSide.listKey()]+settings[followerSide.listKey()] != ""
}

// rateLimitsInSync returns the throttles that can slow down a follower even while it is in the ISR.
// Only follower-side throttles can do so. A follower throttles itself until it sees that it has no
// lag, and starts again at every new leader epoch, such as when a reassignment ends.
// Kafka: ReplicaFetcherThread.shouldFollowerThrottle.
func (c *knownCluster) rateLimitsInSync(tp model.TopicPartition, follower int32) (own []rateLimit) {
	for _, l := range c.rateLimits(tp, c.view.Partition(tp).Leader(), follower) {
		if l.side == followerSide {
			own = append(own, l)
		}
	}
	return own
}

// findRunningThrottles finds the topics that are both throttled and being reassigned. It returns
// the times at which their configs were last modified, in ascending order.
func (c *knownCluster) findRunningThrottles() (times []int64) {
	for t := range c.view.Topics() {
		if t.Reassigning > 0 && c.HasThrottle(t.Name) {
			times = append(times, c.configuredAt(t.Name))
		}
	}
	slices.Sort(times)
	return times
}

// configuredAt returns the time of the last write to the topic's config znode in Unix milliseconds,
// or 0 if it is unknown.
func (c *knownCluster) configuredAt(topic string) int64 {
	if c.facts.Written == nil {
		return 0
	}
	return c.facts.Written(model.TopicConfigPath(topic))
}

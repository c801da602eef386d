package rules

import "kstate/model"

// Throttle says what would limit the copying of a partition to these brokers; empty if nothing would.
func (c *Checker) Throttle(tp model.TopicPartition, followers []int32) string {
	p := c.view.Partition(tp)
	if p == nil {
		return ""
	}
	if limits := c.limits(tp, p.Leader(), followers...); len(limits) > 0 {
		return limits[0].String()
	}
	return ""
}

// HasThrottle tells whether a topic lists throttled replicas. The rates are settings of the brokers.
func (c *Checker) HasThrottle(topic string) bool {
	settings := c.topicSettings(topic)
	return len(settings) > 0 && settings[leaderSide.listKey()]+settings[followerSide.listKey()] != ""
}

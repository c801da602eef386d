package rules

import (
	"slices"
	"time"

	"kstate/model"
)

// Throttle says what would limit the copying of a partition to these brokers; empty if nothing would.
func (c *knownCluster) Throttle(tp model.TopicPartition, followers []int32) string {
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
func (c *knownCluster) HasThrottle(topic string) bool {
	settings := c.topicSettings(topic)
	return len(settings) > 0 && settings[leaderSide.listKey()]+settings[followerSide.listKey()] != ""
}

// limitsInSync are those that can hold up a member of the ISR. A follower throttles itself until it has seen that it
// has no lag, which it forgets at each new leader epoch, as at the end of a move.
// Kafka: ReplicaFetcherThread.shouldFollowerThrottle.
func (c *knownCluster) limitsInSync(tp model.TopicPartition, follower int32) (own []limit) {
	for _, l := range c.limits(tp, c.view.Partition(tp).Leader(), follower) {
		if l.side == followerSide {
			own = append(own, l)
		}
	}
	return own
}

func checkLeftoverThrottle(r *finder, t *model.Topic) {
	switch {
	case t.Reassigning > 0 || !r.HasThrottle(t.Name):
	case r.awaitsRestOfPlan(t):
		f := r.add(model.Finding{Topic: t.Name}, "%s stays throttled until the other topics have moved", t.Name)
		f.InProgress = true
		f.Severity = model.SeverityInfo
	default:
		r.add(model.Finding{Topic: t.Name}, "the replication of %s is throttled, although it is not being reassigned", t.Name)
	}
}

// samePlanWithin bounds the time between the throttles of one plan's topics, which are set in one request.
const samePlanWithin = 10 * time.Second

// awaitsRestOfPlan tells that a topic was throttled together with one that is still moving, and that this slows none
// of its replicas. Kafka: ReassignPartitionsCommand.verifyAssignment removes no throttle before all moves are done.
func (r *finder) awaitsRestOfPlan(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.IsUnderReplicated() {
			return false
		}
	}
	at := r.configuredAt(t.Name)
	running := r.runningThrottles()
	i, _ := slices.BinarySearch(running, at-samePlanWithin.Milliseconds())
	return at > 0 && i < len(running) && running[i] <= at+samePlanWithin.Milliseconds()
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

package rules

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file finds the replication throttles that apply to a replica. A throttle has a side, leader or
// follower, and takes effect only if two configs are set for that side:
//
//   - The topic lists the replica, as in follower.replication.throttled.replicas=0:1,1:2.
//   - The broker has a rate, as in follower.replication.throttled.rate=1048576.

// A rateLimit is a replication throttle on one broker. Kafka: ReplicationQuotaManager.
type rateLimit struct {
	side           throttle.Side
	broker         int32
	bytesPerSecond int64  // in bytes per second
	path           string // the config znode that sets the rate

	// mayBeIgnored is set if the rate is the cluster-wide default and the brokers may be too old to
	// honour such a default.
	mayBeIgnored bool
}

// configKey returns the name of the broker config that sets the rate.
func (l rateLimit) configKey() string { return l.side.RateKey() }

// String returns a clause such as "broker 1 sends at most 1024 bytes per second (leader.replication.throttled.rate)".
func (l rateLimit) String() string {
	var clause string
	if l.side == throttle.Leader {
		clause = fmt.Sprintf("broker %d sends at most %d bytes per second (%s)",
			l.broker, l.bytesPerSecond, l.configKey())
	} else {
		clause = fmt.Sprintf("broker %d copies at most %d bytes per second (%s)",
			l.broker, l.bytesPerSecond, l.configKey())
	}

	if l.mayBeIgnored {
		return clause + " if it honours a cluster-wide rate, as Kafka 3.9 and later do"
	}
	return clause
}

// rateLimits returns the throttles that limit replication of tp from leader to followers, lowest
// rate first. Throttles apply to any out-of-sync replica, not just one that a reassignment is
// adding. Kafka: ReplicaManager.shouldLeaderThrottle, ReplicaFetcherThread.shouldFollowerThrottle.
func (c *knownCluster) rateLimits(tp model.TopicPartition, leader int32, followers ...int32) []rateLimit {
	if len(c.topicSettings(tp.Topic)) == 0 {
		return nil
	}

	var limits []rateLimit
	if limit, ok := c.rateLimitOn(tp, throttle.Leader, leader); ok {
		limits = append(limits, limit)
	}
	for _, id := range followers {
		if limit, ok := c.rateLimitOn(tp, throttle.Follower, id); ok {
			limits = append(limits, limit)
		}
	}

	slices.SortStableFunc(limits, compareRates)
	return limits
}

func compareRates(a, b rateLimit) int { return cmp.Compare(a.bytesPerSecond, b.bytesPerSecond) }

// rateLimitsInSync returns the throttles that can slow down a follower even while it is in the ISR.
// Only follower-side throttles can do so. A follower throttles itself until it sees that it has no
// lag, and starts again at every new leader epoch, such as when a reassignment ends.
// Kafka: ReplicaFetcherThread.shouldFollowerThrottle.
func (c *knownCluster) rateLimitsInSync(tp model.TopicPartition, follower int32) (limits []rateLimit) {
	for _, limit := range c.rateLimits(tp, c.view.Partition(tp).Leader(), follower) {
		if limit.side == throttle.Follower {
			limits = append(limits, limit)
		}
	}
	return limits
}

// rateLimitOn returns the throttle that applies to a broker's replica of tp on the given side, and
// reports whether there is one.
func (c *knownCluster) rateLimitOn(tp model.TopicPartition, side throttle.Side, broker int32) (rateLimit, bool) {
	throttledReplicas := c.topicSettings(tp.Topic)[side.ListKey()]
	if !listsReplica(throttledReplicas, tp.Partition, broker) {
		return rateLimit{}, false
	}

	const (
		noTopic   = "" // the rate is a broker config
		unlimited = math.MaxInt64
	)
	setting := c.configLookup.Find(side.RateKey(), noTopic, broker)
	isSetInZnode := setting.Path != ""
	rate, err := strconv.ParseInt(strings.TrimSpace(setting.Value), 10, 64)
	if !isSetInZnode || err != nil || rate == unlimited {
		return rateLimit{}, false
	}

	isClusterDefault := setting.Path == znode.BrokerDefaultConfigPath()
	return rateLimit{
		side:           side,
		broker:         broker,
		bytesPerSecond: rate,
		path:           setting.Path,
		mayBeIgnored:   isClusterDefault && !c.releases().Has(model.IBP_3_9_IV0),
	}, true
}

// listsReplica reports whether a list of throttled replicas, such as "0:1,1:2" or "*", includes the
// given replica.
func listsReplica(list string, partition, broker int32) bool {
	if list == "" {
		return false
	}

	wanted := fmt.Sprintf("%d:%d", partition, broker)
	for entry := range strings.SplitSeq(list, ",") {
		entry = strings.TrimSpace(entry)
		if entry == "*" || entry == wanted {
			return true
		}
	}
	return false
}

// rateLimitEvidence returns evidence for each throttle rate in limits, followed by the topic config
// that applies the throttles to tp.
func (c *knownCluster) rateLimitEvidence(tp model.TopicPartition, limits []rateLimit) []finding.Evidence {
	const ifMissing = "" // there is nothing to say about a config znode that is gone

	var evidence []finding.Evidence
	var listKeys []string
	for _, limit := range limits {
		evidence = append(evidence, c.citeZnode(limit.path, limit.String(), ifMissing))
		listKeys = append(listKeys, limit.side.ListKey())
	}

	slices.Sort(listKeys)
	listing := fmt.Sprintf("%s is in %s", tp, strings.Join(slices.Compact(listKeys), " and "))
	return append(evidence, c.citeZnode(znode.TopicConfigPath(tp.Topic), listing, ifMissing))
}

// DescribeThrottle describes the lowest throttle that would limit replication of tp to the given followers,
// or returns "" if there is none.
func (c *knownCluster) DescribeThrottle(tp model.TopicPartition, followers []int32) string {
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
	return throttle.Config(c.topicSettings(topic)).ListsReplicas()
}

// mayHaveUnseenThrottle reports whether the topic may be throttled by a config that kstate couldn't read.
func (c *knownCluster) mayHaveUnseenThrottle(topic string) bool {
	ratesUnknown := c.HasThrottle(topic) && c.znodes.CheckFacts(state.BrokerSettings) != nil
	replicaListsUnknown := c.znodes.CheckTopicFacts(topic, state.TopicSettings) != nil
	return ratesUnknown || replicaListsUnknown
}

// findThrottleWriteTimes returns topicConfigWrittenAt for each topic that is both throttled and being reassigned,
// in ascending order.
func (c *knownCluster) findThrottleWriteTimes() (times []int64) {
	for t := range c.view.Topics() {
		if t.Reassigning > 0 && c.HasThrottle(t.Name) {
			times = append(times, c.topicConfigWrittenAt(t.Name))
		}
	}
	slices.Sort(times)
	return times
}

// topicConfigWrittenAt returns the time of the last write to the topic's config znode in Unix milliseconds,
// or 0 if it is unknown.
func (c *knownCluster) topicConfigWrittenAt(topic string) int64 {
	if c.facts.Written == nil {
		return 0
	}
	return c.facts.Written(znode.TopicConfigPath(topic))
}

package broker

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/model"
)

// A replication throttle limits how fast a follower outside the ISR catches up. As in Kafka, a topic's
// config says which replicas are throttled, and a broker's config gives the rate. Each exists once
// for the leader's side and once for the follower's.

// A throttleRole is the side of replication that a throttle applies to, as the config names spell it.
type throttleRole string

const (
	asLeader   throttleRole = "leader"
	asFollower throttleRole = "follower"
)

// markThrottled marks the followers that a throttle keeps from catching up in the usual time.
func (c *Cluster) markThrottled(leader *Broker, p *partition) {
	for _, f := range p.followers {
		f.throttled = c.isThrottled(leader, p, f)
	}
}

// isThrottled reports whether f is outside the ISR, lacks records and is subject to a throttle.
func (c *Cluster) isThrottled(leader *Broker, p *partition, f *follower) bool {
	leaderRecords := p.log.records
	if len(leaderRecords) == 0 || f.isCaughtUp() || slices.Contains(p.isr, f.id) {
		return false
	}
	l := c.logOn(f.id, p.tp)
	if l == nil || l.records.commonOffset(leaderRecords) >= leaderRecords.end().offset {
		return false
	}
	_, throttled := c.throttleRate(leader.id, f.id, p.tp)
	return throttled
}

// throttleRate returns the lower of the leader's and the follower's throttles for tp, and reports
// whether either has one.
//
// Kafka: ReplicationQuotaManager.
func (c *Cluster) throttleRate(leader, follower int32, tp model.TopicPartition) (bytesPerSecond float64, throttled bool) {
	leaderRate, leaderThrottled := c.brokers[leader].throttle(asLeader, tp)
	followerRate, followerThrottled := c.brokers[follower].throttle(asFollower, tp)
	switch {
	case leaderThrottled && followerThrottled:
		return min(leaderRate, followerRate), true
	case leaderThrottled:
		return leaderRate, true
	default:
		return followerRate, followerThrottled
	}
}

// throttle returns the broker's throttle for tp in the given role, and reports whether it has one.
func (b *Broker) throttle(role throttleRole, tp model.TopicPartition) (bytesPerSecond float64, throttled bool) {
	// The topic's config is "*" or lists partition:broker pairs, such as "0:1,0:2".
	replicasConfig := b.effectiveConfig(string(role)+".replication.throttled.replicas", tp.Topic)
	replicas := strings.Split(replicasConfig.value, ",")
	if !slices.Contains(replicas, "*") && !slices.Contains(replicas, fmt.Sprintf("%d:%d", tp.Partition, b.id)) {
		return 0, false
	}

	rateConfig := b.effectiveConfig(string(role)+".replication.throttled.rate", noTopic)
	rate, _ := strconv.ParseFloat(rateConfig.value, 64)
	return rate, rate > 0
}

// copyThrottled is like copyFraction, but reduces the fraction to what the rate allows in one
// interval. It returns the bytes copied.
func (l *partitionLog) copyThrottled(
	leaderLog *partitionLog, fraction, bytesPerSecond float64, interval time.Duration,
) (copiedBytes int64) {
	missingBytes := leaderLog.records.end().bytes - l.records.end().bytes
	if missingBytes > 0 {
		allowedBytes := bytesPerSecond * interval.Seconds()
		fraction = min(fraction, allowedBytes/float64(missingBytes))
	}

	return l.copyFraction(leaderLog, fraction)
}

// A throttledFetch records how much a broker has copied under a throttle at one time.
type throttledFetch struct {
	at    time.Time
	bytes int64
}

// exceeds reports whether the rate does not cover the fetch yet. A new rate therefore applies at once.
func (f throttledFetch) exceeds(bytesPerSecond float64, now time.Time) bool {
	seconds := float64(f.bytes) / bytesPerSecond
	return now.Before(f.at.Add(time.Duration(seconds * float64(time.Second))))
}

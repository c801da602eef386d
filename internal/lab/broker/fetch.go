package broker

import (
	"slices"

	"kstate/model"
)

// This file replicates records from leaders to followers, in memory and under the cluster's lock. A
// follower that has caught up gets new records at once. One that is catching up gets a portion every
// Settings.FetchInterval, sized so that it has the whole log when its catch-up time is over. A
// replication throttle can make that take longer.

// replicate updates the logs of p's fetching followers, and advances the high watermark.
//
// Kafka: ReplicaFetcherThread, Partition.maybeIncrementLeaderHW.
func (c *Cluster) replicate(leader *Broker, p *partition) {
	if !c.hasRecords[p.tp] {
		return
	}

	watermark := p.log.records.end().offset
	for _, id := range p.replicas {
		f := p.followers.find(id)
		if f == nil {
			continue
		}
		replicatedTo := c.syncFollower(leader, p, f)
		if p.inMaximalISR(id) {
			watermark = min(watermark, replicatedTo)
		}
	}
	p.log.watermark = max(p.log.watermark, watermark)

	for _, f := range p.followers {
		if l := c.logOn(f.id, p.tp); l != nil && f.isFetching() {
			l.watermark = min(p.log.watermark, l.records.end().offset)
		}
	}
}

// inMaximalISR reports whether a replica is in the committed ISR or in the proposed one.
//
// Kafka: PartitionState.maximalIsr.
func (p *partition) inMaximalISR(id int32) bool {
	if slices.Contains(p.isr, id) {
		return true
	}
	return p.pending != nil && slices.Contains(p.pending.To.ISR, id)
}

// syncFollower makes the log of a fetching follower a prefix of the leader's, and schedules a fetch
// if records are missing. For any follower, it returns the offset up to which the two logs agree.
func (c *Cluster) syncFollower(leader *Broker, p *partition, f *follower) (replicatedTo int64) {
	followerLog := c.logOn(f.id, p.tp)
	if followerLog == nil {
		return 0
	}
	replicatedTo = followerLog.records.commonOffset(p.log.records)
	if !f.isFetching() {
		return replicatedTo
	}

	leaderEnd := p.log.records.end().offset
	if f.isCaughtUp() {
		replicatedTo = leaderEnd
	}
	followerLog.records = p.log.records.upTo(replicatedTo)
	followerLog.watermark = min(followerLog.watermark, replicatedTo)

	if replicatedTo < leaderEnd && !f.fetchScheduled {
		f.fetchScheduled = true
		leader.process.schedule(leader.settings.FetchInterval, func() { c.fetchOnce(leader, p, f) })
	}
	return replicatedTo
}

// logOn returns tp's log on broker id, or nil if the broker has none in a working directory.
func (c *Cluster) logOn(id int32, tp model.TopicPartition) *partitionLog {
	if b := c.brokers[id]; b != nil {
		return b.disk.find(tp)
	}
	return nil
}

// fetchOnce simulates one fetch by a follower that is catching up.
func (c *Cluster) fetchOnce(leader *Broker, p *partition, f *follower) {
	f.fetchScheduled = false
	replicas := leader.process.replicas
	stillLeads := leader.isResponsive() && replicas.ledPartition(p.tp) == p
	stillFollows := p.followers.find(f.id) == f && f.isFetching()
	followerLog := c.logOn(f.id, p.tp)
	if !stillLeads || !stillFollows || followerLog == nil {
		return
	}

	// Spread the missing records evenly over this interval and the remaining catch-up time. With an
	// interval of 0.5s and 1.5s left, this fetch gets a quarter of them.
	now := c.clock.Now()
	interval := leader.settings.FetchInterval
	caughtUpAt := f.fetchingSince.Add(f.catchUpLeft)
	timeLeft := max(caughtUpAt.Sub(now), 0)
	fraction := float64(interval) / float64(interval+timeLeft)

	followerBroker := c.brokers[f.id]
	rate, throttled := c.throttleRate(leader.id, f.id, p.tp)
	if !throttled {
		followerLog.copyFraction(p.log, fraction)
	} else if !followerBroker.lastThrottled.exceeds(rate, now) {
		copiedBytes := followerLog.copyThrottled(p.log, fraction, rate, interval)
		followerBroker.lastThrottled = throttledFetch{at: now, bytes: copiedBytes}
	}

	// When its time is over, the follower has caught up unless a throttle still holds it back.
	// Otherwise replicate schedules its next fetch if it lacks records.
	c.markThrottled(leader, p)
	if timeLeft == 0 {
		replicas.markCaughtUp(now, p.tp, f.id, f.fetchPeriod)
	}
	c.replicate(leader, p)
}

// copyFraction extends l by a fraction of the records that it lacks, but by at least one if it lacks
// any. It returns the number of bytes by which l has grown.
func (l *partitionLog) copyFraction(leaderLog *partitionLog, fraction float64) (copiedBytes int64) {
	before := l.records.end()
	missing := leaderLog.records.end().offset - before.offset
	count := max(1, int64(fraction*float64(missing)))
	l.records = leaderLog.records.upTo(before.offset + count)
	return l.records.end().bytes - before.bytes
}

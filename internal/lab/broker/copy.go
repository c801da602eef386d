package broker

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/model"
)

// Produce appends n records of size bytes each to the partition leader's log, like a producer with
// acks=1. It returns the leader's ID and its new log end offset.
func (c *Cluster) Produce(tp model.TopicPartition, n, size int64) (leader int32, end int64, err error) {
	if n < 1 || size < 1 {
		return model.NoLeader, 0, fmt.Errorf("cannot write %d records of %d bytes", n, size)
	}
	c.update(func() {
		var b *Broker
		var p *partition
		if b, p, err = c.leaderOf(tp); err != nil {
			return
		}
		leader, end = b.id, b.appendRecords(p, n, size).End
	})
	return leader, end, err
}

// Preload creates a log for tp that holds n committed records of the default size, as if they had been produced in
// the first leader epoch. Call it before the broker first starts, with the same n for each replica of tp.
func (b *Broker) Preload(tp model.TopicPartition, n int64) {
	const firstLeaderEpoch = 0

	b.cluster.withLock(func() {
		l := b.disk.create(tp, model.Uuid{})
		if l == nil {
			return
		}

		l.records = l.records.appended(firstLeaderEpoch, n, model.DefaultRecordSize, time.Now().UnixMilli())
		l.watermark = n
		b.cluster.hasRecords[tp] = true
	})
}

// Writable returns nil if an acks=all write to tp would currently succeed, or an error explaining
// why it wouldn't.
func (c *Cluster) Writable(tp model.TopicPartition) (err error) {
	c.withLock(func() {
		var b *Broker
		var p *partition
		if b, p, err = c.leaderOf(tp); err != nil {
			return
		}
		for _, id := range p.isr {
			if f := p.followers.find(id); id != b.id && (f == nil || !f.isFetching()) {
				err = fmt.Errorf("broker %d is in the ISR of %s, but does not fetch", id, tp)
			}
		}
		err = cmp.Or(b.checkMinISR(p), err)
	})
	return err
}

// LogEnd returns the broker's log end offset for tp. found is false if no working log directory
// contains the log. LogEnd works even if the broker is down.
func (b *Broker) LogEnd(tp model.TopicPartition) (end int64, found bool) {
	b.cluster.withLock(func() {
		if l := b.disk.find(tp); l != nil {
			end, found = l.records.end().offset, true
		}
	})
	return end, found
}

// leaderOf finds the broker to which a client would write: the leader in the newest metadata. It must
// agree that it leads.
func (c *Cluster) leaderOf(tp model.TopicPartition) (*Broker, *partition, error) {
	leader, epoch := model.NoLeader, initialLeaderEpoch
	for b := range c.running() {
		if s := b.process.replicas.cache.find(tp.Topic).partition(tp.Partition); s != nil && s.LeaderEpoch > epoch {
			leader, epoch = s.Leader, s.LeaderEpoch
		}
	}
	b := c.brokers[leader]
	switch {
	case epoch == initialLeaderEpoch:
		return nil, nil, fmt.Errorf("no broker knows %s", tp)
	case b == nil:
		return nil, nil, fmt.Errorf("%s has no leader", tp)
	}
	p, err := b.ledPartition(tp)
	return b, p, err
}

// replicate brings the logs of the followers that fetch into line with their leader's, and moves the
// high watermark. A follower that has not caught up copies step by step.
// Kafka: ReplicaFetcherThread, Partition.maybeIncrementLeaderHW.
func (c *Cluster) replicate(leader *Broker, p *partition) {
	if !c.hasRecords[p.tp] {
		return
	}
	own := p.log.records
	watermark := own.end().offset
	for _, id := range p.replicas {
		f, l := p.followers.find(id), c.logOn(id, p.tp)
		if f == nil {
			continue
		}
		var has int64
		if l != nil {
			has = l.records.commonOffset(own)
		}
		if f.isFetching() && l != nil {
			if f.isCaughtUp() {
				has = own.end().offset
			}
			l.records = own.upTo(has)
			l.watermark = min(l.watermark, has)
			if has < own.end().offset && !f.fetchScheduled {
				f.fetchScheduled = true
				leader.process.schedule(leader.settings.FetchInterval, func() { c.fetchOnce(leader, p, id, f) })
			}
		}
		if slices.Contains(p.isr, id) || p.pending != nil && slices.Contains(p.pending.To.ISR, id) { // Kafka: PartitionState.maximalIsr
			watermark = min(watermark, has)
		}
	}
	p.log.watermark = max(p.log.watermark, watermark)
	for _, f := range p.followers {
		if l := c.logOn(f.id, p.tp); f.isFetching() && l != nil {
			l.watermark = min(p.log.watermark, l.records.end().offset)
		}
	}
}

func (c *Cluster) logOn(id int32, tp model.TopicPartition) *log {
	if b := c.brokers[id]; b != nil {
		return b.disk.find(tp)
	}
	return nil
}

// fetchOnce is one fetch of a follower that is behind. It gets so much that it has everything when its
// time to catch up is over, but no more than a throttle allows.
func (c *Cluster) fetchOnce(leader *Broker, p *partition, id int32, f *follower) {
	f.fetchScheduled = false
	l := c.logOn(id, p.tp)
	if leader.process.replicas.ledPartition(p.tp) != p || p.followers.find(id) != f || !f.isFetching() || l == nil || !leader.isActive() {
		return
	}
	now, interval := c.clock.Now(), leader.settings.FetchInterval
	has, all := l.records.end(), p.log.records.end()
	left := max(f.fetchingSince.Add(f.catchUpLeft).Sub(now), 0)
	share := float64(interval) / float64(interval+left)
	rate, missing := c.throttleRate(leader.id, id, p.tp), float64(all.bytes-has.bytes)
	if rate > 0 && missing > 0 {
		share = min(share, rate*interval.Seconds()/missing)
	}
	if b := c.brokers[id]; rate == 0 || !now.Before(b.throttledUntil) {
		l.records = p.log.records.upTo(has.offset + max(1, int64(share*float64(all.offset-has.offset))))
		if rate > 0 { // the partitions of a broker share its rate
			b.throttledUntil = now.Add(time.Duration(float64(l.records.end().bytes-has.bytes) / rate * float64(time.Second)))
		}
	}
	if c.markThrottled(leader, p); left == 0 {
		leader.process.replicas.markCaughtUp(now, p.tp, id, f.session)
	}
	c.replicate(leader, p)
}

// markThrottled finds the followers that can't catch up in the usual time, because of a throttle.
func (c *Cluster) markThrottled(leader *Broker, p *partition) {
	own := p.log.records
	for _, f := range p.followers {
		f.throttled = false
		if len(own) > 0 && !f.isCaughtUp() && !slices.Contains(p.isr, f.id) {
			l := c.logOn(f.id, p.tp)
			f.throttled = l != nil && l.records.commonOffset(own) < own.end().offset && c.throttleRate(leader.id, f.id, p.tp) > 0
		}
	}
}

// throttleRate is how many bytes a second a follower may copy from a leader; 0: there is no limit.
// Kafka: ReplicationQuotaManager.
func (c *Cluster) throttleRate(leader, follower int32, tp model.TopicPartition) (rate float64) {
	for side, id := range map[string]int32{"leader": leader, "follower": follower} {
		b := c.brokers[id]
		replicas := strings.Split(b.effectiveConfig(side+".replication.throttled.replicas", tp.Topic).value, ",")
		if !slices.Contains(replicas, "*") && !slices.Contains(replicas, fmt.Sprintf("%d:%d", tp.Partition, id)) {
			continue
		}
		limit, _ := strconv.ParseFloat(b.effectiveConfig(side+".replication.throttled.rate", "").value, 64)
		if limit > 0 && (rate == 0 || limit < rate) {
			rate = limit
		}
	}
	return rate
}

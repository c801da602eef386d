package broker

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// The brokers don't serve Produce or Fetch requests. The methods in this file stand in for producers
// and consumers, and let tests inspect the logs.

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
		leader = b.id
		end = b.appendRecords(p, n, size).End
	})
	return leader, end, err
}

// Write simulates an acks=all produce request that appends n records of size bytes each. It doesn't
// wait for slow replicas. If an in-sync replica doesn't fetch the records immediately, Write
// returns an error and the records stay in the log unacknowledged.
//
// Kafka: Partition.appendRecordsToLeader.
func (b *Broker) Write(tp model.TopicPartition, n, size int64) (written Range, err error) {
	b.cluster.update(func() { written, err = b.write(tp, n, size) })
	return written, err
}

func (b *Broker) write(tp model.TopicPartition, n, size int64) (Range, error) {
	p, err := b.partitionForClient(tp)
	if err != nil {
		return Range{}, err
	}
	if err := b.checkMinISR(p); err != nil {
		return Range{}, err
	}

	written := b.appendRecords(p, n, size)
	if p.log.watermark < written.End {
		return written, fmt.Errorf("the high watermark of %s does not move", tp)
	}
	return written, nil
}

// Writable returns nil if an acks=all write to tp would currently succeed, or an error explaining
// why it wouldn't.
func (c *Cluster) Writable(tp model.TopicPartition) (err error) {
	c.withLock(func() { err = c.checkWritable(tp) })
	return err
}

func (c *Cluster) checkWritable(tp model.TopicPartition) error {
	leader, p, err := c.leaderOf(tp)
	if err != nil {
		return err
	}
	if err := leader.checkMinISR(p); err != nil {
		return err
	}

	// If several members of the ISR are not fetching, the error names the last one.
	for _, id := range slices.Backward(p.isr) {
		if id == leader.id {
			continue
		}
		if f := p.followers.find(id); f == nil || !f.isFetching() {
			return fmt.Errorf("broker %d is in the ISR of %s, but does not fetch", id, tp)
		}
	}
	return nil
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

		l.records = l.records.appended(firstLeaderEpoch, n, command.DefaultRecordSize, time.Now().UnixMilli())
		l.watermark = n
		b.cluster.hasRecords[tp] = true
	})
}

// Read returns the records that a consumer would get from the broker, which are those below the
// high watermark. It returns an error if the broker isn't the partition's leader.
func (b *Broker) Read(tp model.TopicPartition) (read []Range, err error) {
	b.cluster.withLock(func() {
		var p *partition
		if p, err = b.partitionForClient(tp); err == nil {
			read = p.log.records.upTo(p.log.watermark).ranges()
		}
	})
	return read, err
}

// Stored returns the records of tp that are on the broker's disk, including any in failed log
// directories. It works even if the broker is down.
func (b *Broker) Stored(tp model.TopicPartition) (stored []Range) {
	b.cluster.withLock(func() {
		for _, dir := range b.disk.dirs {
			if l := dir.logs[tp]; l != nil {
				stored = append(stored, l.records.ranges()...)
			}
		}
	})
	return stored
}

// LogEnd returns the broker's log end offset for tp. found is false if no working log directory
// contains the log. LogEnd works even if the broker is down.
func (b *Broker) LogEnd(tp model.TopicPartition) (end int64, found bool) {
	b.cluster.withLock(func() {
		if l := b.disk.find(tp); l != nil {
			end = l.records.end().offset
			found = true
		}
	})
	return end, found
}

// leaderOf returns the broker to which a client would write, and its replica of tp. That is the
// leader with the highest epoch in any running broker's metadata cache, if it agrees that it leads.
func (c *Cluster) leaderOf(tp model.TopicPartition) (*Broker, *partition, error) {
	leaderID := model.NoLeader
	epoch := initialLeaderEpoch
	for b := range c.upBrokers() {
		cached := b.process.replicas.cache.find(tp.Topic).partition(tp.Partition)
		if cached != nil && cached.LeaderEpoch > epoch {
			leaderID = cached.Leader
			epoch = cached.LeaderEpoch
		}
	}
	if epoch == initialLeaderEpoch {
		return nil, nil, fmt.Errorf("no broker knows %s", tp)
	}

	leader := c.brokers[leaderID]
	if leader == nil {
		return nil, nil, fmt.Errorf("%s has no leader", tp)
	}
	p, err := leader.partitionForClient(tp)
	return leader, p, err
}

// partitionForClient returns the broker's replica of tp, for a client that believes b to be the leader.
func (b *Broker) partitionForClient(tp model.TopicPartition) (*partition, error) {
	if !b.isResponsive() {
		return nil, fmt.Errorf("broker %d, the leader of %s, does not answer", b.id, tp)
	}
	p := b.process.replicas.ledPartition(tp)
	if p == nil {
		return nil, fmt.Errorf("broker %d should lead %s, but does not", b.id, tp)
	}
	return p, nil
}

func (b *Broker) checkMinISR(p *partition) error {
	minISR, _ := strconv.Atoi(b.effectiveConfig(minISRSetting, p.tp.Topic).value)
	if len(p.isr) < minISR {
		return fmt.Errorf("%s has %d in-sync replicas, and needs %d", p.tp, len(p.isr), minISR)
	}
	return nil
}

// appendRecords appends n records to a partition that b leads, and replicates them.
func (b *Broker) appendRecords(p *partition, n, size int64) Range {
	start := p.log.records.end().offset
	p.log.records = p.log.records.appended(p.leaderEpoch, n, size, time.Now().UnixMilli())
	b.cluster.hasRecords[p.tp] = true
	b.cluster.replicate(b, p)
	return Range{Epoch: p.leaderEpoch, Start: start, End: start + n}
}

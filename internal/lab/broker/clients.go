package broker

import (
	"fmt"
	"strconv"
	"time"

	"kstate/model"
)

// Write simulates an acks=all produce request that appends n records of size bytes each. It doesn't
// wait for slow replicas. If an in-sync replica doesn't fetch the records immediately, Write
// returns an error and the records stay in the log unacknowledged.
//
// Kafka: Partition.appendRecordsToLeader.
func (b *Broker) Write(tp model.TopicPartition, n, size int64) (written Range, err error) {
	b.cluster.update(func() {
		var p *partition
		if p, err = b.ledPartition(tp); err != nil {
			return
		}
		if err = b.checkMinISR(p); err != nil {
			return
		}
		if written = b.appendRecords(p, n, size); p.log.watermark < written.End {
			err = fmt.Errorf("the high watermark of %s does not move", tp)
		}
	})
	return written, err
}

// Read returns the records that a consumer would get from the broker, which are those below the
// high watermark. It returns an error if the broker isn't the partition's leader.
func (b *Broker) Read(tp model.TopicPartition) (read []Range, err error) {
	b.cluster.withLock(func() {
		var p *partition
		if p, err = b.ledPartition(tp); err == nil {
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

// ledPartition finds a partition for a client that takes this broker for its leader.
func (b *Broker) ledPartition(tp model.TopicPartition) (*partition, error) {
	if !b.isActive() {
		return nil, fmt.Errorf("broker %d, the leader of %s, does not answer", b.id, tp)
	}
	p := b.process.replicas.ledPartition(tp)
	if p == nil {
		return nil, fmt.Errorf("broker %d should lead %s, but does not", b.id, tp)
	}
	return p, nil
}

func (b *Broker) checkMinISR(p *partition) error {
	if need, _ := strconv.Atoi(b.effectiveConfig(minISRSetting, p.tp.Topic).value); len(p.isr) < need {
		return fmt.Errorf("%s has %d in-sync replicas, and needs %d", p.tp, len(p.isr), need)
	}
	return nil
}

func (b *Broker) appendRecords(p *partition, n, size int64) Range {
	start := p.log.records.end().offset
	p.log.records = p.log.records.appended(p.leaderEpoch, n, size, time.Now().UnixMilli())
	b.cluster.hasRecords[p.tp] = true
	b.cluster.replicate(b, p)
	return Range{p.leaderEpoch, start, start + n}
}

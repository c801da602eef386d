package replay

import (
	"time"

	"kstate/model"
)

// A partition can begin anew without a logged deletion, as when ZooKeeper was emptied.

// lateCopy is how long after a change the state before it may still be logged. Old releases spread an ISR within a minute.
const lateCopy = 90 * time.Second

// PutLeadership sets tp's leader and ISR, and records the current log line's time as the time of the change.
func (k *logCluster) PutLeadership(tp model.TopicPartition, l *model.LeaderIsrAndControllerEpoch) {
	k.partialCluster.PutLeadership(tp, l)
	k.changedAt[tp] = k.line.At
}

// wasRecreated reports whether tp must have been recreated, because the newly logged state l is
// incompatible with the last known state.
func (k *logCluster) wasRecreated(tp model.TopicPartition, l, known *model.LeaderIsrAndControllerEpoch) bool {
	if l.LeaderEpoch >= 0 && l.LeaderEpoch == known.LeaderEpoch && l.Leader != known.Leader { // an epoch has one leader
		return true
	}
	isFirst := l.LeaderEpoch == 0 && l.PartitionEpoch <= 0
	// Before Kafka 2.4, the metadata keeps the state from before a reassignment, which differs only in its epoch.
	differs := l.Leader != known.Leader || len(model.Without(l.ISR, known.ISR)) > 0
	return isFirst && differs && isNewer(known, l) && k.line.At-k.changedAt[tp] > lateCopy.Milliseconds()
}

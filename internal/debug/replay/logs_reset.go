package replay

import (
	"time"

	"kstate/model"
)

// Playback normally ignores a logged partition state that is older than the one it knows. But a
// partition can start over from epoch 0 without a logged deletion, as when ZooKeeper was wiped.
// This file tells such a fresh start from an old state that was merely logged late.

// maxLogDelay is how long after a change the previous state may still be logged. Old releases take
// up to a minute to propagate an ISR.
const maxLogDelay = 90 * time.Second

// PutLeadership sets tp's leader and ISR, and records the current log line's time as the time of the change.
func (k *logCluster) PutLeadership(tp model.TopicPartition, l *model.LeaderIsrAndControllerEpoch) {
	k.partialCluster.PutLeadership(tp, l)
	k.changedAt[tp] = k.line.At
}

// wasRecreated reports whether tp must have been recreated, because its newly logged state is
// incompatible with the last known one.
func (k *logCluster) wasRecreated(tp model.TopicPartition, logged, known *model.LeaderIsrAndControllerEpoch) bool {
	// A leader epoch has only one leader.
	sameEpoch := logged.LeaderEpoch >= 0 && logged.LeaderEpoch == known.LeaderEpoch
	if sameEpoch && logged.Leader != known.Leader {
		return true
	}

	isInitialState := logged.LeaderEpoch == 0 && logged.PartitionEpoch <= 0
	if !isInitialState || !isNewer(known, logged) {
		return false
	}

	// An older epoch alone proves nothing. Before Kafka 2.4, the metadata keeps the state from before
	// a reassignment, which differs only in its epoch.
	hasOtherBrokers := logged.Leader != known.Leader || len(model.Without(logged.ISR, known.ISR)) > 0
	tooLateForOldState := k.line.At-k.changedAt[tp] > maxLogDelay.Milliseconds()
	return hasOtherBrokers && tooLateForOldState
}

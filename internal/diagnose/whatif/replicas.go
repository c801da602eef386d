package whatif

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file models a partition's logs just well enough to tell whether an election loses records.
// Real log end offsets are known only if the brokers were queried, and only until the simulation
// changes a log. So each log also has a coarse size: all, some or none of the records.

// A recordShare says whether a log holds none, some or all of a partition's acknowledged records.
// A greater value means a longer log.
type recordShare uint8

const (
	noRecords recordShare = iota
	someRecords
	allRecords
)

// noEpoch is the leader epoch of a replica that hasn't heard from a controller since its broker started.
const noEpoch = -1

// A replica is one simulated broker's state for a partition, both in memory and on disk.
type replica struct {
	broker int32

	// In memory, and therefore reset by a restart.
	leaderEpoch int32
	leader      int32
	stalled     bool // it is in the ISR but has stopped fetching

	// On disk.
	topicID  model.Uuid // zero if there is no log, and before Kafka 2.8
	logEpoch int32      // the leader epoch of its last record, if that may be higher than the controller's
	holds    recordShare
	logEnd   int64 // the real log end offset, or state.Unknown
	wiped    bool  // it held all records until its log was erased
}

func emptyReplica(broker int32) replica {
	return replica{broker: broker, leaderEpoch: noEpoch, leader: model.NoLeader}
}

// restart resets r's in-memory state.
func (r *replica) restart() {
	r.leaderEpoch = noEpoch
	r.leader = model.NoLeader
	r.stalled = false
}

// wipe erases r's log and in-memory state, but remembers whether the log was complete.
func (r *replica) wipe() {
	wasComplete := r.wiped || r.holds == allRecords
	*r = emptyReplica(r.broker)
	r.wiped = wasComplete
}

// setRecords sets the size of r's log, which makes its real end offset obsolete.
func (r *replica) setRecords(share recordShare) {
	r.holds = share
	r.logEnd = state.Unknown
}

// checkLeaderAndIsr returns the error code with which the replica's broker would respond to a
// LeaderAndIsr request that has the given topic ID and leader epoch.
// Kafka: ReplicaManager.becomeLeaderOrFollower.
func (r *replica) checkLeaderAndIsr(topicID model.Uuid, leaderEpoch int32) model.KafkaError {
	switch {
	case !r.topicID.IsZero() && !topicID.IsZero() && r.topicID != topicID:
		return model.ErrInconsistentTopicID
	case leaderEpoch < r.leaderEpoch:
		return model.ErrStaleControllerEpoch
	}
	return model.ErrNone
}

// stranded reports whether a follower is unable to fetch because its log has a higher epoch than
// the current leader epoch. Kafka: Partition.readRecords.
func (r *replica) stranded() bool { return r.leader != model.NoLeader && r.logEpoch > r.leaderEpoch }

func bothEndsKnown(a, b *replica) bool { return a.logEnd != state.Unknown && b.logEnd != state.Unknown }

// recordsAhead returns how far r's log end offset is ahead of the other replica's. It returns 0 if
// either offset is unknown.
func (r *replica) recordsAhead(other *replica) int64 {
	if !bothEndsKnown(r, other) {
		return 0
	}
	return r.logEnd - other.logEnd
}

// isLongerThan reports whether r's log is known to contain records that the other replica lacks.
func (r *replica) isLongerThan(other *replica) bool {
	if !bothEndsKnown(r, other) {
		return r.holds > other.holds
	}
	return r.logEnd > other.logEnd
}

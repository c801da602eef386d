package probe

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// During a rolling restart, partitions are under-replicated and their leaders have just restarted.
// The same is true after a leader has lost its data. This file tells the two apart, so that
// findEmptyStarts doesn't suspect the leaders in a routine restart.

// isRollingRestart reports whether a rolling restart explains tp's shrunken ISR. That is the case if
// only one replica is out of sync and it left the ISR after all the others had restarted. The replica
// was fetching from the others until then, so it has no records that they lack. After data loss, the
// last ISR change would instead be a replica rejoining.
//
// oneBrokerLeftLast must return the result of the method of that name. It is a function so that
// ZooKeeper is read only if necessary.
func (r *round) isRollingRestart(tp model.TopicPartition, oneBrokerLeftLast func() bool) bool {
	p := r.view.Partition(tp)
	outOfSync := model.Without(p.Assignment.Origin(), p.ISR())
	if len(outOfSync) != 1 {
		return false
	}

	// The last state change must be a later event than the registration of each in-sync broker.
	changedAt := r.lastWritten(znode.TopicPartitionStatePath(tp))
	for _, id := range p.ISR() {
		registeredAt := r.lastWritten(znode.BrokerIDPath(id))
		if changedAt <= registeredAt+sameEventMillis {
			return false
		}
	}

	b := r.byID[outOfSync[0]]
	if b == nil {
		return oneBrokerLeftLast()
	}

	// The out-of-sync broker is registered. If it is unreachable, it is stopping or starting. If its
	// log is empty, it has nothing that the leader lacks. That must be decided now, because its
	// response will no longer count once it has stopped.
	log, found := b.FindLog(tp)
	hasEmptyLog := found && log.Bytes == 0
	return hasEmptyLog || b.Contact == state.Unreachable
}

// oneBrokerLeftLast reports whether exactly one broker is missing and it left after all the others
// had registered. The only evidence for this is the zxid of the last change to /brokers/ids.
// brokerList returns the current Stat of that znode.
func (r *round) oneBrokerLeftLast(s *suspects, brokerList func() model.Stat) bool {
	missing := map[int32]bool{}
	for _, tp := range slices.Concat(s.underReplicated, s.offline) {
		for _, id := range r.view.Assignment(tp).Replicas {
			if r.byID[id] == nil {
				missing[id] = true
			}
		}
	}
	if len(missing) != 1 {
		return false
	}

	// Use the znodes rather than r.brokers, because kstate's own controller has a registration too.
	registrations := r.snap.Znodes.Find(znode.BrokerIDsPath)
	if registrations == nil {
		return false
	}

	// The snapshot's zxid is a lower bound. The current one is better, unless a broker has registered since.
	lastChangeZxid := registrations.Pzxid
	if current := brokerList(); int(current.NumChildren) == registrations.Len() {
		lastChangeZxid = max(lastChangeZxid, current.Pzxid)
	}

	// If the last change wasn't a registration, it was a broker leaving.
	for _, registration := range registrations.Children() {
		if registration.Czxid >= lastChangeZxid {
			return false
		}
	}
	return true
}

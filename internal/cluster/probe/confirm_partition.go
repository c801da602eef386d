package probe

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// confirmPartition records the problems of a partition that has been queried twice and whose znodes
// haven't changed in between. It compares the brokers' responses with the state that the controller
// decided on. That is the state in ZooKeeper, unless all queried brokers dispute it.
func (r *round) confirmPartition(tp model.TopicPartition, answers *state.BrokerAnswers) {
	p := r.view.Partition(tp)
	decided := r.decidedState(tp, p)
	r.confirmStale(tp, &decided)

	if r.isDisputed(tp, p) {
		answers.Disputes = append(answers.Disputes, decided)
	} else {
		// The brokers' metadata may still have the previous ISR.
		decided.ISR = p.ISR()
	}

	r.confirmOffline(tp)
	if leader := r.byID[decided.Leader]; leader != nil && leader.Contact == state.Answered {
		r.confirmLeader(leader, tp, &decided)
	}
}

// isDisputed reports whether all queried brokers disagree with ZooKeeper about tp. A difference in
// the ISR alone counts only if the controller is known to write ISR changes. In older releases the
// leader wrote them, and other brokers could take up to a minute to find out.
// Kafka: ReplicaManager.maybePropagateIsrChanges.
func (r *round) isDisputed(tp model.TopicPartition, p *model.Partition) bool {
	reported, disputed := r.disputes[tp]
	if !disputed {
		return false
	}
	inZnodes := partitionInZnodes(tp, p)
	return !agreeExceptForISR(&reported, &inZnodes) || r.controllerWritesISR()
}

// controllerWritesISR reports whether the controller's config shows that leaders send it their ISR
// changes (AlterPartition), rather than writing them to ZooKeeper themselves.
func (r *round) controllerWritesISR() bool {
	controller := r.byID[r.cluster.Controller().ID]
	return controller != nil && new(config.Broker).WithReported(controller.Settings).Protocol().AlterPartition()
}

// confirmStale records which brokers have metadata for tp that differs from the decided state.
func (r *round) confirmStale(tp model.TopicPartition, decided *state.ReportedPartition) {
	// An ISR written by a leader reaches the brokers late, possibly in the middle of the recheck. So
	// ignore such an ISR unless some broker already knew it in the first pass.
	matches := agree
	knownInFirstPass := slices.ContainsFunc(r.brokers, func(b *broker) bool { return b.first.agreesWithZnodes(tp) })
	if !knownInFirstPass && !r.controllerWritesISR() {
		matches = agreeExceptForISR
	}

	for _, b := range r.brokers {
		reported, differs := b.current.mismatches[tp]
		if differs && b.Contact == state.Answered && !matches(&reported, decided) {
			b.Stale = append(b.Stale, reported)
		}
	}
}

// confirmOffline records which of tp's replicas are offline according to the brokers whose metadata
// is up to date. A registered broker's replica is offline if its log directory has failed or the
// broker is shutting down.
func (r *round) confirmOffline(tp model.TopicPartition) {
	for _, id := range model.Distinct(r.view.Assignment(tp).Replicas) {
		b := r.byID[id]
		if b == nil || b.Contact == state.Left {
			continue
		}

		// With healthy directories, a replica is offline only during a shutdown, which shows in the ISR.
		dirsAreHealthy := b.Dirs != nil && !b.HasFailedDir()
		if dirsAreHealthy && !r.leftISRSinceStart(id, tp) {
			continue
		}

		// If a directory has failed, one witness is enough. Otherwise they must all agree.
		sayOffline, sayOnline := r.countWitnesses(tp, id)
		if sayOffline > 0 && (b.HasFailedDir() || sayOnline == 0) {
			b.Offline = appendByTopic(b.Offline, tp)
		}
	}
}

// countWitnesses counts the brokers that do and don't list the given replica of tp as offline, among
// those whose metadata for tp is up to date.
func (r *round) countWitnesses(tp model.TopicPartition, replica int32) (sayOffline, sayOnline int) {
	for _, witness := range r.brokers {
		if !witness.current.agreesWithZnodes(tp) {
			continue
		}
		if slices.Contains(witness.current.offlineReplicas[tp], replica) {
			sayOffline++
		} else {
			sayOnline++
		}
	}
	return sayOffline, sayOnline
}

// leftISRSinceStart reports whether broker id is missing from tp's ISR according to a partition state
// written after the broker registered. An older state is inconclusive. Other brokers may then list
// the replica as offline just because their metadata predates the broker's restart.
func (r *round) leftISRSinceStart(id int32, tp model.TopicPartition) bool {
	p := r.view.Partition(tp)
	registrationZxid := r.byID[id].Epoch
	return p.IsOnline() && !slices.Contains(p.ISR(), id) && r.stateStat(tp).Mzxid > registrationZxid
}

// confirmLeader records whether tp's leader refuses to serve it, or has a stalled high watermark.
func (r *round) confirmLeader(leader *broker, tp model.TopicPartition, decided *state.ReportedPartition) {
	code, refused := leader.current.refusals[tp]

	// The query may have carried an epoch from the brokers' metadata. A leader that knows the newer
	// epoch in ZooKeeper is right to reject it.
	queryWasOutdated := code == model.ErrFencedLeaderEpoch &&
		decided.Epoch != state.Unknown &&
		decided.Epoch < r.view.Leadership(tp).LeaderEpoch
	if refused && !queryWasOutdated {
		leader.Refusals = append(leader.Refusals, state.Refusal{Observed: decided.Observed, Code: code})
	}

	r.confirmStall(leader, tp, decided)
}

// confirmStall records a stall if records that were uncommitted in the first pass still are, and some
// follower in the ISR may be the cause. Whether the high watermark has moved doesn't matter, because
// it also advances with a follower that is too slow.
func (r *round) confirmStall(leader *broker, tp model.TopicPartition, decided *state.ReportedPartition) {
	firstEnd := leader.first.uncommittedEnds[tp]
	highWatermark, leads := leader.current.highWatermarks[tp]
	_, hasUncommitted := leader.current.uncommittedEnds[tp]
	if !leads || !hasUncommitted || highWatermark >= firstEnd {
		return
	}

	stall := state.Stall{
		Observed:      decided.Observed,
		HighWatermark: highWatermark,
		End:           leader.logEntry(tp).End,
		Seconds:       int64(leader.current.endsKnownAt.Sub(leader.first.endsKnownAt).Seconds()),
	}
	for _, id := range decided.ISR {
		follower := r.byID[id]
		if follower != nil && follower != leader && follower.mayEndBefore(tp, firstEnd) {
			stall.Followers = append(stall.Followers, id)
		}
	}
	if stall.Followers != nil {
		leader.Stalls = append(leader.Stalls, stall)
	}
}

// mayEndBefore reports whether follower b may be keeping tp's high watermark from reaching offset.
func (b *broker) mayEndBefore(tp model.TopicPartition, offset int64) bool {
	if b.Contact == state.Silent || b.Contact == state.Unreachable {
		return true
	}

	log, found := b.FindLog(tp)
	if !found {
		// A broker doesn't list the logs in a failed directory.
		return b.HasFailedDir()
	}
	return log.Unserved || (log.End != state.Unknown && log.End < offset)
}

package probe

import (
	"context"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A broker that restarts with a wiped disk can still be elected leader, if it was the last replica in
// the ISR. This file looks for such "empty starts" in three steps:
//
//  1. Select the partitions that show a sign of loss and existed before their leader registered.
//  2. Find out which of their logs were empty when the leader registered.
//  3. Ignore an empty log if other logs in its directory survived the restart. Its partition may
//     simply never have had a record.

// sameEventMillis is how far apart a controller may write two partition states for one event.
const sameEventMillis = 1000

// findEmptyStarts returns the partitions whose leader may have restarted without its data.
func (r *round) findEmptyStarts(ctx context.Context, s *suspects, read Read) []state.Observed {
	// Simulated brokers start with empty logs, whatever the real ones had.
	if r.StandIns {
		return nil
	}

	// Read /brokers/ids at most once, and only if it is needed.
	brokerList := sync.OnceValue(func() model.Stat { return readBrokerList(read) })
	candidates := r.emptyStartCandidates(s, brokerList)
	if len(candidates) == 0 {
		return nil
	}

	brokerListZxid := brokerList().Pzxid
	return inParallel(r.brokers, func(b *broker) []state.Observed {
		empty, survived := r.classifyLogs(ctx, b, candidates[b.id])
		return r.withoutIntactDirs(b, empty, survived, brokerListZxid)
	})
}

// emptyStartCandidates returns the partitions worth checking, by leader. A partition qualifies if an
// out-of-sync replica may still have its data, or a committed offset lies beyond the end of its log.
// It must also be older than its leader's registration.
func (r *round) emptyStartCandidates(s *suspects, brokerList func() model.Stat) map[int32][]model.TopicPartition {
	oneBrokerLeftLast := sync.OnceValue(func() bool { return r.oneBrokerLeftLast(s, brokerList) })
	showsLoss := map[model.TopicPartition]bool{}
	for _, tp := range s.underReplicated {
		if !r.isRollingRestart(tp, oneBrokerLeftLast) {
			showsLoss[tp] = true
		}
	}
	for _, b := range r.brokers {
		// By now, only the commits beyond the end of their log are left.
		addPartitions(showsLoss, b.current.commits)
	}

	// A broker's epoch is the zxid of its registration.
	byLeader := map[int32][]model.TopicPartition{}
	for _, tp := range sortedPartitions(showsLoss) {
		leader := r.byID[r.view.Partition(tp).Leader()]
		stateZnode := r.snap.Znodes.Find(znode.TopicPartitionStatePath(tp))
		if leader != nil && stateZnode != nil && stateZnode.Czxid < leader.Epoch {
			byLeader[leader.id] = append(byLeader[leader.id], tp)
		}
	}
	return byLeader
}

// classifyLogs splits partitions that b leads into those whose logs were empty when b registered and
// those with records that survived the restart. Partitions that can't be classified are omitted.
func (r *round) classifyLogs(
	ctx context.Context, b *broker, partitions []model.TopicPartition,
) (empty, survived []model.TopicPartition) {
	// The start of a log usually settles the question, and is cheap to look up.
	var undecided []model.TopicPartition
	starts := b.findOffsets(ctx, offsetQueriesAt(partitions, earliestOffset))
	for _, tp := range partitions {
		log, exists := b.FindLog(tp)
		start, startKnown := starts[tp]
		switch {
		case !exists && b.Dirs != nil && !b.HasFailedDir():
			empty = append(empty, tp)
		case !startKnown:
			// There is no evidence either way.
		case start.Offset > 0:
			survived = append(survived, tp)
		case log.End == 0 || start.LeaderEpoch >= r.view.Leadership(tp).LeaderEpoch:
			empty = append(empty, tp)
		case model.IsOn(r.cluster.Setting("remote.storage.enable", tp.Topic, b.id).Value):
			// A search by time would read the remote store on a request thread (KAFKA-15859).
			b.addGap(state.AboutHistory, "topics with tiered storage are not searched by time")
		default:
			undecided = append(undecided, tp)
		}
	}

	undecided = undecided[:r.limitCount(b, state.AboutHistory, len(undecided), "partitions")]
	emptyByTime, survivedByTime := r.classifyByTime(ctx, b, undecided, starts)
	empty = append(empty, emptyByTime...)
	survived = append(survived, survivedByTime...)

	slices.SortFunc(empty, model.TopicPartition.Compare)
	return empty, survived
}

// classifyByTime is like classifyLogs, but goes by whether each log's first record was written after
// b registered. starts holds the logs' earliest offsets.
//
// A timestamp search makes the broker read a whole batch from disk. So the results are stored in
// b.StartedEmpty, and later rounds reuse them until the broker restarts.
func (r *round) classifyByTime(
	ctx context.Context, b *broker, partitions []model.TopicPartition, starts foundOffsets,
) (empty, survived []model.TopicPartition) {
	keyOf := func(tp model.TopicPartition) state.LogStart {
		return state.LogStart{
			TopicPartition: tp,
			TopicCzxid:     r.cluster.TopicCzxid(tp.Topic),
			LeaderEpoch:    starts[tp].LeaderEpoch,
		}
	}
	var cached map[state.LogStart]bool
	if previous := r.snap.Brokers.Brokers[b.id]; previous != nil && previous.Epoch == b.Epoch {
		cached = previous.StartedEmpty
	}

	b.StartedEmpty = map[state.LogStart]bool{}
	var toSearch []model.TopicPartition
	for _, tp := range partitions {
		if wasEmpty, known := cached[keyOf(tp)]; known {
			b.StartedEmpty[keyOf(tp)] = wasEmpty
		} else {
			toSearch = append(toSearch, tp)
		}
	}

	// A search from time 0 finds the first record, with its timestamp.
	registeredAt := r.lastWritten(znode.BrokerIDPath(b.id))
	for tp, first := range b.findOffsets(ctx, offsetQueriesAt(toSearch, 0)) {
		b.StartedEmpty[keyOf(tp)] = first.Offset == 0 && first.Timestamp > registeredAt
	}

	for _, tp := range partitions {
		wasEmpty, known := b.StartedEmpty[keyOf(tp)]
		switch {
		case !known:
			// The search failed or found nothing, which is no evidence either way.
		case wasEmpty:
			empty = append(empty, tp)
		default:
			survived = append(survived, tp)
		}
	}
	return empty, survived
}

// withoutIntactDirs returns the empty logs whose directory isn't known to have survived b's restart.
// A log with old records proves its directory intact, but only from the time at which b began to
// lead it. Before that, b may have replicated those records from another leader.
func (r *round) withoutIntactDirs(
	b *broker, empty, survived []model.TopicPartition, brokerListZxid int64,
) (suspicious []state.Observed) {
	// For each directory, find the earliest partition state in which b leads a surviving log.
	intactSince := map[int16]model.Stat{}
	for _, tp := range survived {
		dir := b.logEntry(tp).Dir
		written := r.stateStat(tp)
		if since, found := intactSince[dir]; !found || written.Mzxid < since.Mzxid {
			intactSince[dir] = written
		}
	}

	for _, tp := range empty {
		log, _ := b.FindLog(tp)
		since, intact := intactSince[log.Dir]
		if !intact || forEarlierEvent(r.stateStat(tp), since, brokerListZxid) {
			suspicious = append(suspicious, observed(tp, r.view.Partition(tp)))
		}
	}
	return suspicious
}

// stateStat returns the Stat of tp's state znode.
func (r *round) stateStat(tp model.TopicPartition) model.Stat {
	return r.snap.Znodes.Znode(znode.TopicPartitionStatePath(tp)).Stat
}

// forEarlierEvent reports whether partition state a was written for an earlier controller event than
// state b. That is the case if a is much older, or if the broker list changed between the two writes.
// brokerListZxid is the zxid of the broker list's last change.
func forEarlierEvent(a, b model.Stat, brokerListZxid int64) bool {
	muchOlder := a.Mtime+sameEventMillis < b.Mtime
	brokersChangedBetween := a.Mzxid < brokerListZxid && brokerListZxid < b.Mzxid
	return muchOlder || brokersChangedBetween
}

// readBrokerList returns the Stat of /brokers/ids, whose Pzxid identifies the last time that a
// broker joined or left. It returns a zero Stat if the read fails.
func readBrokerList(read Read) model.Stat {
	znodes, err := model.ReadZnodes(read, "see which broker came or went last", znode.BrokerIDsPath)
	if err != nil {
		return model.Stat{}
	}
	return znodes[0].Stat
}

package probe

import (
	"context"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// sameEventMillis is how many ms apart a controller may write two states for one event.
const sameEventMillis = 1000

// findEmptyStarts returns the partitions whose leader may have restarted without its data. It
// checks a partition only if an out-of-sync replica may still have the data or a committed offset
// lies beyond the end of the log.
func (r *round) findEmptyStarts(ctx context.Context, s *suspects, read Read) []state.Observed {
	if r.StandIns {
		return nil
	}
	restarted := map[int32][]model.TopicPartition{}
	doubtful := map[model.TopicPartition]bool{}
	brokerList := sync.OnceValue(func() model.Stat { return readBrokerList(read) })
	leftLast := sync.OnceValue(func() bool { return r.oneBrokerLeftLast(s, brokerList) })
	for _, tp := range s.underReplicated {
		if !r.isRollingRestart(tp, leftLast) {
			doubtful[tp] = true
		}
	}
	for _, b := range r.brokers {
		addPartitions(doubtful, b.current.commits)
	}
	for _, tp := range sortedPartitions(doubtful) {
		leader := r.byID[r.view.Partition(tp).Leader()]
		if n := r.snap.Znodes.Find(model.TopicPartitionStatePath(tp)); leader != nil && n != nil && n.Czxid < leader.Epoch {
			restarted[leader.id] = append(restarted[leader.id], tp)
		}
	}
	if len(restarted) == 0 {
		return nil
	}
	brokersChanged := brokerList().Pzxid
	return inParallel(r.brokers, func(b *broker) (list []state.Observed) {
		empty, kept := r.splitByAge(ctx, b, restarted[b.id])
		// A partition may never have had a record. So a directory is beyond suspicion from the time at which the
		// broker led with older records in it. Later, it may have copied them from another leader.
		intactSince := map[int16]model.Stat{}
		for _, tp := range kept {
			dir, at := b.logEntry(tp).Dir, r.stateStat(tp)
			if since, intact := intactSince[dir]; !intact || at.Mzxid < since.Mzxid {
				intactSince[dir] = at
			}
		}
		for _, tp := range empty {
			log, _ := b.FindLog(tp)
			if since, intact := intactSince[log.Dir]; !intact || forEarlierEvent(r.stateStat(tp), since, brokersChanged) {
				list = append(list, observed(tp, r.view.Partition(tp)))
			}
		}
		return list
	})
}

func (r *round) stateStat(tp model.TopicPartition) model.Stat {
	return r.snap.Znodes.Znode(model.TopicPartitionStatePath(tp)).Stat
}

// forEarlierEvent reports whether two partition states were written for different controller
// events, with the first state's event coming earlier. That is the case if the first state is much
// older, or if the broker list changed between the two writes. brokersChanged is the zxid of the
// broker list's last change.
func forEarlierEvent(a, b model.Stat, brokersChanged int64) bool {
	return a.Mtime+sameEventMillis < b.Mtime || a.Mzxid < brokersChanged && brokersChanged < b.Mzxid
}

// readBrokerList returns the Stat of /brokers/ids, whose Pzxid identifies the last time that a
// broker joined or left. It returns a zero Stat if the read fails.
func readBrokerList(read Read) model.Stat {
	list, err := model.ReadZnodes(read, "see which broker came or went last", model.BrokerIDsPath)
	if err != nil {
		return model.Stat{}
	}
	return list[0].Stat
}

// isRollingRestart reports whether a rolling restart explains tp's shrunken ISR. That is the
// case if only one replica is out of sync and it left the ISR after all the others had restarted.
// The replica was fetching from the others until then, so it has no records that they lack. After
// data loss, the last ISR change would instead be a replica rejoining. The leftLast callback must
// return the result of oneBrokerLeftLast.
func (r *round) isRollingRestart(tp model.TopicPartition, leftLast func() bool) bool {
	p := r.view.Partition(tp)
	out := model.Without(p.Assignment.Origin(), p.ISR())
	if len(out) != 1 {
		return false
	}
	changed := r.lastWritten(model.TopicPartitionStatePath(tp))
	if slices.ContainsFunc(p.ISR(), func(id int32) bool { return changed <= r.lastWritten(model.BrokerIDPath(id))+sameEventMillis }) {
		return false
	}
	if b := r.byID[out[0]]; b != nil {
		log, found := b.FindLog(tp)
		isEmpty := found && log.Bytes == 0               // its answer will no longer count once it has stopped
		return isEmpty || b.Contact == state.Unreachable // it is stopping or starting
	}
	return leftLast()
}

// oneBrokerLeftLast reports whether exactly one broker is missing and it left after all the others
// had registered. The only evidence for this is the zxid of the last change to /brokers/ids.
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
	registrations := r.snap.Znodes.Find(model.BrokerIDsPath) // kstate's own controller has one too
	if registrations == nil {
		return false
	}
	changed := registrations.Pzxid // a lower bound, which still holds if a broker has registered since
	if list := brokerList(); int(list.NumChildren) == registrations.Len() {
		changed = max(changed, list.Pzxid)
	}
	for _, n := range registrations.Children() {
		if n.Czxid >= changed {
			return false
		}
	}
	return true
}

// splitByAge splits the partitions that b leads into those whose logs were empty when b registered
// and those whose logs were not. Partitions that can't be classified are omitted.
func (r *round) splitByAge(ctx context.Context, b *broker, led []model.TopicPartition) (empty, kept []model.TopicPartition) {
	var undated []model.TopicPartition
	starts := b.findOffsets(ctx, offsetQueriesAt(led, earliestOffset))
	for _, tp := range led {
		log, exists := b.FindLog(tp)
		switch start, known := starts[tp]; {
		case !exists && b.Dirs != nil && !slices.ContainsFunc(b.Dirs, func(d state.LogDir) bool { return d.Failed }):
			empty = append(empty, tp)
		case !known:
		case start.Offset > 0:
			kept = append(kept, tp)
		case log.End == 0 || start.LeaderEpoch >= r.view.Leadership(tp).LeaderEpoch:
			empty = append(empty, tp)
		case model.IsOn(r.cluster.Setting("remote.storage.enable", tp.Topic, b.id).Value):
			// A search by time would read the remote store on a request thread (KAFKA-15859).
			b.addGap(state.AboutHistory, "topics with tiered storage are not searched by time")
		default:
			undated = append(undated, tp)
		}
	}
	undated = undated[:r.limitCount(b, state.AboutHistory, len(undated), "partitions")]
	startOf := func(tp model.TopicPartition) state.LogStart {
		return state.LogStart{TopicPartition: tp, TopicCzxid: r.cluster.TopicCzxid(tp.Topic), LeaderEpoch: starts[tp].LeaderEpoch}
	}
	r.dateLogs(ctx, b, undated, startOf)
	for _, tp := range undated {
		if b.StartedEmpty[startOf(tp)] {
			empty = append(empty, tp)
		} else {
			kept = append(kept, tp)
		}
	}
	slices.SortFunc(empty, model.TopicPartition.Compare)
	return empty, kept
}

// dateLogs uses record timestamps to determine which logs were empty when b registered, and stores
// the results in b.StartedEmpty. A timestamp search makes the broker read a whole batch from disk,
// so results from the previous round are reused until the broker restarts.
func (r *round) dateLogs(ctx context.Context, b *broker, logs []model.TopicPartition, startOf func(model.TopicPartition) state.LogStart) {
	var earlier map[state.LogStart]bool
	if before := r.snap.Brokers.Brokers[b.id]; before != nil && before.Epoch == b.Epoch {
		earlier = before.StartedEmpty
	}
	b.StartedEmpty = map[state.LogStart]bool{}
	var unknown []model.TopicPartition
	for _, tp := range logs {
		if empty, known := earlier[startOf(tp)]; known {
			b.StartedEmpty[startOf(tp)] = empty
		} else {
			unknown = append(unknown, tp)
		}
	}
	for tp, first := range b.findOffsets(ctx, offsetQueriesAt(unknown, 0)) {
		b.StartedEmpty[startOf(tp)] = first.Offset == 0 && first.Timestamp > r.lastWritten(model.BrokerIDPath(b.id))
	}
}

package probe

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// ErrNoSecondRead is wrapped by the error that ZooKeeper has failed meanwhile.
var ErrNoSecondRead = errors.New("ZooKeeper can't be read again, to compare it with the brokers")

// confirm rereads the relevant znodes and records the problems that were still present when the
// brokers were rechecked. It skips any problem whose znodes have changed in the meantime.
func (r *round) confirm(ctx context.Context, s *suspects, read Read, answers *state.BrokerAnswers) error {
	now, err := r.rereadZnodes(s, read)
	if err != nil {
		return err
	}
	for _, b := range r.brokers {
		if registered := now.View().Broker(b.id); registered == nil || registered.Epoch != b.Epoch || r.hasBegunShutdown(b, now) {
			b.Contact, b.Err = state.Left, "it stopped or restarted meanwhile"
		}
	}
	r.confirmController(now)
	unchanged := map[model.TopicPartition]bool{}
	for _, tp := range sortedPartitions(s.partitions) {
		p := r.view.Partition(tp)
		if !sameZnodes(p, now.View().Partition(tp)) || now.View().IsQueued(tp.Topic) || now.TopicCzxid(tp.Topic) != r.cluster.TopicCzxid(tp.Topic) {
			continue
		}
		unchanged[tp] = true
		decided := r.decidedState(tp, p)
		r.confirmStale(tp, &decided)
		if r.isDisputed(tp, p) {
			answers.Disputes = append(answers.Disputes, decided)
		} else {
			decided.ISR = p.ISR() // the metadata may still have the one before
		}
		r.confirmOffline(tp)
		if leader := r.byID[decided.Leader]; leader != nil && leader.Contact == state.Answered {
			r.confirmLeader(leader, tp, &decided)
		}
	}
	for _, b := range r.brokers {
		for _, tp := range b.current.strays {
			if now.IsStray(b.id, tp) {
				b.Strays = appendByTopic(b.Strays, tp)
			}
		}
	}
	symptoms := &answers.Symptoms
	for _, z := range s.zombies {
		if !now.IsRegistered(z.Broker) {
			symptoms.Zombies = append(symptoms.Zombies, z)
		}
	}
	symptoms.MissingTopics = r.findMissingTopics(ctx, now)
	symptoms.StalledFollowers = r.findStalledFollowers(ctx, unchanged)
	symptoms.Overruns = r.findOverruns(unchanged)
	symptoms.Hanging = r.findHangingTransactions(unchanged)
	return nil
}

// rereadZnodes rereads the broker registrations and the znodes of the suspect partitions and stray logs.
func (r *round) rereadZnodes(s *suspects, read Read) (*state.Cluster, error) {
	paths := map[string]bool{}
	addTopic := func(name string) {
		if model.CheckPath(model.TopicPath(name)) == nil {
			paths[model.TopicPath(name)], paths[model.DeleteTopicPath(name)] = true, true
		}
	}
	for _, b := range r.brokers {
		paths[model.BrokerIDPath(b.id)] = true
		if b.current.otherController != nil {
			paths[model.ControllerPath] = true
		}
		if tp, found := r.shutdownIndicator(b); found {
			addTopic(tp.Topic)
			paths[model.TopicPartitionStatePath(tp)] = true
		}
		for _, tp := range b.current.strays {
			addTopic(tp.Topic)
		}
	}
	for _, z := range s.zombies {
		paths[model.BrokerIDPath(z.Broker)] = true
	}
	for tp := range s.partitions {
		addTopic(tp.Topic)
		paths[model.TopicPartitionStatePath(tp)] = true
	}
	znodes, err := model.ReadZnodes(read, "look again", slices.Sorted(maps.Keys(paths))...)
	now := state.NewCluster(r.cluster.Config())
	for _, z := range znodes {
		if _, refusedBefore := r.cluster.ZnodeError(z.Path); z.Err != "" && !refusedBefore {
			return nil, fmt.Errorf("%w: %w", ErrNoSecondRead, err)
		}
		now.Apply(z)
	}
	return now, nil
}

func sameZnodes(before, now *model.Partition) bool {
	return now != nil && now.Assignment != nil && now.Leadership != nil && slices.Equal(before.Assignment.Replicas, now.Assignment.Replicas) &&
		before.Leadership.PartitionEpoch == now.Leadership.PartitionEpoch
}

// isDisputed reports whether all queried brokers disagree with ZooKeeper about tp. A difference in
// the ISR alone counts only if the controller is known to write ISR changes. In older releases the
// leader wrote them, and other brokers could take up to a minute to find out.
// Kafka: ReplicaManager.maybePropagateIsrChanges.
func (r *round) isDisputed(tp model.TopicPartition, p *model.Partition) bool {
	reported, disputed := r.disputes[tp]
	written := partitionInZnodes(tp, p)
	return disputed && (!agreeExceptForISR(&reported, &written) || r.controllerWritesISR())
}

func (r *round) controllerWritesISR() bool {
	controller := r.byID[r.cluster.Controller().ID]
	return controller != nil && new(config.Broker).WithTold(controller.Settings).Protocol().AlterPartition()
}

func (r *round) confirmStale(tp model.TopicPartition, decided *state.ReportedPartition) {
	// An ISR written by a leader reaches the brokers late, possibly in the middle of the recheck.
	agrees := agree
	wasKnown := slices.ContainsFunc(r.brokers, func(b *broker) bool { return b.first.agreesWithZnodes(tp) })
	if !wasKnown && !r.controllerWritesISR() {
		agrees = agreeExceptForISR
	}
	for _, b := range r.brokers {
		if reported, differs := b.current.mismatches[tp]; differs && b.Contact == state.Answered && !agrees(&reported, decided) {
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
		if b == nil || b.Contact == state.Left || b.Dirs != nil && !b.HasFailedDir() && !r.leftISRSinceStart(id, tp) {
			continue
		}
		named, denied := false, false
		for _, witness := range r.brokers {
			if witness.current.agreesWithZnodes(tp) {
				offline := slices.Contains(witness.current.offlineReplicas[tp], id)
				named, denied = named || offline, denied || !offline
			}
		}
		if named && (b.HasFailedDir() || !denied) {
			b.Offline = appendByTopic(b.Offline, tp)
		}
	}
}

// leftISRSinceStart reports whether broker id is missing from tp's ISR according to a partition state
// written after the broker registered. An older state is inconclusive. Other brokers may then list
// the replica as offline just because their metadata predates the broker's restart.
func (r *round) leftISRSinceStart(id int32, tp model.TopicPartition) bool {
	written := r.snap.Znodes.Znode(model.TopicPartitionStatePath(tp)).Stat.Mzxid
	p := r.view.Partition(tp)
	return p.IsOnline() && !slices.Contains(p.ISR(), id) && written > r.byID[id].Epoch
}

// shutdownIndicator picks a partition that can reveal whether the unresponsive broker b has begun a
// controlled shutdown. A shutdown would remove b from that partition's ISR. It returns false if b
// responded or no partition is suitable.
func (r *round) shutdownIndicator(b *broker) (tp model.TopicPartition, found bool) {
	if b.Contact == state.Answered {
		return tp, false
	}
	for t := range r.view.Topics() {
		for n, p := range t.Partitions() {
			if len(p.ISR()) > 1 && slices.Contains(p.ISR(), b.id) && !p.Reassigning && !r.view.IsQueued(t.Name) {
				return model.TP(t.Name, n), true
			}
		}
	}
	return tp, false
}

// hasBegunShutdown reports whether the controller has removed b from the ISR of the partition chosen
// by shutdownIndicator. It requires a higher leader epoch, because the epoch stays the same when a
// leader drops a follower.
func (r *round) hasBegunShutdown(b *broker, now *state.Cluster) bool {
	tp, found := r.shutdownIndicator(b)
	l := now.View().Leadership(tp)
	return found && l != nil && !slices.Contains(l.ISR, b.id) && l.LeaderEpoch > r.view.Leadership(tp).LeaderEpoch
}

func (r *round) confirmLeader(leader *broker, tp model.TopicPartition, decided *state.ReportedPartition) {
	code, refused := leader.current.refusals[tp]
	// The question had the epoch from the brokers' metadata. A leader that knows the znode's newer one rightly rejects it.
	wasOutdated := code == model.ErrFencedLeaderEpoch && decided.Epoch != state.Unknown && decided.Epoch < r.view.Leadership(tp).LeaderEpoch
	if refused && !wasOutdated {
		leader.Refusals = append(leader.Refusals, state.Refusal{Observed: decided.Observed, Code: code})
	}
	// With a slow follower the high watermark still advances, but not past the records that were
	// uncommitted at the first observation.
	waiting := leader.first.uncommittedEnds[tp]
	watermark, leads := leader.current.highWatermarks[tp]
	if _, isBehind := leader.current.uncommittedEnds[tp]; !leads || !isBehind || watermark >= waiting {
		return
	}
	stall := state.Stall{Observed: decided.Observed, HighWatermark: watermark, End: leader.logEntry(tp).End}
	stall.Seconds = int64(leader.current.endsKnownAt.Sub(leader.first.endsKnownAt).Seconds())
	for _, id := range decided.ISR {
		if f := r.byID[id]; f != nil && f != leader && f.endsBefore(tp, waiting) {
			stall.Followers = append(stall.Followers, id)
		}
	}
	if stall.Followers != nil {
		leader.Stalls = append(leader.Stalls, stall)
	}
}

// endsBefore reports whether follower b may be keeping tp's high watermark from reaching the given offset.
func (b *broker) endsBefore(tp model.TopicPartition, offset int64) bool {
	log, found := b.FindLog(tp)
	switch {
	case b.Contact == state.Silent, b.Contact == state.Unreachable:
		return true
	case !found:
		return b.HasFailedDir() // a broker does not list the logs in such a directory
	}
	return log.Unserved || (log.End != state.Unknown && log.End < offset)
}

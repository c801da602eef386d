package state

import (
	"slices"

	"kstate/model"
)

// A topic is half deleted if somebody has removed its marker after the brokers were told to delete its logs. The
// controller keeps it queued, and finishes the deletion when the last broker responds. A new controller knows nothing
// of that. It elects an emptied replica, and the remaining copies are truncated to match.

// HalfDeleted has the topics that are half deleted (Yes), or whose znodes look like it (Undecided).
func (s *Cluster) HalfDeleted() map[string]Verdict {
	found := map[string]Verdict{}
	for t := range s.View().Topics() {
		if verdict := s.isHalfDeleted(t); verdict != No {
			found[t.Name] = verdict
		}
	}
	return found
}

func (s *Cluster) isHalfDeleted(t *model.Topic) Verdict {
	verdict := No
	for n, p := range t.Partitions() {
		if p.Leader() != model.NoLeader {
			return No
		}
		if emptied := s.IsEmptied(model.TP(t.Name, n)); emptied != No && verdict != Undecided {
			verdict = emptied
		}
	}
	return verdict
}

// IsEmptied reports whether a deletion without a marker has removed a partition's logs from the live brokers.
func (s *Cluster) IsEmptied(tp model.TopicPartition) Verdict {
	v := s.View()
	p := v.Partition(tp)
	if v.IsQueued(tp.Topic) || !s.looksDeleted(tp) {
		return No
	}
	last := p.ISR()[0]
	mayHaveLog := func(id int32) bool { // of the live brokers
		listsAllLogs := s.Answer(id) != nil && s.answers.Knows(id, AboutLogs) && !s.Answer(id).HasFailedDir()
		return v.IsLiveOrShuttingDown(id) && (s.showsKeptLog(id, tp) || !listsAllLogs)
	}
	replicas := p.Assignment.Replicas
	logsAreGone := slices.ContainsFunc(replicas, v.IsLive) && !slices.ContainsFunc(replicas, mayHaveLog)
	isLastUp := v.IsReplicaOnline(last, tp, false)
	switch {
	case s.showsKeptLog(last, tp):
		return No
	case !isLastUp && !(logsAreGone && s.IsDisputed(tp)): // the znodes are those of an ordinary outage
		return No
	case !isLastUp && len(model.Without(replicas, v.Live())) > 1: // it may have deleted its log before it went down
		return Undecided
	case logsAreGone:
		return Yes
	case len(replicas) == 1: // there is no other copy that an election could truncate
		return No
	case s.timing.Watched && s.isMidFailover(p): // a command on a live cluster has looked twice by then
		return No
	}
	return Undecided
}

// looksDeleted reports whether a partition has the state in which a deletion leaves it. So does an outage.
func (s *Cluster) looksDeleted(tp model.TopicPartition) bool {
	v := s.View()
	p := v.Partition(tp)
	if v.KRaft || p == nil || p.Assignment == nil || !hasBegunDeletion(v.Topic(tp.Topic)) {
		return false
	}
	return p.Leader() == model.NoLeader && len(p.ISR()) == 1
}

// isMidFailover reports whether a new controller has written a state, and may be about to elect its leader. It takes
// dead leaders away first. Kafka: KafkaController.onControllerFailover.
func (s *Cluster) isMidFailover(p *model.Partition) bool {
	return s.backlog.failingOver && p.Leadership.ControllerEpoch == s.cluster.Epoch
}

// showsKeptLog reports whether a broker has a log that no deletion has touched. After a failover during a deletion, it
// creates an empty one in place of the deleted one, but its metadata still lacks the partition.
// Kafka: ReplicaStateMachine.startup, ReplicaManager.makeFollowers.
func (s *Cluster) showsKeptLog(id int32, tp model.TopicPartition) bool {
	log, found := s.answers.Log(id, tp)
	if !found || s.Answer(id) == nil {
		return false
	}
	knowsPartition := s.answers.Knows(id, AboutLeaders) && !s.IsDisputed(tp) && len(s.Answer(id).Stale) == 0
	return log.Bytes != 0 || knowsPartition
}

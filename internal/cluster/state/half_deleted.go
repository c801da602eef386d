package state

import (
	"slices"

	"kstate/model"
)

// A topic is half deleted if somebody removed its deletion marker (its znode in /admin/delete_topics)
// after the brokers were told to delete its logs. The current controller keeps the topic queued, and
// finishes the deletion when the last broker responds. But a new controller knows nothing of that.
// It elects a replica whose log was deleted, and the remaining copies are truncated to match.
//
// In ZooKeeper, each partition of such a topic has no leader and one replica left in its ISR. An
// ordinary outage looks the same while that replica is down. So kstate suspects a deletion if the
// replica is up and still not elected, and is certain if the brokers report that the logs are gone.
// While it is down, other signs may still raise the doubt; see half_deleted_offline.go.

// HalfDeleted returns the topics whose deletion was interrupted. Their deletion markers were
// removed after the brokers had been told to delete the logs. Each topic's verdict is Yes if this
// is certain, or Undecided if the znodes only suggest it.
func (s *Cluster) HalfDeleted() map[string]Verdict {
	found := map[string]Verdict{}
	for t := range s.View().Topics() {
		if verdict := s.isHalfDeleted(t); verdict != No {
			found[t.Name] = verdict
		}
	}
	return found
}

// isHalfDeleted combines the verdicts of IsEmptied for t's partitions. The result is No if any
// partition has a leader. Otherwise Undecided takes precedence over Yes, and Yes over No.
func (s *Cluster) isHalfDeleted(t *model.Topic) Verdict {
	verdict := No
	for n, p := range t.Partitions() {
		if p.Leader() != model.NoLeader {
			return No
		}
		emptied := s.IsEmptied(model.TP(t.Name, n))
		if emptied != No && verdict != Undecided {
			verdict = emptied
		}
	}
	return verdict
}

// IsEmptied reports whether an interrupted topic deletion has removed tp's logs from the live
// brokers. It returns No while the topic is still marked for deletion.
func (s *Cluster) IsEmptied(tp model.TopicPartition) Verdict {
	v := s.View()
	p := v.Partition(tp)
	if v.IsQueued(tp.Topic) || !s.looksDeleted(tp) {
		return No
	}

	replicas := p.Assignment.Replicas

	// A broker that is out of contact can't have obeyed, so only the others count as witnesses.
	witnesses := slices.DeleteFunc(slices.Clone(replicas), func(id int32) bool {
		return s.isOutOfContact(id) && s.mayKeepLog(id, tp)
	})
	mayHaveLog := func(id int32) bool { return s.mayKeepLog(id, tp) }
	logsAreGone := slices.ContainsFunc(witnesses, v.IsLive) && !slices.ContainsFunc(witnesses, mayHaveLog)

	lastInSync := p.ISR()[0]
	lastInSyncIsUp := v.IsReplicaOnline(lastInSync, tp, false)

	// If the brokers that hear from the controller have forgotten tp, one that doesn't keeps its log only for now.
	awaitsLastInSync := s.isOutOfContact(lastInSync) && logsAreGone && s.IsDisputed(tp)

	switch {
	case s.showsKeptLog(lastInSync, tp) && !awaitsLastInSync:
		return No
	case !lastInSyncIsUp && !(logsAreGone && s.IsDisputed(tp)):
		// This is an ordinary outage. To conclude otherwise, the live brokers would have to both
		// lack the logs and contradict ZooKeeper's metadata for the partition.
		return No
	case logsAreGone:
		return Yes
	case len(replicas) == 1:
		// There is no other copy that an election could truncate.
		return No
	}
	return Undecided
}

// mayKeepLog reports whether broker id is registered and has not shown that it deleted its log for tp.
func (s *Cluster) mayKeepLog(id int32, tp model.TopicPartition) bool {
	return s.View().IsLiveOrShuttingDown(id) && (s.showsKeptLog(id, tp) || !s.hasListedAllLogs(id))
}

// hasListedAllLogs reports whether broker id has no logs but those in its responses. It doesn't
// list the ones in a failed log directory.
func (s *Cluster) hasListedAllLogs(id int32) bool {
	answer := s.Answer(id)
	return answer != nil && s.answers.Knows(id, AboutLogs) && !answer.HasFailedDir()
}

// looksDeleted reports whether tp is in the state that a topic deletion leaves behind, with no
// leader and a single replica in the ISR. An outage can leave the same state.
func (s *Cluster) looksDeleted(tp model.TopicPartition) bool {
	v := s.View()
	p := v.Partition(tp)
	if v.KRaft || p == nil || p.Assignment == nil || !hasBegunDeletion(v.Topic(tp.Topic)) {
		return false
	}
	return p.Leader() == model.NoLeader && len(p.ISR()) == 1
}

// showsKeptLog reports whether the responses from broker id show that it never deleted its log for
// tp. An empty log may have been recreated, so it counts only if the broker's metadata also
// includes the partition. A controller failover during a deletion recreates the log but doesn't
// restore the metadata. Kafka: ReplicaStateMachine.startup, ReplicaManager.makeFollowers.
func (s *Cluster) showsKeptLog(id int32, tp model.TopicPartition) bool {
	log, found := s.answers.Log(id, tp)
	if !found || s.Answer(id) == nil {
		return false
	}

	knowsPartition := s.answers.Knows(id, AboutLeaders) && !s.IsDisputed(tp) && len(s.Answer(id).Stale) == 0
	return log.Bytes != 0 || knowsPartition
}

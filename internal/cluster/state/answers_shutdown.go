package state

import (
	"slices"

	"kstate/model"
)

// ShuttingDown tells whether a registered broker has asked for a controlled shutdown. From then on the controller
// lists its replicas as offline, just as those in a failed log directory. It is Undecided if nothing tells the two
// apart, and No if there is no sign of either.
// Kafka: ControllerContext.isReplicaOnline.
func (s *Cluster) ShuttingDown(id int32) Verdict {
	if verdict, found := s.stopping[id]; found && s.Answer(id) != nil {
		return verdict
	}
	return No
}

// judgeShutdown is for a broker with offline replicas.
func (s *Cluster) judgeShutdown(id int32, b *BrokerAnswer) Verdict {
	switch {
	case b.HasFailedDir():
		return No
	case b.Dirs != nil:
		return Yes
	case b.Contact == Answered && s.inSyncWithOthers(id): // so only some of its replicas are offline
		return No
	}
	return Undecided
}

// inSyncWithOthers tells whether a broker shares any ISR with another one.
func (s *Cluster) inSyncWithOthers(id int32) bool {
	for t := range s.cluster.Topics() {
		for _, p := range t.Partitions() {
			if p.State == model.OnlinePartition && len(p.ISR()) > 1 && slices.Contains(p.ISR(), id) {
				return true
			}
		}
	}
	return false
}

// showShutdown tells that readers of earlier formats would take a shutdown in these answers for a failed disk.
func (a BrokerAnswers) showShutdown() bool {
	for _, b := range a.Brokers {
		if len(b.Offline) > 0 && b.Dirs != nil && !b.HasFailedDir() {
			return true
		}
	}
	return false
}

package state

import (
	"slices"

	"kstate/model"
)

// ShuttingDown reports whether a registered broker has requested a controlled shutdown. The
// evidence is that the controller lists the broker's replicas as offline, but a failed log
// directory has the same effect. The result is Undecided if the two causes can't be distinguished,
// and No if there is no sign of either.
// Kafka: ControllerContext.isReplicaOnline.
func (s *Cluster) ShuttingDown(id int32) Verdict {
	if verdict, found := s.shutdownVerdicts[id]; found && s.Answer(id) != nil {
		return verdict
	}
	return No
}

// shutdownVerdict decides whether a broker's offline replicas are due to a controlled shutdown rather
// than a failed log directory.
func (s *Cluster) shutdownVerdict(id int32, b *BrokerAnswer) Verdict {
	switch {
	case b.HasFailedDir():
		return No
	case b.Dirs != nil:
		// The broker listed its log directories, and none of them has failed.
		return Yes
	case b.Contact == Answered && s.inSyncWithOthers(id):
		// Only some of its replicas are offline, whereas a shutdown would affect all of them.
		return No
	}
	return Undecided
}

// inSyncWithOthers reports whether broker id shares the ISR of any online partition with another broker.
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

// anyShuttingDown reports whether the responses show a broker in controlled shutdown. Such responses
// need a newer version of the tree file format, because older readers would mistake the shutdown
// for a failed disk.
func (a BrokerAnswers) anyShuttingDown() bool {
	for _, b := range a.Brokers {
		if len(b.Offline) > 0 && b.Dirs != nil && !b.HasFailedDir() {
			return true
		}
	}
	return false
}

package state

import (
	"slices"

	"kstate/internal/util/cow"
	"kstate/model"
	"kstate/model/znode"
)

// This file detects a broker's return, that is, a restart, that the controller has missed. This
// failure leaves no request waiting in ZooKeeper, so the check compares zxids to find the order of
// events. A broker's epoch is the zxid of its registration.

// addMissedReturns adds a HandleReturn task for each broker restart that the controller appears to
// have missed. The sign is that the broker has reregistered but is still a leader, whereas a
// working controller would have moved its leadership away.
// Kafka: KafkaController.processBrokerChange.
func (l *taskLister) addMissedReturns() {
	// Before Kafka 2.2, even a working controller can overlook a quick restart, unless it is kstate
	// itself (a brokerless controller). Skip the check only if the release is known to be that old. The
	// znodes of 2.2 and 2.3 look like older ones, and an overlooked broker serves nothing in either case.
	overlooksBounces := l.Releases().Lacks(model.IBP_2_2_IV0) && l.brokerless() < 0
	if overlooksBounces || l.Coverage().CheckFacts(States) != nil {
		return
	}

	// A broker that registers while a new controller is still listing the brokers keeps its
	// partitions. So require a sign that the controller had finished starting up by then.
	electedAt := l.result.electedAt
	startupEndsAt := electedAt + (DefaultTimeouts.StuckAfter + l.result.takeoverAllowance).Milliseconds()
	for _, id := range l.ReturnedLeaders() {
		wroteBefore := l.hasStateWrittenBetween(l.controllerCzxid(), l.registered[id].Epoch) &&
			l.controllerWroteAState()
		cameMuchLater := electedAt > 0 && l.RegisteredAt(id) > startupEndsAt
		if wroteBefore || cameMuchLater {
			l.add(Task{TaskID: TaskID{Kind: HandleReturn, Broker: id}, readyAt: l.RegisteredAt(id)})
		}
	}
}

// ReturnedLeaders returns the brokers that have reregistered but are still partition leaders. A broker qualifies
// if it registered after the controller's election, and no state written since shows that the controller has
// noticed. The result is nil if zxids are unavailable.
func (s *Cluster) ReturnedLeaders() (ids []int32) {
	lastState := s.lastStateZxid()
	if lastState == 0 {
		return nil
	}

	leadersWrite := s.leadersWriteISRs()
	for _, id := range s.cluster.Live() {
		// A state written after the registration suggests that the controller has noticed it. If
		// leaders write states too, the writes for other leaders' partitions prove nothing.
		lastRelevantWrite := lastState
		if leadersWrite {
			lastRelevantWrite = s.stateZxidByLeader[id]
		}

		unnoticed := s.registered[id].Epoch > max(lastRelevantWrite, s.controllerCzxid())
		if unnoticed && len(s.LedBy(id)) > 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// leadersWriteISRs reports whether partition leaders write state znodes themselves, as they do before protocol 2.7.
// Their notifications alone wouldn't show that in time, because they follow a write by several seconds.
// Kafka: ZkIsrManager.
func (s *Cluster) leadersWriteISRs() bool {
	protocol, _ := s.config.Protocol()
	return !protocol.AlterPartition() || len(s.Children(znode.IsrChangeNotificationPath)) > 0
}

// hasStateWrittenBetween reports whether a state is known to have been written between two zxids.
func (s *Cluster) hasStateWrittenBetween(from, to int64) bool {
	for _, zxid := range s.stateZxidByLeader {
		if from < zxid && zxid < to {
			return true
		}
	}
	return false
}

// lastStateZxid returns the zxid of the last write to any state znode, or 0 if it is unknown.
func (s *Cluster) lastStateZxid() (last int64) {
	for _, entry := range cow.All(&s.topics) {
		last = max(last, entry.stateZxid)
	}
	return last
}

// controllerWroteAState reports whether any partition state carries the current controller epoch.
func (s *Cluster) controllerWroteAState() bool {
	for t := range s.cluster.Topics() {
		for _, p := range t.Partitions() {
			if p.Leadership != nil && p.Leadership.ControllerEpoch == s.cluster.Epoch {
				return true
			}
		}
	}
	return false
}

// LedBy returns the partitions that broker id leads. It includes only those that would get a new
// leader from the controller if the broker failed.
func (s *Cluster) LedBy(id int32) (list []model.TopicPartition) {
	if s.cluster.Leads(id) == 0 {
		return nil
	}

	for t := range s.cluster.Topics() {
		if s.cluster.IsQueued(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			if p.Leader() != id || !slices.Contains(p.Assignment.Replicas, id) {
				continue
			}

			// The controller can't change a state that has a newer epoch or an ACL that locks it out.
			if p.Leadership.ControllerEpoch > s.cluster.Epoch {
				continue
			}
			tp := model.TP(t.Name, n)
			if s.Writers(znode.TopicPartitionStatePath(tp)) == nil {
				list = append(list, tp)
			}
		}
	}
	return list
}

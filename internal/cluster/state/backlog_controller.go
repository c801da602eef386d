package state

import (
	"slices"

	"kstate/internal/util/cow"
	"kstate/model"
)

// This file finds two failures of the controller that leave no request waiting in ZooKeeper.

// addMissedReturns adds a HandleReturn task for each broker restart that the controller appears to
// have missed. The sign is that the broker has reregistered but is still a leader, whereas a
// working controller would have moved its leadership away.
// Kafka: KafkaController.processBrokerChange.
func (l *taskLister) addMissedReturns() {
	// The znodes of Kafka 2.2 and 2.3 look like those of older releases, whose controller can overlook a quick restart.
	// The broker then serves nothing either, so an unknown release is no reason to keep quiet.
	overlooksBounces := l.Release().Lacks(model.IBP_2_2_IV0) && l.outsider() < 0
	if overlooksBounces || l.Coverage().CheckFacts(States) != nil {
		return
	}
	for _, id := range l.ReturnedLeaders() {
		// A broker that registers while a new controller lists the brokers keeps its partitions.
		wroteBefore := l.hasStateWrittenBetween(l.controllerCzxid(), l.registered[id].Epoch) && l.hasWrittenAState()
		cameMuchLater := l.elected > 0 && l.RegisteredAt(id) > l.elected+(DefaultTimeouts.StuckAfter+l.takeover).Milliseconds()
		if wroteBefore || cameMuchLater {
			l.add(Task{TaskID: TaskID{Kind: HandleReturn, Broker: id}, ready: l.RegisteredAt(id)})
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
		lastSign := lastState
		if leadersWrite { // a write of another leader says nothing about the controller
			lastSign = s.stateZxidByLeader[id]
		}
		if s.registered[id].Epoch > max(lastSign, s.controllerCzxid()) && len(s.LedBy(id)) > 0 {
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
	return !protocol.AlterPartition() || len(s.Children(model.IsrChangeNotificationPath)) > 0
}

// hasStateWrittenBetween reports whether a state is known to have been written between two transactions.
func (s *Cluster) hasStateWrittenBetween(from, to int64) bool {
	for _, zxid := range s.stateZxidByLeader {
		if from < zxid && zxid < to {
			return true
		}
	}
	return false
}

func (s *Cluster) lastStateZxid() (last int64) {
	for _, te := range cow.All(&s.topics) {
		last = max(last, te.stateZxid)
	}
	return last
}

// hasWrittenAState reports whether any partition state carries the current controller epoch.
func (s *Cluster) hasWrittenAState() bool {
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
			if p.Leader() != id || !slices.Contains(p.Assignment.Replicas, id) || p.Leadership.ControllerEpoch > s.cluster.Epoch {
				continue
			}
			if tp := model.TP(t.Name, n); s.Writers(model.TopicPartitionStatePath(tp)) == nil {
				list = append(list, tp)
			}
		}
	}
	return list
}

// A RoleEdit is a verdict (no, maybe or yes) on whether someone other than the controller wrote /controller.
type RoleEdit uint8

// The answers.
const (
	RoleUnedited RoleEdit = iota
	RoleMaybeEdited
	RoleEdited
)

// detectRoleEdit examines the stat of /controller to detect a manual edit. Kafka only creates and
// deletes that znode and never updates it. If someone changes the ID in it, the controller resigns,
// and no broker takes over while the znode exists.
// Kafka: KafkaController.maybeResign, elect.
func (s *Cluster) detectRoleEdit() RoleEdit {
	registration, found := s.Znode(model.BrokerIDPath(s.controllerReg.Broker))
	if s.controllerReg.Outsider || !found || registration.Err != "" {
		return RoleUnedited
	}
	role := s.controller.Stat
	owner := registration.Stat.EphemeralOwner
	knowsOwners := owner != 0 && owner != fileSession && role.EphemeralOwner != fileSession
	switch {
	case knowsOwners && owner != role.EphemeralOwner && (role.Version > 0 || registration.Stat.Czxid < role.Czxid):
		return RoleEdited
	case role.Version == 0, knowsOwners && role.Version == 1: // writing the same id again is harmless
		return RoleUnedited
	}
	return RoleMaybeEdited
}

package state

import (
	"slices"

	"kstate/internal/util/cow"
	"kstate/model"
)

// This file finds two failures of the controller that leave no request waiting in ZooKeeper.

// addMissedReturns lists the returned leaders that the controller must have seen register. A working controller takes
// their leadership away first. Kafka: KafkaController.processBrokerChange.
func (l *taskLister) addMissedReturns() {
	handlesBounces := l.Release().Has(model.IBP_2_2_IV0) || l.outsider() >= 0
	if !handlesBounces || l.Coverage().CheckFacts(States) != nil {
		return
	}
	for _, id := range l.ReturnedLeaders() {
		// A broker that registers while a new controller lists the brokers keeps its partitions.
		wroteBefore := l.lastStateZxid() > l.controllerCzxid() && l.hasWrittenAState()
		cameMuchLater := l.elected > 0 && l.RegisteredAt(id) > l.elected+(DefaultTimeouts.StuckAfter+l.takeover).Milliseconds()
		if wroteBefore || cameMuchLater {
			l.add(Task{TaskID: TaskID{Kind: HandleReturn, Broker: id}, ready: l.RegisteredAt(id)})
		}
	}
}

// ReturnedLeaders lists the leaders that have registered after the controller's election, and after every state that
// was read. There is none if the source has no transaction ids.
func (s *Cluster) ReturnedLeaders() (ids []int32) {
	lastState := s.lastStateZxid()
	if lastState == 0 {
		return nil
	}
	for _, id := range s.cluster.Live() {
		if s.registered[id].Epoch > max(lastState, s.controllerCzxid()) && len(s.LedBy(id)) > 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

func (s *Cluster) lastStateZxid() (last int64) {
	for _, te := range cow.All(&s.topics) {
		last = max(last, te.stateZxid)
	}
	return last
}

// hasWrittenAState reports whether any state has the present controller's epoch.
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

// LedBy lists the partitions that a broker leads, and for which the controller would elect another leader if it failed.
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

// RoleEdit says whether somebody other than the broker that /controller names has written that znode.
type RoleEdit uint8

// The answers.
const (
	RoleUnedited RoleEdit = iota
	RoleMaybeEdited
	RoleEdited
)

// foreignWrite judges /controller by its stat, since Kafka only creates and deletes it. A controller resigns if it is
// given another id, and no broker takes over while the znode exists. Kafka: KafkaController.maybeResign, elect.
func (s *Cluster) foreignWrite() RoleEdit {
	registration, found := s.Znode(model.BrokerIDPath(s.holder.Broker))
	if s.holder.Outsider || !found || registration.Err != "" {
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

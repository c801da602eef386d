package statetree

import (
	"cmp"
	"strings"

	"kstate/model"
)

// This file turns the controller's in-memory state into the values of rows. The values are used for
// display and to detect changes. Wherever an observer can't know a value, it is unknown or left out.

// rowValues returns a row's own values. The row is Modified if one of them changes.
func (m *moment) rowValues(id ID) (v values) {
	f := id.field()
	switch id.kind() {
	case znodeRow:
		return znodeValues(m.maskedZnodes.Znode(string(id)))
	case controllerRow:
		return m.controllerValues()
	case fieldRow:
		v.add(attrContent, m.content(f))
	case groupRow:
		v.add(attrContent, m.groupSize(id))
	case memberRow:
		if f.memberValue != nil {
			v.add(attrContent, textOf(f.memberValue(m.view, id.Subject())))
		}
	case subjectRow, aliasRow:
		return m.subjectValues(id.Subject())
	}
	return v
}

func (m *moment) controllerValues() (v values) {
	hasController := m.recorded.Controller.Status == model.ControllerActive || m.recorded.Controller.ID > 0
	if m.isInferred() && !hasController {
		v.add(attrControllerID, unknown)
	} else {
		v.add(attrControllerID, brokerOrAbsent(m.recorded.Controller.ID))
	}

	if m.controllerInactive {
		return v
	}
	if m.isInferred() {
		v.addIf(m.recorded.Controller.Epoch > 0, attrEpoch, numberOf(m.recorded.Controller.Epoch))
		return v
	}
	v.add(attrEpoch, numberOf(m.view.Epoch))
	v.add(attrEpochZkVersion, numberOf(m.view.EpochZkVersion))
	return v
}

// subjectValues returns the values of a broker, topic, partition or replica. There are none if the
// controller has no record of the topic or partition.
func (m *moment) subjectValues(s model.Subject) (v values) {
	if s.Kind == model.BrokerSubject {
		broker := m.view.Broker(s.Broker)
		if broker == nil && m.source == fromLogs {
			v.add(attrRegistered, unknown)
			return v
		}
		return brokerValues(broker)
	}

	t := m.topic(s.Topic)
	if t == nil {
		return nil
	}
	if s.Kind == model.TopicSubject {
		v = topicValues(t.ID, t.PartitionCount())
		v.addIf(t.Unreadable != "", attrUnreadable, textOf(t.Unreadable))
		return v
	}

	p := t.Partition(s.Partition)
	if p == nil {
		return nil
	}
	if s.Kind == model.PartitionSubject {
		return m.partitionValues(s.Topic, p)
	}
	r, _ := p.Replica(s.Broker)
	return m.replicaValues(s.Topic, r)
}

func (m *moment) partitionValues(topic string, p *model.Partition) values {
	const usualCount = 9
	v := make(values, 0, usualCount)
	v.add(attrState, m.state(topic, p.State.String()))
	if m.knowsLeadership(p) {
		v.addLeadership(p.Leadership)
	} else {
		v.add(attrLeader, unknown)
		v.add(attrISR, unknown)
	}
	v.addAssignment(p.Assignment)

	// Logs can show that there is a reassignment, but not that there is none.
	v.addIf(m.source != fromLogs || p.Reassigning, attrReassigning, yesOrNo(p.Reassigning))
	v.addIf(p.Unreadable != "", attrUnreadable, textOf(p.Unreadable))
	return v
}

func (m *moment) replicaValues(topic string, r model.ReplicaStatus) (v values) {
	v.add(attrState, m.state(topic, r.State.String()))
	if r.OfflineDir {
		v = append(v, Named("log directory", "failed"))
	}
	if r.DeletionError != model.ErrNone {
		v = append(v, Named("deletion error", r.DeletionError.String()))
	}
	return v
}

// knowsLeadership reports whether kstate knows a partition's leader and ISR, or knows that it has none.
func (m *moment) knowsLeadership(p *model.Partition) bool {
	return p.Leadership != nil || (p.Unreadable == "" && m.source != fromLogs)
}

// state returns the state to show for a partition or replica of a topic, given the name of its
// state in the view. The name is empty if the view has no state for it.
func (m *moment) state(topic, name string) Datum {
	if m.isStateUnknown(topic, name) || (m.isInferred() && name == "") {
		return unknown
	}
	return textOf(name)
}

func topicValues(id model.Uuid, partitions int) (v values) {
	v.addIf(!id.IsZero(), attrTopicID, textOf(id.String()))
	v.add(attrPartitions, numberOf(partitions))
	return v
}

func (v *values) addLeadership(l *model.LeaderIsrAndControllerEpoch) {
	if l == nil {
		v.add(attrLeader, absent)
		return
	}
	v.add(attrLeader, brokerOrAbsent(l.Leader))
	v.add(attrISR, idsOf(l.ISR))
	v.add(attrLeaderEpoch, epochOf(l.LeaderEpoch))
	v.add(attrPartitionEpoch, epochOf(l.PartitionEpoch))
	v.add(attrControllerEpoch, epochOf(l.ControllerEpoch))
	v.add(attrRecovery, textOf(l.Recovery.String()))
}

func epochOf(epoch int32) Datum {
	const notLogged = -1 // the view comes from logs, which did not mention the epoch
	if epoch == notLogged {
		return unknown
	}
	return numberOf(epoch)
}

func (v *values) addAssignment(a *model.ReplicaAssignment) {
	a = cmp.Or(a, &model.ReplicaAssignment{})
	v.add(attrAssignment, idsOf(a.Replicas))
	v.addIf(a.IsBeingReassigned(), attrAdding, idsOf(a.Adding))
	v.addIf(a.IsBeingReassigned(), attrRemoving, idsOf(a.Removing))
}

// brokerValues returns the values of a broker's registration. b is nil if the broker isn't registered.
func brokerValues(b *model.Broker) (v values) {
	v.add(attrRegistered, yesOrNo(b != nil))
	if b == nil {
		return v
	}
	v.addIf(b.Epoch != 0, attrBrokerEpoch, numberOf(b.Epoch))

	// Logs can mention a broker without its registration. Its rack is then unknown, too.
	if len(b.Endpoints) == 0 {
		return v
	}
	var endpoints []string
	for _, e := range b.Endpoints {
		endpoints = append(endpoints, e.String())
	}
	v.add(attrEndpoints, textOf(strings.Join(endpoints, " ")))
	v.add(attrRack, textOf(b.Rack))
	return v
}

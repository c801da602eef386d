package statetree

import (
	"cmp"
	"strings"

	"kstate/model"
)

// values returns those of the row itself. It is Modified if one of them changes.
func (m *moment) values(id ID) (v values) {
	switch f := id.field(); id.kind() {
	case znodeRow:
		return znodeValues(m.znodes.Znode(string(id)))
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
	if m.inferred && m.Controller.Status != model.ControllerActive && m.Controller.ID <= 0 {
		v.add(attrControllerID, unknown)
	} else {
		v.add(attrControllerID, brokerOrAbsent(m.Controller.ID))
	}
	if m.noState {
		return v
	}
	if m.inferred {
		v.addIf(m.Controller.Epoch > 0, attrEpoch, numberOf(m.Controller.Epoch))
		return v
	}
	v.add(attrEpoch, numberOf(m.view.Epoch))
	v.add(attrEpochZkVersion, numberOf(m.view.EpochZkVersion))
	return v
}

// subjectValues is empty if the controller remembers nothing of the subject.
func (m *moment) subjectValues(s model.Subject) (v values) {
	const partitionValues = 9 // usually
	p := m.partition(s)
	switch t := m.topic(s.Topic); {
	case s.Kind == model.BrokerSubject && m.isFromLogs() && m.view.Broker(s.Broker) == nil:
		v.add(attrRegistered, unknown)
	case s.Kind == model.BrokerSubject:
		return brokerValues(m.view.Broker(s.Broker))
	case s.Kind == model.TopicSubject && t != nil:
		v = topicValues(t.ID, t.PartitionCount())
		v.addIf(t.Unreadable != "", attrUnreadable, textOf(t.Unreadable))
	case p == nil:
	case s.Kind == model.PartitionSubject:
		v = make(values, 0, partitionValues)
		v.add(attrState, m.state(s.Topic, p.State.String()))
		if m.knowsLeadership(p) {
			v.addLeadership(p.Leadership)
		} else {
			v.add(attrLeader, unknown)
			v.add(attrISR, unknown)
		}
		v.addAssignment(p.Assignment)
		v.addIf(!m.isFromLogs() || p.Reassigning, attrReassigning, yesOrNo(p.Reassigning))
		v.addIf(p.Unreadable != "", attrUnreadable, textOf(p.Unreadable))
	default:
		r, _ := p.Replica(s.Broker)
		v.add(attrState, m.state(s.Topic, r.State.String()))
		if r.OfflineDir {
			v = append(v, Named("log directory", "failed"))
		}
		if r.DeletionError != model.ErrNone {
			v = append(v, Named("deletion error", r.DeletionError.String()))
		}
	}
	return v
}

// knowsLeadership is false if a partition may have a leader of which kstate has not heard.
func (m *moment) knowsLeadership(p *model.Partition) bool {
	return p.Leadership != nil || (p.Unreadable == "" && !m.isFromLogs())
}

// state takes the name of the state that the view has for a partition or replica of a topic.
func (m *moment) state(topic, name string) Datum {
	if m.hidesState(topic, name) || (m.inferred && name == "") {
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

// epochOf takes -1 for an epoch that a log does not name.
func epochOf(epoch int32) Datum {
	if epoch == -1 {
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

func brokerValues(b *model.Broker) (v values) {
	v.add(attrRegistered, yesOrNo(b != nil))
	if b == nil {
		return v
	}
	var endpoints []string
	for _, e := range b.Endpoints {
		endpoints = append(endpoints, e.String())
	}
	v.addIf(b.Epoch != 0, attrBrokerEpoch, numberOf(b.Epoch))
	v.addIf(endpoints != nil, attrEndpoints, textOf(strings.Join(endpoints, " ")))
	v.addIf(endpoints != nil, attrRack, textOf(b.Rack)) // logs name a broker without its registration
	return v
}

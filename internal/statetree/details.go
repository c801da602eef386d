package statetree

import (
	"fmt"
	"slices"

	"kstate/model"
)

// Details holds everything known about a row in the controller's in-memory state.
type Details struct {
	Notes  []string
	Values []Value
	Errors []string // about znodes that cannot be decoded
}

// Details returns the controller's in-memory values for a row, along with the corresponding values in
// ZooKeeper if they are available. It must not be called for a znode row. The row doesn't have to exist.
func (t *Tree) Details(id ID) (d Details) {
	s := id.Subject()
	switch id.kind() {
	case controllerRow:
		s.Kind = model.ControllerSubject
	case fieldRow, groupRow, entryRow:
		return Details{Notes: t.now.notes(id)}
	}
	all := t.now.detailValues(s)
	if t.before != nil && t.before.has(IDOf(s)) {
		all = withFormer(all, t.before.detailValues(s))
	}
	if topic := t.now.view.Topic(s.Topic); topic != nil && !topic.Known && s.Kind != model.ReplicaSubject {
		d.Notes = append(d.Notes, "The topic is gone, but its states remain in the controller's memory, as they do in Kafka.")
	}
	if t.now.hidesStates(s.Topic) {
		d.Notes = append(d.Notes, "ZooKeeper doesn't store deletion states, and kstate didn't see this deletion's steps.")
	}
	if t.now.view.DoubtedDeletions.Has(s.Topic) {
		d.Notes = append(d.Notes, "ZooKeeper does not show which brokers have deleted their replicas.")
	}
	if t.now.isFromLogs() {
		d.Notes = append(d.Notes, "Showing only what the records have mentioned so far.")
	}
	d.Values = all
	switch {
	case t.now.znodes == nil:
	case t.now.noState, t.now.fromZnodes: // there is no memory to compare, but a znode may still be malformed
		var stored Details
		t.now.compareWithZooKeeper(s, &stored)
		d.Errors = stored.Errors
	default:
		t.now.compareWithZooKeeper(s, &d)
	}
	return d
}

// notes describe a row that has no subject.
func (m *moment) notes(id ID) (notes []string) {
	f := id.field()
	if id.kind() == entryRow && m.has(id) {
		entry := m.entry(id)
		return []string{entry.name + "  " + entry.value}
	}
	if id == f.id {
		notes = append(notes, f.about)
	}
	if why := m.whyUnknown(f); why != "" {
		return append(notes, "Unknown: "+why+".")
	}
	if id == eventQueue && m.Event != nil {
		notes = append(notes, "Running: "+m.Event.Event.String())
	}
	if l, ok := m.members(f).(listing); ok && l.omitted > 0 {
		notes = append(notes, fmt.Sprintf("Showing the first %d of %s.", l.listed, l.total))
	}
	return notes
}

// detailValues returns the values of a subject, and what other rows say about it.
func (m *moment) detailValues(s model.Subject) (v values) {
	if s.Kind == model.ControllerSubject {
		return append(m.controllerValues(), m.controllerCounts()...)
	}
	if m.noState {
		return nil
	}
	v = m.subjectValues(s)
	switch p := m.partition(s); {
	case len(v) == 0:
	case s.Kind == model.BrokerSubject:
		v.add(attrState, m.brokerState(s.Broker))
		v.add(attrLeads, numberOf(m.view.Leads(s.Broker)))
		v.add(attrReplicas, numberOf(m.view.Hosts(s.Broker)))
		return v
	case s.Kind == model.TopicSubject:
		v = append(v, m.topicCounts(m.view.Topic(s.Topic))...)
	case s.Kind == model.PartitionSubject:
		for _, r := range p.Replicas {
			v.addOf(attrReplicaOn, itoa(r.Broker), m.state(s.Topic, r.State.String()))
			if r.OfflineDir {
				v = append(v, Named("  log directory on "+itoa(r.Broker), "failed"))
			}
		}
	default:
		if m.knowsLeadership(p) {
			v = append(v, roleValues(p.Leadership, s.Broker)...)
		}
		v.addAssignment(p.Assignment)
		v.addOf(attrNamed, "broker", m.brokerState(s.Broker))
	}
	return append(v, m.deletionValues(s.Topic)...)
}

func (m *moment) controllerCounts() (v values) {
	v.addIf(!m.noState, attrPartitions, numberOf(m.view.PartitionCount()))
	if !m.noState && !m.inferred {
		v = append(v, Named("offlinePartitionCount", itoa(m.view.OfflinePartitionCount)))
		v = append(v, Named("preferredReplicaImbalanceCount", itoa(m.view.PreferredReplicaImbalanceCount)))
	}
	if m.term != nil {
		v = append(v, Named("unclean elections", itoa(m.term.UncleanElections)))
	}
	return v
}

func (m *moment) topicCounts(t *model.Topic) (v values) {
	count := func(state fmt.Stringer, n int) {
		if !m.hidesState(t.Name, state.String()) {
			v.addCount(state, n)
		}
	}
	for _, state := range model.PartitionStates {
		count(state, t.PartitionCounts[state])
	}
	if m.isFromLogs() {
		v.add(attrReplicas, unknown)
	} else {
		v.add(attrReplicas, numberOf(replicaCount(t)))
	}
	for _, state := range model.ReplicaStates {
		count(state, t.ReplicaCounts[state])
	}
	v.addIf(!m.isFromLogs() || t.Reassigning > 0, attrReassigning, numberOf(t.Reassigning))
	return v
}

func (v *values) addCount(state fmt.Stringer, n int) {
	if n > 0 {
		v.addOf(attrStateCount, state.String(), numberOf(n))
	}
}

func roleValues(l *model.LeaderIsrAndControllerEpoch, broker int32) (v values) {
	v.add(attrInISR, yesOrNo(l != nil && slices.Contains(l.ISR, broker)))
	v.add(attrLeads, yesOrNo(l != nil && l.Leader == broker))
	return v
}

func (m *moment) deletionValues(topic string) (v values) {
	seesRequests := m.fromZnodes && m.Znodes != nil && !m.isUnreadable(model.DeleteTopicsPath)
	if m.inferred && !seesRequests && !m.view.IsQueued(topic) {
		v.add(attrToBeDeleted, unknown)
		return v
	}
	v.add(attrToBeDeleted, yesOrNo(m.view.IsQueued(topic)))
	started := yesOrNo(m.view.TopicsWithDeletionStarted.Has(topic))
	if m.inferred && m.view.IsQueued(topic) && !m.view.TopicsWithDeletionStarted.Has(topic) && !m.view.InferredDeletions.Has(topic) {
		started = unknown
	}
	v.addOf(attrNamed, "deletion started", started)
	if m.view.DoubtedDeletions.Has(topic) {
		v.addOf(attrNamed, "ineligible", unknown)
		return v
	}
	if m.view.TopicsIneligibleForDeletion.Has(topic) {
		return append(v, Named("ineligible", "yes: "+m.view.IneligibleReason(topic).Text()))
	}
	return append(v, Named("ineligible", "no"))
}

func (m *moment) brokerState(id int32) Datum {
	switch {
	case m.view.IsLive(id):
		return textOf("live")
	case m.view.IsLiveOrShuttingDown(id):
		return textOf("shutting down")
	case m.isFromLogs(), !m.view.ShowsWhoIsDown():
		return unknown
	}
	return textOf("down")
}

package statetree

import (
	"fmt"
	"slices"

	"kstate/model"
)

// Details are all that is known about a row of the memory.
type Details struct {
	Notes  []string
	Values []Value
	Errors []string // about znodes that cannot be decoded
}

// Details takes a row of the memory, which need not exist.
func (t *Tree) Details(id ID) (d Details) {
	s := id.Subject()
	switch f := id.field(); {
	case id == Controller:
		s.Kind = model.ControllerSubject
	case s.Kind == model.NoSubject && t.now.whyUnknown(f) != "":
		return Details{Notes: []string{f.about, "Unknown: " + t.now.whyUnknown(f) + "."}}
	case s.Kind == model.NoSubject:
		return Details{Notes: []string{f.about}}
	}
	all := t.now.facts(s)
	if t.before != nil && t.before.has(IDOf(s)) {
		all = withFormer(all, t.before.facts(s))
	}
	if topic := t.now.view.Topic(s.Topic); topic != nil && !topic.Known && s.Kind != model.ReplicaSubject {
		d.Notes = append(d.Notes, "The topic is gone, but the controller still remembers states of it, as Kafka's does.")
	}
	if t.now.hidesStates(s.Topic) {
		d.Notes = append(d.Notes, "ZooKeeper does not show the states of a deletion. Step (4) infers them.")
	}
	if t.now.isOfLogs() {
		d.Notes = append(d.Notes, "This is only what the records have mentioned so far.")
	}
	d.Values = all
	switch {
	case t.now.znodes == nil:
	case t.now.unaware, t.now.ofZnodes: // there is no memory to compare, but a znode may still be malformed
		var stored Details
		t.now.compare(s, &stored)
		d.Errors = stored.Errors
	default:
		t.now.compare(s, &d)
	}
	return d
}

// facts returns the values of a subject, and what other rows say about it.
func (m *moment) facts(s model.Subject) (v values) {
	if s.Kind == model.ControllerSubject {
		return append(m.controllerValues(), m.counts()...)
	}
	if m.unaware {
		return nil
	}
	v = m.subjectValues(s)
	switch p := m.partition(s); {
	case len(v) == 0:
	case s.Kind == model.BrokerSubject:
		v.add(State, m.brokerState(s.Broker))
		v.add("leads", itoa(m.view.Leads(s.Broker)))
		v.add("replicas", itoa(m.view.Hosts(s.Broker)))
		return v
	case s.Kind == model.TopicSubject:
		v = append(v, m.topicCounts(m.view.Topic(s.Topic))...)
	case s.Kind == model.PartitionSubject:
		for _, r := range p.Replicas {
			v.add("on broker "+itoa(r.Broker), m.stateText(s.Topic, r.State))
			v.addIf(r.OfflineDir, "  log directory on "+itoa(r.Broker), "failed")
		}
	default:
		if m.knowsLeadership(p) {
			v = append(v, roleValues(p.Leadership, s.Broker)...)
		}
		v.addAssignment(p.Assignment)
		v.add("broker", m.brokerState(s.Broker))
	}
	return append(v, m.deletionValues(s.Topic)...)
}

func (m *moment) counts() (v values) {
	v.addIf(!m.unaware, "partitions", itoa(m.view.PartitionCount()))
	if !m.unaware && !m.inferred {
		v.add("offlinePartitionCount", itoa(m.view.OfflinePartitionCount))
		v.add("preferredReplicaImbalanceCount", itoa(m.view.PreferredReplicaImbalanceCount))
	}
	return v
}

func (m *moment) topicCounts(t *model.Topic) (v values) {
	count := func(state fmt.Stringer, n int) {
		v.addIf(n > 0 && !m.hidesStates(t.Name), countName(state), itoa(n))
	}
	for _, state := range model.PartitionStates {
		count(state, t.PartitionCounts[state])
	}
	replicas := 0
	for _, n := range t.ReplicaCounts {
		replicas += n
	}
	v.addIf(!m.isOfLogs(), "replicas", itoa(replicas))
	for _, state := range model.ReplicaStates {
		count(state, t.ReplicaCounts[state])
	}
	v.addIf(!m.isOfLogs() || t.Reassigning > 0, "reassigning", itoa(t.Reassigning))
	return v
}

func countName(state fmt.Stringer) string { return " " + state.String() }

func roleValues(l *model.LeaderIsrAndControllerEpoch, broker int32) (v values) {
	v.add("in the ISR", model.YesNo(l != nil && slices.Contains(l.ISR, broker)))
	v.add("leads", model.YesNo(l != nil && l.Leader == broker))
	return v
}

const toBeDeleted = "to be deleted"

func (m *moment) deletionValues(topic string) (v values) {
	mayMissRequest := m.isOfLogs() || (m.inferred && m.isUnreadable(model.DeleteTopicsPath))
	if mayMissRequest && !m.view.IsQueued(topic) {
		v.add(toBeDeleted, unknown)
		return v
	}
	v.add(toBeDeleted, model.YesNo(m.view.IsQueued(topic)))
	started := model.YesNo(m.view.TopicsWithDeletionStarted.Has(topic))
	if m.inferred && m.view.IsQueued(topic) && !m.view.TopicsWithDeletionStarted.Has(topic) {
		started = unknown
	}
	v.add("deletion started", started)
	if m.view.TopicsIneligibleForDeletion.Has(topic) {
		v.add("ineligible", "yes: "+m.view.IneligibleReason(topic).Text())
	} else {
		v.add("ineligible", "no")
	}
	return v
}

func (m *moment) brokerState(id int32) string {
	switch {
	case m.view.IsLive(id):
		return "live"
	case m.view.IsLiveOrShuttingDown(id):
		return "shutting down"
	case m.isOfLogs(), !m.view.ShowsWhoIsDown():
		return unknown
	}
	return "down"
}

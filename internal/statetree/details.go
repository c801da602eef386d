package statetree

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// Details holds everything known about a row in the controller's in-memory state.
type Details struct {
	Notes  []string // sentences that explain the row, or why something about it is unknown
	Values []Value
	Errors []string // about znodes that cannot be decoded
}

// Details returns the controller's in-memory values for a row, along with the corresponding values in
// ZooKeeper if they are available. It must not be called for a znode row. The row doesn't have to exist.
func (t *Tree) Details(id ID) Details {
	s := id.Subject()
	switch id.kind() {
	case controllerRow:
		s.Kind = model.ControllerSubject
	case fieldRow, groupRow, entryRow:
		return Details{Notes: t.now.fieldNotes(id)}
	}

	d := Details{Values: t.now.detailValues(s), Notes: t.now.subjectNotes(s)}
	if t.before != nil && t.before.has(IDOf(s)) {
		d.Values = withFormer(d.Values, t.before.detailValues(s))
	}
	if t.now.maskedZnodes == nil {
		return d
	}

	// A view that is empty or comes from the znodes isn't worth comparing with them, but a znode
	// may still be malformed.
	stored := t.now.readStored(s)
	d.Errors = stored.decodeErrors
	if !t.now.controllerInactive && t.now.source != fromZnodes {
		d.addStored(&stored)
	}
	return d
}

// fieldNotes describes a field, or one of its groups or list entries.
func (m *moment) fieldNotes(id ID) []string {
	if id.kind() == entryRow && m.has(id) {
		entry := m.entry(id)
		return []string{entry.name + "  " + entry.value}
	}

	var notes []string
	f := id.field()
	if id == f.id {
		notes = append(notes, f.about)
	}
	if why := m.whyUnknown(f); why != "" {
		return append(notes, "Unknown: "+why+".")
	}
	if id == eventQueue && m.recorded.Event != nil {
		notes = append(notes, "Running: "+m.recorded.Event.Event.String())
	}
	if l, ok := m.members(f).(listing); ok && l.omitted > 0 {
		notes = append(notes, fmt.Sprintf("Showing the first %d of %s.", l.listed, l.total))
	}
	return notes
}

const (
	noteTopicGone         = "The topic is gone, but its states remain in the controller's memory, as they do in Kafka."
	noteDeletionUntracked = "ZooKeeper doesn't store deletion states, and kstate didn't see this deletion's steps."
	noteResponsesUnknown  = "ZooKeeper does not show which brokers have deleted their replicas."
	noteFromLogs          = "Showing only what the records have mentioned so far."
)

// subjectNotes explains why a subject's values may be incomplete or surprising.
func (m *moment) subjectNotes(s model.Subject) []string {
	var notes []string
	topic := m.view.Topic(s.Topic)
	onlyStatesRemain := topic != nil && !topic.Known
	if onlyStatesRemain && s.Kind != model.ReplicaSubject {
		notes = append(notes, noteTopicGone)
	}
	if m.isDeletionUntracked(s.Topic) {
		notes = append(notes, noteDeletionUntracked)
	}
	if m.view.DoubtedDeletions.Has(s.Topic) {
		notes = append(notes, noteResponsesUnknown)
	}
	if m.source == fromLogs {
		notes = append(notes, noteFromLogs)
	}
	return notes
}

// detailValues returns a subject's own values, followed by related ones from other rows, such as
// the states of a partition's replicas.
func (m *moment) detailValues(s model.Subject) values {
	if s.Kind == model.ControllerSubject {
		return append(m.controllerValues(), m.controllerCounts()...)
	}
	if m.controllerInactive {
		return nil
	}

	v := m.subjectValues(s)
	if len(v) == 0 {
		// A topic can be queued for deletion even if the controller knows nothing else about it.
		return m.deletionValues(s.Topic)
	}

	switch s.Kind {
	case model.BrokerSubject:
		v.add(attrState, m.brokerState(s.Broker))
		v.add(attrLeads, numberOf(m.view.Leads(s.Broker)))
		v.add(attrReplicas, numberOf(m.view.Hosts(s.Broker)))
		return v
	case model.TopicSubject:
		v = append(v, m.topicCounts(m.view.Topic(s.Topic))...)
	case model.PartitionSubject:
		for _, r := range m.partition(s).Replicas {
			v.addQualified(attrReplicaOn, text.Itoa(r.Broker), m.state(s.Topic, r.State.String()))
			if r.OfflineDir {
				v = append(v, Named("  log directory on "+text.Itoa(r.Broker), "failed"))
			}
		}
	default: // a replica
		p := m.partition(s)
		if m.knowsLeadership(p) {
			v = append(v, roleValues(p.Leadership, s.Broker)...)
		}
		v.addAssignment(p.Assignment)
		v.addQualified(attrNamed, "broker", m.brokerState(s.Broker))
	}
	return append(v, m.deletionValues(s.Topic)...)
}

func (m *moment) controllerCounts() (v values) {
	v.addIf(!m.controllerInactive, attrPartitions, numberOf(m.view.PartitionCount()))
	if !m.controllerInactive && !m.isInferred() {
		v = append(v, Named("offlinePartitionCount", text.Itoa(m.view.OfflinePartitionCount)))
		v = append(v, Named("preferredReplicaImbalanceCount", text.Itoa(m.view.PreferredReplicaImbalanceCount)))
	}
	if m.details != nil {
		v = append(v, Named("unclean elections", text.Itoa(m.details.UncleanElections)))
	}
	return v
}

// topicCounts counts a topic's partitions and replicas by state. It omits the states that don't
// occur or that kstate can't know.
func (m *moment) topicCounts(t *model.Topic) (v values) {
	for _, state := range model.PartitionStates {
		if n := t.PartitionCounts[state]; n > 0 && !m.isStateUnknown(t.Name, state.String()) {
			v.addQualified(attrStateCount, state.String(), numberOf(n))
		}
	}

	if m.source == fromLogs {
		v.add(attrReplicas, unknown)
	} else {
		v.add(attrReplicas, numberOf(replicaCount(t)))
	}
	for _, state := range model.ReplicaStates {
		if n := t.ReplicaCounts[state]; n > 0 && !m.isStateUnknown(t.Name, state.String()) {
			v.addQualified(attrStateCount, state.String(), numberOf(n))
		}
	}

	// Logs can show that there is a reassignment, but not that there is none.
	v.addIf(m.source != fromLogs || t.Reassigning > 0, attrReassigning, numberOf(t.Reassigning))
	return v
}

// roleValues says whether a broker is in a partition's ISR and whether it is the leader.
func roleValues(l *model.LeaderIsrAndControllerEpoch, broker int32) (v values) {
	v.add(attrInISR, yesOrNo(l != nil && slices.Contains(l.ISR, broker)))
	v.add(attrLeads, yesOrNo(l != nil && l.Leader == broker))
	return v
}

// deletionValues says whether a topic is queued for deletion, whether the deletion has started and
// whether the topic is ineligible.
func (m *moment) deletionValues(topic string) (v values) {
	// An observer can be sure that a topic isn't queued only if it can read the deletion requests.
	queued := m.view.IsQueued(topic)
	seesRequests := m.source == fromZnodes && m.recorded.Znodes != nil && !m.isUnreadable(znode.DeleteTopicsPath)
	if m.isInferred() && !queued && !seesRequests {
		v.add(attrToBeDeleted, unknown)
		return v
	}
	v.add(attrToBeDeleted, yesOrNo(queued))

	started := m.view.TopicsWithDeletionStarted.Has(topic)
	progressUnknown := m.isInferred() && queued && !m.view.InferredDeletions.Has(topic)
	if !started && progressUnknown {
		v.addQualified(attrNamed, "deletion started", unknown)
	} else {
		v.addQualified(attrNamed, "deletion started", yesOrNo(started))
	}

	responsesUnknown := m.view.DoubtedDeletions.Has(topic)
	switch {
	case responsesUnknown:
		v.addQualified(attrNamed, "ineligible", unknown)
	case m.view.TopicsIneligibleForDeletion.Has(topic):
		v = append(v, Named("ineligible", "yes: "+m.view.IneligibleReason(topic).Text()))
	default:
		v = append(v, Named("ineligible", "no"))
	}
	return v
}

func (m *moment) brokerState(id int32) Datum {
	switch {
	case m.view.IsLive(id):
		return textOf("live")
	case m.view.IsLiveOrShuttingDown(id):
		return textOf("shutting down")
	case m.source == fromLogs, !m.view.ShowsWhoIsDown():
		return unknown
	}
	return textOf("down")
}

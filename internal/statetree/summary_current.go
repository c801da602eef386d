package statetree

import (
	"kstate/internal/util/text"
	"kstate/model"
)

// This file describes the current value of a row in a few words, for Tree.Summary. Topics,
// partitions and replicas report their worst problem if they have one.

// currentSummary describes a row that exists and is not a group.
func (m *moment) currentSummary(id ID) []Phrase {
	switch id.kind() {
	case znodeRow:
		return onePhrase(Normal, m.znodeSummary(id))
	case controllerRow:
		epoch := m.rowValues(id).get(Key{attribute: attrEpoch}, unknown)
		return onePhrase(Normal, "epoch "+epoch.text)
	case fieldRow:
		return m.fieldSummary(id.field())
	case entryRow:
		return onePhrase(Normal, m.entry(id).value)
	case memberRow:
		return m.memberSummary(id)
	}

	// The remaining rows show a broker, topic, partition or replica.
	s := id.Subject()
	switch s.Kind {
	case model.BrokerSubject:
		return onePhrase(Normal, "leads "+text.Itoa(m.view.Leads(s.Broker))+" of "+text.Itoa(m.view.Hosts(s.Broker)))
	case model.TopicSubject:
		return m.topicSummary(m.topic(s.Topic))
	case model.PartitionSubject:
		return m.partitionSummary(id.field(), s)
	default:
		return m.replicaSummary(id.field(), s)
	}
}

// fieldSummary describes a controller variable, usually by naming or counting its members.
func (m *moment) fieldSummary(f *field) []Phrase {
	if f.id == allTopics {
		offlineGroup := partitionStates.child(model.OfflinePartition.String())
		if offline := m.children(offlineGroup).Len(); offline > 0 {
			return onePhrase(Offline, text.Plural(offline, "partition")+" offline")
		}
	}

	if !f.isGrouped() || len(m.groups(f)) == 0 {
		return onePhrase(Normal, m.content(f).text)
	}
	if f.id == leadershipInfo {
		return m.leadershipSummary(f)
	}
	return m.stateCountsSummary(f)
}

// leadershipSummary counts the partitions whose leader is missing or unknown. It leaves out the
// groups of the individual leaders.
func (m *moment) leadershipSummary(f *field) []Phrase {
	var phrases []Phrase
	for _, key := range keysOf(m.members(f)) {
		switch key {
		case noLeaderKey:
			phrases = append(phrases, m.countPhrase(f, key, "leaderless"))
		case unknown.text:
			phrases = append(phrases, m.countPhrase(f, key, unknown.text))
		}
	}
	if len(phrases) > 0 {
		return phrases
	}

	if m.mayLackPartitions() {
		return onePhrase(Normal, "partial")
	}
	return onePhrase(Normal, "0 leaderless")
}

// stateCountsSummary counts the partitions or replicas in each state, as in "1 Offline, 3 Online".
func (m *moment) stateCountsSummary(f *field) []Phrase {
	var phrases []Phrase
	for _, key := range keysOf(m.members(f)) {
		name := ShortState(key)
		if key == absent.text {
			name = "without a state"
		}
		phrases = append(phrases, m.countPhrase(f, key, name))
	}
	return phrases
}

// countPhrase returns the size of f's group with the given key, followed by name.
func (m *moment) countPhrase(f *field, key, name string) Phrase {
	size := m.groups(f)[key].count
	return Phrase{Text: text.Itoa(size) + " " + name, Severity: groupSeverity(f.id.child(key))}
}

// memberSummary describes a member of a set, such as a topic under topicsToBeDeleted. It returns
// nil if there is nothing to add to the member's name.
func (m *moment) memberSummary(id ID) []Phrase {
	if f := id.field(); f.memberValue != nil {
		return onePhrase(Degraded, f.memberValue(m.view, id.Subject()))
	}

	// The children of a queued topic are the replicas that are still to be deleted.
	if awaited := m.children(id).Len(); awaited > 0 {
		return onePhrase(Normal, "waiting for "+text.Plural(awaited, "replica"))
	}
	return nil
}

func (m *moment) topicSummary(t *model.Topic) []Phrase {
	offlinePartitions := t.PartitionCounts[model.OfflinePartition]
	offlineReplicas := t.ReplicaCounts[model.OfflineReplica] + t.ReplicaCounts[model.ReplicaDeletionIneligible]
	switch {
	case t.Unreadable != "":
		return onePhrase(Degraded, "cannot be read")
	case m.view.IsQueued(t.Name):
		return onePhrase(Degraded, "being deleted")
	case offlinePartitions > 0:
		return onePhrase(Offline, text.Plural(offlinePartitions, "partition")+" offline")
	case offlineReplicas > 0:
		return onePhrase(Degraded, text.Plural(offlineReplicas, "replica")+" offline")
	}
	return onePhrase(Normal, text.Plural(t.PartitionCount(), "partition"))
}

// partitionSummary describes a partition that is listed under the field f.
func (m *moment) partitionSummary(f *field, s model.Subject) []Phrase {
	p := m.partition(s)
	if p.Unreadable != "" {
		return onePhrase(Degraded, "cannot be read")
	}

	stateValue := Value{Key: Key{attribute: attrState}, Now: m.state(s.Topic, p.State.String())}
	state := stateValue.Phrase()
	leader := Phrase{Text: leaderName(m.leader(p).text)}

	// Inside a group, the row's name includes the topic and leaves little room. So the summary
	// omits the value that the group already shows.
	switch f.id {
	case partitionStates:
		return []Phrase{leader}
	case leadershipInfo:
		return []Phrase{state}
	}

	if !p.IsOnline() {
		return []Phrase{state, leader}
	}

	offline := 0
	for _, r := range p.Replicas {
		if isOffline(r) {
			offline++
		}
	}
	if offline > 0 {
		return []Phrase{leader, {Text: text.Plural(offline, "replica") + " offline", Severity: Degraded}}
	}
	return []Phrase{leader, {Text: "ISR " + model.IDsOrNone(p.Leadership.ISR)}}
}

// replicaSummary describes a replica that is listed under the field f.
func (m *moment) replicaSummary(f *field, s model.Subject) []Phrase {
	// Under replicaStates, the group already shows the state.
	if f.id == replicaStates {
		if m.view.IsQueued(s.Topic) && m.awaitedReplicas(s.Topic).Has(s.Name()) {
			return onePhrase(Degraded, "to delete")
		}
		return nil
	}

	r, _ := m.partition(s).Replica(s.Broker)
	state := m.state(s.Topic, r.State.String())

	// An observer may not know how far a deletion has got, but it does know which brokers are down.
	if state == unknown && isOffline(r) {
		return onePhrase(Degraded, "broker down")
	}
	return onePhrase(stateSeverity(state.text), state.text)
}

// isOffline reports whether a replica is offline or ineligible for deletion.
func isOffline(r model.ReplicaStatus) bool { return stateSeverity(r.State.String()) == Degraded }

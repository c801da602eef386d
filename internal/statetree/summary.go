package statetree

import (
	"slices"
	"strings"

	"kstate/model"
)

// A Severity indicates how much attention a value needs.
type Severity uint8

const (
	Normal   Severity = iota
	Degraded          // a replica or a broker is missing
	Offline           // a partition serves nobody
)

// A Phrase is a short description of a value or a change, such as "leader 1 → 2".
type Phrase struct {
	Label    string // may be empty
	Former   string // empty unless it is a change
	Text     string
	Severity Severity
}

func phraseOf(severity Severity, text string) []Phrase {
	return []Phrase{{Text: text, Severity: severity}}
}

// Phrase returns a short description of v and its change, if any. States are abbreviated and have no label.
func (v Value) Phrase() Phrase {
	if v.IsState() {
		return Phrase{Former: ShortState(v.Former.text), Text: ShortState(v.Now.text), Severity: stateSeverity(v.Now.text)}
	}
	p := Phrase{Label: v.Label(), Former: v.Former.text, Text: v.Now.text}
	if v.attribute == attrLeader && v.Now == absent {
		p.Severity = Offline
	}
	return p
}

func stateSeverity(name string) Severity {
	switch name {
	case model.OfflinePartition.String():
		return Offline
	case model.OfflineReplica.String(), model.ReplicaDeletionIneligible.String():
		return Degraded
	}
	return Normal
}

func groupSeverity(id ID) Severity {
	if id == leadershipInfo.child(absent.text) {
		return Offline
	}
	return stateSeverity(id.key())
}

// IsTroubledGroup reports whether the row is a group of offline or leaderless partitions, or of
// replicas that are offline or ineligible for deletion.
func (id ID) IsTroubledGroup() bool { return id.IsGroup() && groupSeverity(id) != Normal }

// Summary returns phrases that describe a row's value, or its change if the last step modified it.
// The most important phrase comes first. The row must exist.
func (t *Tree) Summary(id ID) (phrases []Phrase) {
	f := id.field()
	switch kind := id.kind(); {
	case !t.IsKnown(id):
		return phraseOf(Degraded, unknown.text)
	case kind == groupRow:
		return []Phrase{t.groupCount(id)}
	case t.Change(id) != Modified, id.isGrouped():
		return t.now.summary(id)
	case kind == fieldRow && f.kind == model.BrokerSubject:
		before := keysOf(t.before.members(f))
		now := keysOf(t.now.members(f))
		if text := brokersChange(without(before, now), without(now, before)); text != "" {
			return phraseOf(Degraded, text)
		}
	}
	for _, v := range modifications(t.now.values(id), t.before.values(id)) {
		p := v.Phrase()
		if v.IsState() { // two states of a deletion would not fit into a row
			p.Former = strings.TrimPrefix(p.Former, "Deletion")
			p.Text = strings.TrimPrefix(p.Text, "Deletion")
		}
		phrases = append(phrases, p)
	}
	return phrases
}

func (t *Tree) groupCount(id ID) Phrase {
	count := t.now.values(id)
	if t.before != nil {
		count = withFormer(count, t.before.values(id))
	}
	p := count[0].Phrase()
	if t.Has(id) {
		p.Severity = groupSeverity(id)
	}
	return p
}

// modifications returns the values that have changed. Of those that only accompany a change, it has at most one.
func modifications(now, before values) values {
	all := slices.DeleteFunc(withFormer(now, before), func(v Value) bool { return !v.Former.Applies() })
	if !slices.ContainsFunc(all, func(v Value) bool { return !v.isSecondary() }) {
		return all[:min(1, len(all))]
	}
	return slices.DeleteFunc(all, Value.isSecondary)
}

func (v Value) isSecondary() bool {
	switch v.attribute {
	case attrLeaderEpoch, attrPartitionEpoch, attrControllerEpoch, attrEpochZkVersion, attrReassigning, attrStat:
		return true
	case attrRecovery:
		return v.Former == absent
	}
	return false
}

func without(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(others, s) })
}

func brokersChange(removed, added []string) string {
	const maxNamed = 4
	describe := func(ids []string, verb string) string {
		if len(ids) == 1 {
			return "broker " + ids[0] + verb
		}
		return "brokers " + model.FirstOf(ids, maxNamed, ",") + verb
	}
	switch {
	case len(removed) > 0 && len(added) > 0:
		return describe(removed, " removed, ") + describe(added, " added")
	case len(removed) > 0:
		return describe(removed, " removed")
	case len(added) > 0:
		return describe(added, " added")
	}
	return ""
}

func (m *moment) summary(id ID) []Phrase {
	s := id.Subject()
	f := id.field()
	switch kind := id.kind(); {
	case kind == znodeRow:
		return phraseOf(Normal, m.znodeSummary(id))
	case kind == controllerRow:
		return phraseOf(Normal, "epoch "+m.values(id).get(Key{attribute: attrEpoch}, unknown).text)
	case kind == fieldRow:
		return m.fieldSummary(f)
	case kind == entryRow:
		return phraseOf(Normal, m.entry(id).value)
	case kind == memberRow && f.memberValue != nil:
		return phraseOf(Degraded, f.memberValue(m.view, s))
	case kind == memberRow && m.children(id).Len() > 0:
		return phraseOf(Normal, "waiting for "+model.Plural(m.children(id).Len(), "replica"))
	case kind == memberRow:
		return nil
	case s.Kind == model.BrokerSubject:
		return phraseOf(Normal, "leads "+itoa(m.view.Leads(s.Broker))+" of "+itoa(m.view.Hosts(s.Broker)))
	case s.Kind == model.TopicSubject:
		return m.topicSummary(m.topic(s.Topic))
	case s.Kind == model.PartitionSubject:
		return m.partitionSummary(f, s)
	default:
		return m.replicaSummary(f, s)
	}
}

func (m *moment) fieldSummary(f *field) (phrases []Phrase) {
	if f.id == allTopics {
		if n := m.children(partitionStates.child(model.OfflinePartition.String())).Len(); n > 0 {
			return phraseOf(Offline, model.Plural(n, "partition")+" offline")
		}
	}
	if f.groupOf == nil || len(m.groups(f)) == 0 {
		return phraseOf(Normal, m.content(f).text)
	}
	for _, key := range keysOf(m.members(f)) {
		name := ShortState(key)
		switch {
		case f.id == leadershipInfo && key == absent.text:
			name = "leaderless"
		case f.id == leadershipInfo && key != unknown.text:
			continue
		case key == absent.text:
			name = "without a state"
		}
		phrases = append(phrases, Phrase{Text: itoa(m.groups(f)[key].count) + " " + name, Severity: groupSeverity(f.id.child(key))})
	}
	if phrases == nil && m.mayLackPartitions() {
		return phraseOf(Normal, "partial")
	}
	if phrases == nil {
		return phraseOf(Normal, "0 leaderless")
	}
	return phrases
}

func (m *moment) topicSummary(t *model.Topic) []Phrase {
	offline := t.PartitionCounts[model.OfflinePartition]
	offlineReplicas := t.ReplicaCounts[model.OfflineReplica] + t.ReplicaCounts[model.ReplicaDeletionIneligible]
	switch {
	case t.Unreadable != "":
		return phraseOf(Degraded, "cannot be read")
	case m.view.IsQueued(t.Name):
		return phraseOf(Degraded, "being deleted")
	case offline > 0:
		return phraseOf(Offline, model.Plural(offline, "partition")+" offline")
	case offlineReplicas > 0:
		return phraseOf(Degraded, model.Plural(offlineReplicas, "replica")+" offline")
	}
	return phraseOf(Normal, model.Plural(t.PartitionCount(), "partition"))
}

// partitionSummary leaves out what the partition's group says, because there the row has the topic's name.
func (m *moment) partitionSummary(f *field, s model.Subject) (phrases []Phrase) {
	p := m.partition(s)
	state := Value{Key: Key{attribute: attrState}, Now: m.state(s.Topic, p.State.String())}.Phrase()
	leader := Phrase{Text: leaderName(byLeader(m, s.Topic, p, model.ReplicaStatus{}).text)}
	switch {
	case p.Unreadable != "":
		return phraseOf(Degraded, "cannot be read")
	case f.id == partitionStates:
		return []Phrase{leader}
	case f.id == leadershipInfo:
		return []Phrase{state}
	case !p.IsOnline():
		return []Phrase{state, leader}
	}
	offline := 0
	for _, r := range p.Replicas {
		if stateSeverity(r.State.String()) == Degraded {
			offline++
		}
	}
	if offline > 0 {
		return []Phrase{leader, {Text: model.Plural(offline, "replica") + " offline", Severity: Degraded}}
	}
	return []Phrase{leader, {Text: "ISR " + model.IDsOrNone(p.Leadership.ISR)}}
}

func (m *moment) replicaSummary(f *field, s model.Subject) []Phrase {
	r, _ := m.partition(s).Replica(s.Broker)
	switch state := m.state(s.Topic, r.State.String()); {
	case f.id == replicaStates && m.view.IsQueued(s.Topic) && m.awaitedReplicas(s.Topic).Has(s.Name()):
		return phraseOf(Degraded, "to delete")
	case f.id == replicaStates:
		return nil
	case state == unknown && stateSeverity(r.State.String()) == Degraded:
		return phraseOf(Degraded, "broker down")
	default:
		return phraseOf(stateSeverity(state.text), state.text)
	}
}

package statetree

import (
	"slices"
	"strings"

	"kstate/model"
)

// This file builds the summary that is shown next to a row's name, such as "leader 2, ISR 1,2". A
// row that the last step modified shows what changed, as in "leader 1 → 2". Any other row shows its
// current value, which summary_current.go describes.

// A Severity indicates how much attention a value needs.
type Severity uint8

const (
	Normal   Severity = iota
	Degraded          // a replica or a broker is missing
	Offline           // a partition can't serve clients
)

// A Phrase is a short description of a value or a change, such as "leader 1 → 2".
type Phrase struct {
	Label    string // "leader" in the example; may be empty
	Former   string // the value before the change; empty if the phrase describes no change
	Text     string // the current value
	Severity Severity
}

// onePhrase returns a summary that consists of a single phrase without a label.
func onePhrase(severity Severity, words string) []Phrase {
	return []Phrase{{Text: words, Severity: severity}}
}

// Summary returns phrases that describe a row's value, or its change if the last step modified it.
// The most important phrase comes first. The row must exist.
func (t *Tree) Summary(id ID) []Phrase {
	if !t.IsKnown(id) {
		return onePhrase(Degraded, unknown.text)
	}
	if id.IsGroup() {
		return []Phrase{t.groupSizePhrase(id)}
	}

	// A grouped field and the members of its groups only repeat changes that allTopics shows.
	if t.Change(id) == Modified && !id.inGroupedField() {
		return t.changeSummary(id)
	}
	return t.now.currentSummary(id)
}

// groupSizePhrase describes a group by its number of members, as in "3" or "2 → 3".
func (t *Tree) groupSizePhrase(id ID) Phrase {
	groupValues := t.now.rowValues(id)
	if t.before != nil {
		groupValues = withFormer(groupValues, t.before.rowValues(id))
	}
	size := groupValues[0] // a group has no other value

	phrase := size.Phrase()
	if t.Has(id) {
		phrase.Severity = groupSeverity(id)
	}
	return phrase
}

// changeSummary describes how the last step modified a row.
func (t *Tree) changeSummary(id ID) []Phrase {
	// For a set of brokers, the difference is easier to read than the old and the new list.
	if f := id.field(); id.kind() == fieldRow && f.memberKind == model.BrokerSubject {
		before := keysOf(t.before.members(f))
		now := keysOf(t.now.members(f))
		if change := diffBrokers(before, now); !change.isEmpty() {
			return onePhrase(Degraded, change.String())
		}
	}

	var phrases []Phrase
	for _, v := range modifications(t.now.rowValues(id), t.before.rowValues(id)) {
		phrase := v.Phrase()
		if v.IsState() {
			// "DeletionStarted → DeletionSuccessful" would not fit into a row.
			phrase.Former = strings.TrimPrefix(phrase.Former, "Deletion")
			phrase.Text = strings.TrimPrefix(phrase.Text, "Deletion")
		}
		phrases = append(phrases, phrase)
	}
	return phrases
}

// modifications returns the changed values of a row that are worth showing. It omits secondary
// values, such as epochs. If nothing else has changed, it returns the first of those.
func modifications(now, before values) values {
	changed := slices.DeleteFunc(withFormer(now, before), func(v Value) bool { return !v.Former.Applies() })
	if len(changed) == 0 {
		return changed
	}

	hasPrimary := slices.ContainsFunc(changed, func(v Value) bool { return !v.isSecondary() })
	if !hasPrimary {
		return changed[:1]
	}
	return slices.DeleteFunc(changed, Value.isSecondary)
}

// isSecondary reports whether a change of v usually just accompanies a more interesting one, as a
// new leader epoch accompanies a new leader.
func (v Value) isSecondary() bool {
	switch v.attribute {
	case attrLeaderEpoch, attrPartitionEpoch, attrControllerEpoch, attrEpochZkVersion, attrReassigning, attrStat:
		return true
	case attrRecovery:
		// The recovery state first appears along with the partition's first leader.
		return v.Former == absent
	}
	return false
}

// Phrase returns a short description of v and its change, if any. States are abbreviated and have no label.
func (v Value) Phrase() Phrase {
	if v.IsState() {
		return Phrase{
			Former:   ShortState(v.Former.text),
			Text:     ShortState(v.Now.text),
			Severity: stateSeverity(v.Now.text),
		}
	}

	phrase := Phrase{Label: v.Label(), Former: v.Former.text, Text: v.Now.text}
	if v.attribute == attrLeader && v.Now == absent {
		phrase.Severity = Offline
	}
	return phrase
}

// stateSeverity returns the severity of a partition or replica state, given its full name.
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
	if id == leadershipInfo.child(noLeaderKey) {
		return Offline
	}
	return stateSeverity(id.key())
}

// IsTroubledGroup reports whether the row is a group of offline or leaderless partitions, or of
// replicas that are offline or ineligible for deletion.
func (id ID) IsTroubledGroup() bool { return id.IsGroup() && groupSeverity(id) != Normal }

// A brokerDiff is the difference between two lists of broker IDs.
type brokerDiff struct {
	removed, added []string
}

func diffBrokers(before, now []string) brokerDiff {
	return brokerDiff{removed: without(before, now), added: without(now, before)}
}

func without(list, excluded []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(excluded, s) })
}

func (d brokerDiff) isEmpty() bool { return len(d.removed) == 0 && len(d.added) == 0 }

// String describes the difference, as in "broker 1 removed, brokers 3,4 added".
func (d brokerDiff) String() string {
	var clauses []string
	if len(d.removed) > 0 {
		clauses = append(clauses, model.NameFirstBrokers(d.removed, maxBrokersNamed)+" removed")
	}
	if len(d.added) > 0 {
		clauses = append(clauses, model.NameFirstBrokers(d.added, maxBrokersNamed)+" added")
	}
	return strings.Join(clauses, ", ")
}

// maxBrokersNamed keeps a change of a long replica list on one line.
const maxBrokersNamed = 4

package statetree

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
)

// A row has a list of Values, each of which is identified by a Key. A Value holds up to three
// versions of the same property, each as a Datum: the current one, the one before the last step and
// the one stored in ZooKeeper.

// An attribute identifies a kind of value that a row can have, such as its leader or ISR.
type attribute uint8

const (
	attrContent    attribute = iota // the only value of its row, which needs no label
	attrNamed                       // a value that the Key's qualifier names, such as a field of a znode's JSON
	attrState                       // the state of a partition, replica or broker
	attrStateCount                  // how many of a topic's partitions or replicas are in one state
	attrUnreadable                  // why a znode can't be read
	attrStat                        // a field of a znode's stat

	attrControllerID
	attrEpoch
	attrEpochZkVersion

	attrRegistered
	attrBrokerEpoch
	attrEndpoints
	attrRack

	attrTopicID
	attrPartitions
	attrReplicas
	attrAssignmentOf
	attrToBeDeleted

	attrLeader
	attrISR
	attrLeaderEpoch
	attrPartitionEpoch
	attrControllerEpoch
	attrRecovery
	attrAssignment
	attrAdding
	attrRemoving
	attrReassigning
	attrReplicaOn

	attrInISR
	attrLeads
)

// labels holds the attributes' display names. Key.Label appends the qualifier, which is why some
// end with a space.
var labels = [...]string{
	attrState:           "state",
	attrStateCount:      "  ",
	attrUnreadable:      "unreadable",
	attrControllerID:    "activeControllerId",
	attrEpoch:           "epoch",
	attrEpochZkVersion:  "epochZkVersion",
	attrRegistered:      "registered",
	attrBrokerEpoch:     "broker epoch",
	attrEndpoints:       "endpoints",
	attrRack:            "rack",
	attrTopicID:         "topic id",
	attrPartitions:      "partitions",
	attrReplicas:        "replicas",
	attrAssignmentOf:    "partition ",
	attrToBeDeleted:     "to be deleted",
	attrLeader:          "leader",
	attrISR:             "ISR",
	attrLeaderEpoch:     "leader epoch",
	attrPartitionEpoch:  "partition epoch",
	attrControllerEpoch: "controller epoch",
	attrRecovery:        "recovery",
	attrAssignment:      "assignment",
	attrAdding:          "adding",
	attrRemoving:        "removing",
	attrReassigning:     "reassigning",
	attrReplicaOn:       "on broker ",
	attrInISR:           "in the ISR",
	attrLeads:           "leads",
}

// A Key identifies one of a row's values so that it can be compared between snapshots and with ZooKeeper.
type Key struct {
	attribute attribute
	qualifier string // the broker, partition, state or name, if the row has several such values
}

// Label returns the value's display name.
func (k Key) Label() string {
	if k.attribute == attrStateCount {
		return labels[k.attribute] + ShortState(k.qualifier)
	}
	return labels[k.attribute] + k.qualifier
}

// IsState reports whether k identifies a partition state, a replica state or a count of states.
// ZooKeeper doesn't store these states, so an observer can only infer them from the znodes.
func (k Key) IsState() bool {
	return k.attribute == attrState || k.attribute == attrStateCount || k.attribute == attrReplicaOn
}

// ifMissing returns the value to assume for a row that lacks the key.
func (k Key) ifMissing() Datum {
	if k.attribute == attrStateCount {
		return numberOf(0)
	}
	return absent
}

// ShortState removes the word "Partition" or "Replica" from a state's name, so that
// "OfflineReplica" becomes "Offline".
func ShortState(name string) string {
	name = strings.TrimSuffix(name, "Partition")
	return strings.TrimPrefix(strings.TrimSuffix(name, "Replica"), "Replica")
}

// A presence says whether a Datum holds a value, or why it doesn't.
type presence uint8

const (
	notApplicable presence = iota
	valueUnknown
	valueAbsent
	valuePresent
)

// A Datum is a value as reported by one source, such as the controller or ZooKeeper. It either
// holds the value as text or records that the value is absent or unknown. The zero Datum means that
// the source isn't relevant to the value.
type Datum struct {
	presence presence
	text     string
}

var (
	absent  = Datum{valueAbsent, "none"}
	unknown = Datum{valueUnknown, "unknown"}
)

// textOf returns a Datum that holds s, or absent if s is empty.
func textOf(s string) Datum {
	if s == "" {
		return absent
	}
	return Datum{valuePresent, s}
}

func numberOf[N int | int32 | int64](n N) Datum { return textOf(text.Itoa(n)) }
func yesOrNo(b bool) Datum                      { return textOf(model.YesNo(b)) }
func idsOf(brokers []int32) Datum               { return textOf(model.JoinIDs(brokers)) }

// brokerOrAbsent converts the ID of a leader or a controller, which Kafka sets to -1 if there is none.
func brokerOrAbsent(id int32) Datum {
	if id == model.NoLeader {
		return absent
	}
	return numberOf(id)
}

func (d Datum) String() string { return d.text }

// Applies reports whether d's source is relevant to the value. It is false only for the zero Datum.
func (d Datum) Applies() bool { return d.presence != notApplicable }

// IsKnown reports whether d has a value or is known to be absent.
func (d Datum) IsKnown() bool { return d.presence == valuePresent || d.presence == valueAbsent }

// A Value is one property of a row, such as a partition's leader. It holds the current value and,
// where applicable, the previous value and the value stored in ZooKeeper.
type Value struct {
	Key
	Now    Datum
	Former Datum // applies if the last step has changed the value
	Stored Datum // applies if a znode should have it
}

// Named returns a display-only Value with the given label and text.
func Named(label, text string) Value { return Value{Key: Key{attrNamed, label}, Now: textOf(text)} }

// Differs reports whether the in-memory value is known to differ from the one in ZooKeeper.
func (v Value) Differs() bool {
	return v.Now.IsKnown() && v.Stored.IsKnown() && v.Now != v.Stored
}

// values lists a row's values in display order.
type values []Value

func (v *values) add(a attribute, d Datum) { v.addQualified(a, "", d) }

// addQualified adds one of several values that have the same attribute.
func (v *values) addQualified(a attribute, qualifier string, d Datum) {
	*v = append(*v, Value{Key: Key{a, qualifier}, Now: d})
}

func (v *values) addIf(condition bool, a attribute, d Datum) {
	if condition {
		v.add(a, d)
	}
}

// index returns the position of the value with key k, or -1.
func (v values) index(k Key) int {
	for i := range v {
		if v[i].Key == k {
			return i
		}
	}
	return -1
}

// get returns the current Datum for key k, or fallback if there is no such value.
func (v values) get(k Key, fallback Datum) Datum {
	if i := v.index(k); i >= 0 {
		return v[i].Now
	}
	return fallback
}

// withKeysOf returns v with a placeholder (see Key.ifMissing) for each key that only others has.
// Each is inserted after the key that precedes it in others.
func (v values) withKeysOf(others values) values {
	insertAt := 0
	for _, other := range others {
		if v.index(other.Key) < 0 {
			v = slices.Insert(v, insertAt, Value{Key: other.Key, Now: other.ifMissing()})
		}
		insertAt = v.index(other.Key) + 1
	}
	return v
}

// withFormer merges a row's values at two moments. It sets Former in those that have changed, and
// may modify now in place.
func withFormer(now, before values) values {
	now = now.withKeysOf(before)
	for i, v := range now {
		if former := before.get(v.Key, v.ifMissing()); former != v.Now {
			now[i].Former = former
		}
	}
	return now
}

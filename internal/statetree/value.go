package statetree

import (
	"slices"
	"strings"

	"kstate/model"
)

// attribute is the kind of a value.
type attribute uint8

const (
	attrContent attribute = iota // the only value of its row
	attrNamed                    // is known only by its name, as a field of a znode's JSON is
	attrState
	attrStateCount
	attrUnreadable
	attrStat // of a znode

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

// Key identifies a value of a row, at both moments and in ZooKeeper.
type Key struct {
	attribute attribute
	of        string // the broker, partition, state or name, if the row has several such values
}

// Label is what the screen calls the value.
func (k Key) Label() string {
	if k.attribute == attrStateCount {
		return labels[k.attribute] + ShortState(k.of)
	}
	return labels[k.attribute] + k.of
}

// IsState reports whether the value is a state, or counts states. No znode holds one, so it can only be derived from them.
func (k Key) IsState() bool {
	return k.attribute == attrState || k.attribute == attrStateCount || k.attribute == attrReplicaOn
}

// ifMissing is the value of a row that lacks the key.
func (k Key) ifMissing() Datum {
	if k.attribute == attrStateCount {
		return numberOf(0)
	}
	return absent
}

// ShortState drops the name of the state machine from that of a state.
func ShortState(name string) string {
	name = strings.TrimSuffix(name, "Partition")
	return strings.TrimPrefix(strings.TrimSuffix(name, "Replica"), "Replica")
}

type presence uint8

const (
	notApplicable presence = iota
	notKnown
	notPresent
	present
)

// Datum is what one source says about a value: a text, that there is none, or that it is unknown. The zero Datum is
// for a source that does not apply.
type Datum struct {
	presence presence
	text     string
}

var (
	absent  = Datum{notPresent, "none"}
	unknown = Datum{notKnown, "unknown"}
)

// textOf is absent for an empty text.
func textOf(s string) Datum {
	if s == "" {
		return absent
	}
	return Datum{present, s}
}

func numberOf[N int | int32 | int64](n N) Datum { return textOf(itoa(n)) }
func yesOrNo(b bool) Datum                      { return textOf(model.YesNo(b)) }
func idsOf(brokers []int32) Datum               { return textOf(model.JoinIDs(brokers)) }

// brokerOrAbsent takes a leader or a controller, which Kafka sets to -1 if there is none.
func brokerOrAbsent(id int32) Datum {
	if id == model.NoLeader {
		return absent
	}
	return numberOf(id)
}

func (d Datum) String() string { return d.text }

// Applies is false for the zero Datum.
func (d Datum) Applies() bool { return d.presence != notApplicable }

// IsKnown is true for a text, and for a value that is known to be absent.
func (d Datum) IsKnown() bool { return d.presence > notKnown }

// Value is one fact of a row.
type Value struct {
	Key
	Now    Datum
	Former Datum // applies if the last step has changed the value
	Stored Datum // applies if a znode should have it
}

// Named returns a value that is only shown, and never looked up.
func Named(label, text string) Value { return Value{Key: Key{attrNamed, label}, Now: textOf(text)} }

// Differs reports whether memory and ZooKeeper are known to disagree. ZooKeeper stores no states.
func (v Value) Differs() bool {
	return !v.IsState() && v.Now.IsKnown() && v.Stored.IsKnown() && v.Now != v.Stored
}

type values []Value

func (v *values) add(a attribute, d Datum) { v.addOf(a, "", d) }

func (v *values) addOf(a attribute, of string, d Datum) {
	*v = append(*v, Value{Key: Key{a, of}, Now: d})
}

// addIf is for the values that most rows lack.
func (v *values) addIf(has bool, a attribute, d Datum) {
	if has {
		v.add(a, d)
	}
}

func (v values) index(k Key) int {
	for i := range v {
		if v[i].Key == k {
			return i
		}
	}
	return -1
}

func (v values) get(k Key, otherwise Datum) Datum {
	if i := v.index(k); i >= 0 {
		return v[i].Now
	}
	return otherwise
}

// including adds the keys that only others have, each after the one that it follows there.
func (v values) including(others values) values {
	at := 0
	for _, other := range others {
		if v.index(other.Key) < 0 {
			v = slices.Insert(v, at, Value{Key: other.Key, Now: other.ifMissing()})
		}
		at = v.index(other.Key) + 1
	}
	return v
}

func withFormer(now, before values) values {
	now = now.including(before)
	for i, v := range now {
		if former := before.get(v.Key, v.ifMissing()); former != v.Now {
			now[i].Former = former
		}
	}
	return now
}

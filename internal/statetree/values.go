package statetree

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// Value is one fact of a row.
type Value struct {
	Name   string // empty if the row has no other value
	Text   string
	Former string // empty unless the last step has changed it
	Stored string // what ZooKeeper has; empty if it has no such value, or that is not known
}

const (
	none    = "none"
	unknown = "unknown"

	// State is the name of a value that is a state of a state machine.
	State = "state"
)

type values []Value

func (v *values) add(name, text string) { *v = append(*v, Value{Name: name, Text: cmp.Or(text, none)}) }

// addIf is for the values that most rows lack.
func (v *values) addIf(present bool, name, text string) {
	if present {
		v.add(name, text)
	}
}

func (v values) index(name string) int {
	return slices.IndexFunc(v, func(x Value) bool { return x.Name == name })
}

// text is empty if there is no such value.
func (v values) text(name string) string {
	if i := v.index(name); i >= 0 {
		return v[i].Text
	}
	return ""
}

// including adds the names that only others have, each after the one that it follows there.
func (v values) including(others values) values {
	at := 0
	for _, other := range others {
		if v.index(other.Name) < 0 {
			v = slices.Insert(v, at, Value{Name: other.Name, Text: none})
		}
		at = v.index(other.Name) + 1
	}
	return v
}

func withFormer(now, before values) values {
	now = now.including(before)
	for i, v := range now {
		if former := cmp.Or(before.text(v.Name), none); former != v.Text {
			now[i].Former = former
		}
	}
	return now
}

// values returns those of the row itself. It is Modified if one of them changes.
func (m *moment) values(id ID) (v values) {
	s := id.Subject()
	switch f := id.field(); {
	case id.IsZnode():
		return znodeValues(m.znodes.Znode(string(id)))
	case id == Controller:
		return m.controllerValues()
	case s.Kind == model.NoSubject && m.whyUnknown(f) != "":
		v.add("", unknown)
	case s.Kind == model.NoSubject:
		v.add("", f.membersText(m.members(f)))
	case f.name == ineligible:
		v.add("", m.view.IneligibleReason(s.Topic).Text())
	case f.name == offlineDirs:
		v.add("", model.Plural(m.view.OnOfflineDirs(s.Broker), "replica"))
	case !id.isMember():
		return m.subjectValues(s)
	}
	return v
}

func (m *moment) controllerValues() (v values) {
	if m.inferred && m.controller.Status != model.ControllerActive && m.controller.ID <= 0 {
		v.add("activeControllerId", unknown)
	} else {
		v.add("activeControllerId", itoa(m.controller.ID))
	}
	if m.unaware {
		return v
	}
	if m.inferred {
		v.addIf(m.controller.Epoch > 0, "epoch", itoa(m.controller.Epoch))
		return v
	}
	v.add("epoch", itoa(m.view.Epoch))
	v.add("epochZkVersion", itoa(m.view.EpochZkVersion))
	return v
}

// subjectValues is empty if the controller remembers nothing of the subject.
func (m *moment) subjectValues(s model.Subject) (v values) {
	const partitionValues = 9 // usually
	p := m.partition(s)
	switch t := m.topic(s.Topic); {
	case s.Kind == model.BrokerSubject && m.isOfLogs() && m.view.Broker(s.Broker) == nil:
		v.add("registered", unknown)
	case s.Kind == model.BrokerSubject:
		return brokerValues(m.view.Broker(s.Broker))
	case s.Kind == model.TopicSubject && t != nil:
		v = topicValues(t.ID, t.PartitionCount())
		v.addIf(t.Unreadable != "", "unreadable", t.Unreadable)
	case p == nil:
	case s.Kind == model.PartitionSubject:
		v = make(values, 0, partitionValues)
		v.add(State, m.stateText(s.Topic, p.State))
		if m.knowsLeadership(p) {
			v.addLeadership(p.Leadership)
		} else {
			v.add("leader", unknown)
		}
		v.addAssignment(p.Assignment)
		v.addIf(!m.isOfLogs() || p.Reassigning, "reassigning", model.YesNo(p.Reassigning))
		v.addIf(p.Unreadable != "", "unreadable", p.Unreadable)
	default:
		r, _ := p.Replica(s.Broker)
		v.add(State, m.stateText(s.Topic, r.State))
		v.addIf(r.OfflineDir, "log directory", "failed")
		v.addIf(r.DeletionError != model.ErrNone, "deletion error", r.DeletionError.String())
	}
	return v
}

// knowsLeadership is false if a partition may have a leader of which kstate has not heard.
func (m *moment) knowsLeadership(p *model.Partition) bool {
	return p.Leadership != nil || (p.Unreadable == "" && !m.isOfLogs())
}

func (m *moment) stateText(topic string, state fmt.Stringer) string {
	if m.hidesStates(topic) || (m.inferred && state.String() == "") {
		return unknown
	}
	return state.String()
}

func topicValues(id model.Uuid, partitions int) (v values) {
	v.addIf(!id.IsZero(), "topic id", id.String())
	v.add("partitions", itoa(partitions))
	return v
}

func (v *values) addLeadership(l *model.LeaderIsrAndControllerEpoch) {
	if l == nil {
		v.add("leader", none)
		return
	}
	v.add("leader", itoa(l.Leader))
	v.add("ISR", model.JoinIDs(l.ISR))
	v.add("leader epoch", epochText(l.LeaderEpoch))
	v.add("partition epoch", epochText(l.PartitionEpoch))
	v.add("controller epoch", epochText(l.ControllerEpoch))
	v.add("recovery", l.Recovery.String())
}

// epochText takes -1 for an epoch that a log does not name.
func epochText(epoch int32) string {
	if epoch == -1 {
		return unknown
	}
	return itoa(epoch)
}

func (v *values) addAssignment(a *model.ReplicaAssignment) {
	a = cmp.Or(a, &model.ReplicaAssignment{})
	v.add("assignment", model.JoinIDs(a.Replicas))
	v.addIf(a.IsBeingReassigned(), "adding", model.JoinIDs(a.Adding))
	v.addIf(a.IsBeingReassigned(), "removing", model.JoinIDs(a.Removing))
}

func brokerValues(b *model.Broker) (v values) {
	v.add("registered", model.YesNo(b != nil))
	if b == nil {
		return v
	}
	var endpoints []string
	for _, e := range b.Endpoints {
		endpoints = append(endpoints, e.String())
	}
	v.addIf(b.Epoch != 0, "broker epoch", itoa(b.Epoch))
	v.addIf(endpoints != nil, "endpoints", strings.Join(endpoints, " "))
	v.addIf(endpoints != nil, "rack", b.Rack) // logs name a broker without its registration
	return v
}

func (m *moment) summary(id ID) string {
	s := id.Subject()
	if s.Kind == model.TopicSubject && !id.isMember() {
		t := m.topic(s.Topic)
		return cmp.Or(t.Unreadable, model.Plural(t.PartitionCount(), "partition"))
	}
	switch v := m.values(id); {
	case id == Controller:
		return "epoch " + cmp.Or(v.text("epoch"), unknown)
	case s.Kind == model.NoSubject, id.isMember():
		return v.text("")
	case s.Kind == model.BrokerSubject:
		return v.text("endpoints")
	case v.text("ISR") != "":
		return "leader " + v.text("leader") + ", ISR " + v.text("ISR") + ", " + v.text(State)
	default:
		return cmp.Or(v.text("unreadable"), v.text(State))
	}
}

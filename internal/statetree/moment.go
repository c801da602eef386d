package statetree

import (
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A moment holds the data behind the tree's rows at one point in time, and says which rows exist
// then. A Tree has one for the present and may have one for the time before the last step.
type moment struct {
	// recorded supplies the controller's status and its queues. Its Znodes may be unmasked, so their
	// data must never be shown: use maskedZnodes.
	recorded *history.Moment

	view               *model.View              // the controller's in-memory state; never nil
	source             viewSource               // where view comes from
	controllerInactive bool                     // kstate's own controller isn't active, so view has nothing to show
	details            *model.ControllerDetails // nil unless the frame shows the present of kstate's own controller

	// maskedZnodes backs the rows of the znodes. It is nil unless recorded.Znodes has its secrets masked.
	maskedZnodes Znodes

	cache momentCache
}

// A momentCache holds the results that a moment has computed on demand.
type momentCache struct {
	lastTopic *model.Topic // consecutive rows are usually about the same topic
	members   map[*field]Children
	groups    groupsByField
}

func newMoment(f *frame.Frame, recorded *history.Moment) *moment {
	frameAtMoment := frame.Frame{Mode: f.Mode, View: recorded.View, Controller: recorded.Controller}
	maskedZnodes, _ := recorded.Znodes.(Znodes)
	return &moment{
		recorded:           recorded,
		view:               frameAtMoment.Cluster(),
		source:             viewSourceOf(f),
		controllerInactive: frameAtMoment.HasNoControllerState(),
		details:            f.ControllerDetails,
		maskedZnodes:       maskedZnodes,
		cache:              momentCache{members: map[*field]Children{}, groups: groupsByField{}},
	}
}

// has reports whether a row exists at this moment.
func (m *moment) has(id ID) bool { return m.children(id.Parent()).Has(id.key()) }

// children returns the keys of a row's children. It defines the shape of the tree, which the
// comment on ID illustrates.
func (m *moment) children(id ID) Children {
	switch {
	case id == Root:
		return keyList{Root, topLevelKeys}
	case id.IsZnode() && m.maskedZnodes != nil:
		return m.maskedZnodes.Children(string(id))
	case id.IsZnode(), m.controllerInactive:
		return NoChildren
	case id == Controller:
		return fieldKeys
	}

	s := id.Subject()
	switch id.kind() {
	case fieldRow:
		return m.members(id.field())
	case groupRow:
		return m.groupMembers(id.field(), id.key())
	case memberRow:
		if s.Kind == model.TopicSubject {
			return m.awaitedReplicas(s.Topic)
		}
	case subjectRow:
		if s.Kind == model.TopicSubject && m.knowsTopic(s.Topic) {
			return partitions{m.topic(s.Topic)}
		}
		if s.Kind == model.PartitionSubject && m.knowsTopic(s.Topic) && isAssigned(m.partition(s)) {
			return replicas{m.partition(s)}
		}
	}
	return NoChildren
}

// members returns the children of a field's row, and caches them.
func (m *moment) members(f *field) Children {
	if cached := m.cache.members[f]; cached != nil {
		return cached
	}

	var members Children
	switch {
	case f.isGrouped():
		members = m.groupKeys(f)
	case f.isList() && m.isInferred():
		members = NoChildren
	case f.isList():
		members = f.list(m)
	default:
		members = f.set(m.view)
	}
	m.cache.members[f] = members
	return members
}

// partition returns the partition that s names or belongs to, or nil.
func (m *moment) partition(s model.Subject) *model.Partition {
	if t := m.topic(s.Topic); t != nil {
		return t.Partition(s.Partition)
	}
	return nil
}

// topic returns the named topic, or nil. It also returns a topic that has left allTopics, if some
// of its states remain.
func (m *moment) topic(name string) *model.Topic {
	if m.cache.lastTopic == nil || m.cache.lastTopic.Name != name {
		m.cache.lastTopic = m.view.Topic(name)
	}
	return m.cache.lastTopic
}

// knowsTopic reports whether a topic is in allTopics.
func (m *moment) knowsTopic(name string) bool {
	t := m.topic(name)
	return t != nil && t.Known
}

package statetree

import "kstate/model"

// Znodes are those of a moment in a model.Inspection. They have no secrets.
type Znodes interface {
	model.Znodes
	Children(path string) Children
	// IsMasked reports whether a znode's data was replaced, in whole or in part.
	IsMasked(path string) bool
	// Shares reports whether two trees have one subtree at a path. If not, they may still be equal there.
	Shares(other Znodes, path string) bool
}

// moment is the tree at one time.
type moment struct {
	view       *model.View
	controller model.ControllerStatus
	znodes     Znodes // nil if they are not known
	inferred   bool   // the controller is not kstate's own
	ofZnodes   bool   // the view follows from the znodes alone
	unaware    bool   // kstate is not the controller, and so remembers nothing

	lastTopic *model.Topic        // most rows are about the same topic as the one before
	sets      map[*field]Children // that have been asked for
}

// FollowsZnodes reports whether the view of a frame was made from znodes, and not from a controller's memory or logs.
func FollowsZnodes(f *model.Frame) bool {
	return f.Mode.Beside() && (f.Past == nil || !f.Past.NoZnodes)
}

func newMoment(f *model.Frame, m *model.Moment) *moment {
	then := model.Frame{Mode: f.Mode, View: m.View, Controller: m.Controller}
	znodes, _ := m.Znodes.(Znodes)
	return &moment{
		view:       then.Cluster(),
		controller: m.Controller,
		znodes:     znodes,
		inferred:   f.Mode.Beside(),
		ofZnodes:   FollowsZnodes(f),
		unaware:    then.Unaware(),
		sets:       map[*field]Children{},
	}
}

func (m *moment) has(id ID) bool { return m.children(id.Parent()).Has(id.key()) }

func (m *moment) children(id ID) Children {
	switch {
	case id == Root:
		return few{Root, tops}
	case id.IsZnode() && m.znodes != nil:
		return m.znodes.Children(string(id))
	case id.IsZnode(), m.unaware, id.isMember():
		return NoChildren
	case id == Controller:
		return fieldKeys()
	}
	switch s := id.Subject(); {
	case s.Kind == model.NoSubject:
		return m.members(id.field())
	case s.Kind == model.TopicSubject && m.knowsTopic(s.Topic):
		return partitions{m.topic(s.Topic)}
	case s.Kind == model.PartitionSubject && m.knowsTopic(s.Topic) && isAssigned(m.partition(s)):
		return replicas{m.partition(s)}
	}
	return NoChildren
}

func (m *moment) members(f *field) Children {
	if m.sets[f] == nil {
		m.sets[f] = f.members(m.view)
	}
	return m.sets[f]
}

func (m *moment) partition(s model.Subject) *model.Partition {
	if t := m.topic(s.Topic); t != nil {
		return t.Partition(s.Partition)
	}
	return nil
}

// topic also returns one that has left allTopics, if states of it remain.
func (m *moment) topic(name string) *model.Topic {
	if m.lastTopic == nil || m.lastTopic.Name != name {
		m.lastTopic = m.view.Topic(name)
	}
	return m.lastTopic
}

func (m *moment) knowsTopic(name string) bool {
	t := m.topic(name)
	return t != nil && t.Known
}

// hidesStates reports whether the states of a topic's partitions and replicas are unknown. Those of a deletion
// leave no trace in ZooKeeper.
func (m *moment) hidesStates(topic string) bool { return m.ofZnodes && m.view.IsQueued(topic) }

// isOfLogs reports whether the view has only what a controller has happened to mention.
func (m *moment) isOfLogs() bool { return m.inferred && !m.ofZnodes }

func (m *moment) isUnreadable(path string) bool {
	return m.znodes != nil && m.znodes.Znode(path).Err != ""
}

// whyUnknown is empty unless a field lacks members only because kstate cannot see them.
func (m *moment) whyUnknown(f *field) string {
	switch {
	case !m.inferred || m.members(f).Len() > 0:
	case m.isOfLogs():
		return "the records name no member"
	case f.source == "":
		return "only the cluster's own controller has this"
	case m.isUnreadable(f.source):
		return f.source + " cannot be read"
	}
	return ""
}

// shares reports whether it is certain, without a comparison, that two moments are equal in and below a row. Frozen
// views and trees share what has not changed.
func (m *moment) shares(other *moment, id ID) bool {
	if id.IsZnode() {
		return m.znodes.Shares(other.znodes, string(id))
	}
	s := id.Subject()
	switch {
	case s.Topic == "", id.isMember(), m.hidesStates(s.Topic) != other.hidesStates(s.Topic):
		return false
	case s.Kind == model.TopicSubject:
		return m.topic(s.Topic) == other.topic(s.Topic)
	}
	return m.partition(s) == other.partition(s) && m.knowsTopic(s.Topic) == other.knowsTopic(s.Topic)
}

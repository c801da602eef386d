package statetree

import "kstate/model"

// Znodes is a snapshot of the znode tree in a model.Inspection, with secrets masked.
type Znodes interface {
	model.Znodes
	Children(path string) Children
	// IsMasked reports whether a znode's data was replaced, in whole or in part.
	IsMasked(path string) bool
	// Touched lists at least the paths at which an earlier tree differs, in any order.
	Touched(before Znodes) []string
}

// A moment holds the data behind the tree's rows at one point in time.
type moment struct {
	*model.Moment
	view       *model.View // is never nil
	term       *model.Term // nil unless it is the present of kstate's own controller
	znodes     Znodes      // nil if they are not known, or not masked
	inferred   bool        // the controller is not kstate's own
	fromZnodes bool        // the view follows from the znodes alone
	noState    bool        // kstate is not the controller, and so remembers nothing

	lastTopic    *model.Topic        // most rows are about the same topic as the one before
	membersCache map[*field]Children // that have been asked for
	grouping     grouping
}

// FollowsZnodes reports whether f's view of the cluster was inferred from znodes rather than taken
// from a controller's in-memory state or from logs.
func FollowsZnodes(f *model.Frame) bool {
	return f.Mode.Beside() && (f.Past == nil || !f.Past.NoZnodes)
}

// MomentOf returns the parts of f that are needed to build a tree.
func MomentOf(f *model.Frame) *model.Moment {
	return &model.Moment{View: f.View, Znodes: f.Znodes, Controller: f.Controller,
		Event: f.Event, Queue: f.Queue, QueueLen: f.QueueLen, Open: f.Open, Channels: f.Channels}
}

func newMoment(f *model.Frame, m *model.Moment) *moment {
	then := model.Frame{Mode: f.Mode, View: m.View, Controller: m.Controller}
	znodes, _ := m.Znodes.(Znodes)
	return &moment{
		view:         then.Cluster(),
		Moment:       m,
		term:         f.Term,
		grouping:     grouping{},
		znodes:       znodes,
		inferred:     f.Mode.Beside(),
		fromZnodes:   FollowsZnodes(f),
		noState:      then.Unaware(),
		membersCache: map[*field]Children{},
	}
}

func (m *moment) has(id ID) bool { return m.children(id.Parent()).Has(id.key()) }

func (m *moment) children(id ID) Children {
	switch {
	case id == Root:
		return keyList{Root, topLevelKeys}
	case id.IsZnode() && m.znodes != nil:
		return m.znodes.Children(string(id))
	case id.IsZnode(), m.noState:
		return NoChildren
	case id == Controller:
		return fieldKeys
	}
	s := id.Subject()
	switch kind := id.kind(); {
	case kind == fieldRow:
		return m.members(id.field())
	case kind == groupRow:
		return m.groupMembers(id.field(), id.key())
	case kind == memberRow && s.Kind == model.TopicSubject:
		return m.awaitedReplicas(s.Topic)
	case kind != subjectRow:
	case s.Kind == model.TopicSubject && m.knowsTopic(s.Topic):
		return partitions{m.topic(s.Topic)}
	case s.Kind == model.PartitionSubject && m.knowsTopic(s.Topic) && isAssigned(m.partition(s)):
		return replicas{m.partition(s)}
	}
	return NoChildren
}

func (m *moment) members(f *field) Children {
	switch {
	case m.membersCache[f] != nil:
	case f.groupOf != nil:
		m.membersCache[f] = m.groupKeys(f)
	case f.list != nil && m.inferred:
		m.membersCache[f] = NoChildren
	case f.list != nil:
		m.membersCache[f] = f.list(m)
	default:
		m.membersCache[f] = f.members(m.view)
	}
	return m.membersCache[f]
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
func (m *moment) hidesStates(topic string) bool {
	return m.fromZnodes && m.view.IsQueued(topic) && !m.view.InferredDeletions.Has(topic)
}

// hidesState is hidesStates for one state. Only that of the partitions does not depend on the brokers' responses.
func (m *moment) hidesState(topic, state string) bool {
	return m.hidesStates(topic) || (m.view.DoubtedDeletions.Has(topic) && state != model.NonExistentPartition.String())
}

// isFromLogs reports whether the view has only what a controller has happened to mention.
func (m *moment) isFromLogs() bool { return m.inferred && !m.fromZnodes }

// mayLackPartitions reports whether the cluster may have partitions that are not in the view.
func (m *moment) mayLackPartitions() bool {
	unreadableTopics, _ := m.view.UnreadableCounts()
	return m.isFromLogs() || unreadableTopics > 0
}

// isUnreadable shows no data, so it also takes the unmasked znodes of a frame.
func (m *moment) isUnreadable(path string) bool {
	return m.Znodes != nil && m.Znodes.Znode(path).Err != ""
}

// whyUnknown is empty unless a field lacks members only because kstate cannot see them.
func (m *moment) whyUnknown(f *field) string {
	switch {
	case !m.inferred && f.list != nil && f.list(m).total == unknown:
		return "it was not recorded for this moment"
	case !m.inferred || m.members(f).Len() > 0:
	case m.isFromLogs() && f.list == nil:
		return "the records mention no members"
	case f.id == deletionStarted && m.view.InferredDeletions.Len() == m.view.TopicsToBeDeleted.Len() && m.view.InferredDeletions.Len() > 0:
	case f.sourceZnode == "":
		return "only the real controller knows this"
	case m.isUnreadable(f.sourceZnode):
		return f.sourceZnode + " cannot be read"
	}
	return ""
}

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

// A viewSource says where a view of the controller's in-memory state comes from. That decides
// whether something that the view lacks is really absent or merely unknown.
type viewSource uint8

const (
	fromController viewSource = iota // kstate's own controller
	fromZnodes                       // inferred from the znodes, while another controller runs
	fromLogs                         // only what another controller's logs happen to mention
)

// A moment holds the data behind the tree's rows at one point in time. A Tree has one for the
// present and may have one for the time before the last step.
type moment struct {
	*model.Moment

	// The controller's in-memory state.
	view               *model.View // never nil
	source             viewSource
	controllerInactive bool        // kstate's own controller isn't active, so there is no state to show
	term               *model.Term // nil unless the frame shows the present of kstate's own controller

	// maskedZnodes is the embedded Moment's snapshot if its secrets are masked, and nil otherwise.
	maskedZnodes Znodes

	// Caches, which are filled on demand.
	lastTopic    *model.Topic // consecutive rows are usually about the same topic
	membersCache map[*field]Children
	groupsCache  groupsByField
}

// FollowsZnodes reports whether f's view of the cluster was inferred from znodes rather than taken
// from a controller's in-memory state or from logs.
func FollowsZnodes(f *model.Frame) bool {
	return f.Mode.Beside() && (f.Past == nil || !f.Past.NoZnodes)
}

// MomentOf returns the parts of f that are needed to build a tree.
func MomentOf(f *model.Frame) *model.Moment {
	return &model.Moment{
		View:       f.View,
		Znodes:     f.Znodes,
		Controller: f.Controller,
		Event:      f.Event,
		Queue:      f.Queue,
		QueueLen:   f.QueueLen,
		Open:       f.Open,
		Channels:   f.Channels,
	}
}

func newMoment(f *model.Frame, m *model.Moment) *moment {
	frameAtMoment := model.Frame{Mode: f.Mode, View: m.View, Controller: m.Controller}
	maskedZnodes, _ := m.Znodes.(Znodes)
	return &moment{
		Moment:             m,
		view:               frameAtMoment.Cluster(),
		source:             viewSourceOf(f),
		controllerInactive: frameAtMoment.Unaware(),
		term:               f.Term,
		maskedZnodes:       maskedZnodes,
		membersCache:       map[*field]Children{},
		groupsCache:        groupsByField{},
	}
}

func viewSourceOf(f *model.Frame) viewSource {
	switch {
	case !f.Mode.Beside():
		return fromController
	case FollowsZnodes(f):
		return fromZnodes
	}
	return fromLogs
}

// isInferred reports whether kstate only observes the controller, through znodes or logs.
func (m *moment) isInferred() bool { return m.source != fromController }

// has reports whether a row exists at this moment.
func (m *moment) has(id ID) bool { return m.children(id.Parent()).Has(id.key()) }

// children returns the keys of a row's children. It defines the shape of the tree.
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
	if cached := m.membersCache[f]; cached != nil {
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
	m.membersCache[f] = members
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
	if m.lastTopic == nil || m.lastTopic.Name != name {
		m.lastTopic = m.view.Topic(name)
	}
	return m.lastTopic
}

// knowsTopic reports whether a topic is in allTopics.
func (m *moment) knowsTopic(name string) bool {
	t := m.topic(name)
	return t != nil && t.Known
}

// isDeletionUntracked reports whether the states of a topic's partitions and replicas are unknown. A
// deletion's states leave no trace in ZooKeeper, so an observer knows them only if it has inferred
// the deletion's progress.
func (m *moment) isDeletionUntracked(topic string) bool {
	return m.source == fromZnodes && m.view.IsQueued(topic) && !m.view.InferredDeletions.Has(topic)
}

// isStateUnknown is like isDeletionUntracked for one state. If it is uncertain which brokers have responded to
// a deletion, only NonExistentPartition is shown, because it doesn't depend on their responses.
func (m *moment) isStateUnknown(topic, state string) bool {
	if m.isDeletionUntracked(topic) {
		return true
	}
	return m.view.DoubtedDeletions.Has(topic) && state != model.NonExistentPartition.String()
}

// mayLackPartitions reports whether the cluster may have partitions that are not in the view.
func (m *moment) mayLackPartitions() bool {
	unreadableTopics, _ := m.view.UnreadableCounts()
	return m.source == fromLogs || unreadableTopics > 0
}

// isUnreadable reports whether reading a znode has failed. That reveals no data, so it uses the
// embedded Moment's snapshot, which may be unmasked.
func (m *moment) isUnreadable(path string) bool {
	return m.Znodes != nil && m.Znodes.Znode(path).Err != ""
}

// whyUnknown explains why kstate can't see a field's members. It returns "" if the field has
// members or is known to be empty.
func (m *moment) whyUnknown(f *field) string {
	if !m.isInferred() {
		if f.isList() && f.list(m).total == unknown {
			return "it was not recorded for this moment"
		}
		return ""
	}
	if m.members(f).Len() > 0 {
		return ""
	}

	switch {
	case m.source == fromLogs && !f.isList():
		return "the records mention no members"
	case f.id == deletionStarted && m.hasInferredAllDeletions():
		return ""
	case f.sourceZnode == "":
		return "only the real controller knows this"
	case m.isUnreadable(f.sourceZnode):
		return f.sourceZnode + " cannot be read"
	}
	return ""
}

// hasInferredAllDeletions reports whether there are queued topics and kstate has inferred the
// progress of each.
func (m *moment) hasInferredAllDeletions() bool {
	inferred := m.view.InferredDeletions.Len()
	return inferred > 0 && inferred == m.view.TopicsToBeDeleted.Len()
}

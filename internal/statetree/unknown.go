package statetree

import (
	"kstate/model"
	"kstate/model/frame"
)

// When another controller runs the cluster, kstate only observes it and has to infer its in-memory
// state. This file decides what such an observer can't know, so that the tree shows it as "unknown"
// instead of as absent or empty.

// A viewSource says where a view of the controller's in-memory state comes from.
type viewSource uint8

const (
	fromController viewSource = iota // kstate's own controller
	fromZnodes                       // inferred from the znodes, while another controller runs
	fromLogs                         // only what another controller's logs happen to mention
)

func viewSourceOf(f *frame.Frame) viewSource {
	observesOnly := f.Mode.Observes()
	switch {
	case !observesOnly:
		return fromController
	case FollowsZnodes(f):
		return fromZnodes
	}
	return fromLogs
}

// isInferred reports whether kstate only observes the controller, through znodes or logs.
func (m *moment) isInferred() bool { return m.source != fromController }

// isDeletionUntracked reports whether a topic is queued for deletion and kstate can't tell how far
// the deletion has got. ZooKeeper doesn't store the states that a deletion goes through, so an
// observer knows them only if it has inferred the deletion's progress.
func (m *moment) isDeletionUntracked(topic string) bool {
	return m.source == fromZnodes && m.view.IsQueued(topic) && !m.view.InferredDeletions.Has(topic)
}

// isStateUnknown reports whether the state that the view has for one of a topic's partitions or
// replicas may be wrong, because the topic is being deleted.
func (m *moment) isStateUnknown(topic, state string) bool {
	if m.isDeletionUntracked(topic) {
		return true
	}

	// kstate may follow a deletion without knowing which brokers have responded to it.
	// NonExistentPartition is the only state that doesn't depend on their responses.
	responsesUnknown := m.view.DoubtedDeletions.Has(topic)
	return responsesUnknown && state != model.NonExistentPartition.String()
}

// mayLackPartitions reports whether the cluster may have partitions that are not in the view.
func (m *moment) mayLackPartitions() bool {
	unreadableTopics, _ := m.view.UnreadableCounts()
	return m.source == fromLogs || unreadableTopics > 0
}

// isUnreadable reports whether reading a znode has failed. That reveals no data, so it uses the
// recorded znodes, which may be unmasked.
func (m *moment) isUnreadable(path string) bool {
	return m.recorded.Znodes != nil && m.recorded.Znodes.Znode(path).Err != ""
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

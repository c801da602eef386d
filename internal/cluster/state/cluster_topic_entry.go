package state

import (
	"maps"
	"slices"

	"kstate/internal/util/cow"
)

// A Cluster gathers what it knows about a topic from these znodes, which can arrive in any order:
//
//	/brokers/topics/T                      the replica assignment (applyTopic)
//	/brokers/topics/T/partitions           (applyPartitionsZnode)
//	/brokers/topics/T/partitions/N         (applyPartitionZnode)
//	/brokers/topics/T/partitions/N/state   the leader and ISR (applyState)
//	/admin/delete_topics/T                 the deletion marker (applyDeletionMarker)
//
// The assigned partitions go into the model.Cluster, and everything else into a topicEntry.

// A topicEntry holds a Cluster's information about a topic, apart from its replica assignment.
type topicEntry struct {
	name string
	gen  uint64 // the Cluster.gen in which this copy was made

	// The topic's znode and the znodes that refer to it.
	exists            bool  // its znode exists, readable or not
	czxid             int64 // the zxid that created its znode
	version           int32 // the data version of its znode
	oldFormat         bool  // see isOldFormat
	hasDeletionMarker bool  // it has a deletion marker in /admin/delete_topics
	settings          settings

	// The "partitions" znode below the topic's, and its descendants.
	hasPartitionsZnode bool                   // that znode exists, so a controller has worked on the topic
	whyStatesHidden    string                 // set if that znode can't be read
	partitionZnodes    []int32                // the partitions that have a znode, in ascending order
	strays             map[int32]decodedState // the states of partitions that are not in the assignment

	// These times are Unix milliseconds by ZooKeeper's clock.
	writtenAt      int64 // the last write to the topic's znode
	writtenBelowAt int64 // the last write to any znode below it

	// These are 0 if the source has no zxids.
	stateZxid       int64 // the last write to a partition state
	partitionsCzxid int64 // the creation of the "partitions" znode

	// Confluent observers; see markObservers.
	observers    map[int32][]int32 // by partition, as listed in the topic's znode
	hasObservers bool              // some partitions may have observers recorded
}

// findTopic returns the named topic's entry, or nil if there is none. The caller must not modify it.
func (s *Cluster) findTopic(name string) *topicEntry {
	entry, _ := cow.Get(&s.topics, name)
	return entry
}

// editTopic returns a modifiable entry for the named topic, creating it if necessary. Call
// dropIfEmpty to remove an entry that has become empty.
func (s *Cluster) editTopic(name string) *topicEntry {
	entry := s.findTopic(name)
	switch {
	case entry == nil:
		entry = &topicEntry{}
	case entry.gen == s.gen:
		return entry
	default:
		// The entry dates from before the last Fork, so another Cluster may share it.
		entry = new(*entry)
		entry.partitionZnodes = slices.Clone(entry.partitionZnodes)
		entry.strays = maps.Clone(entry.strays)
	}

	entry.gen = s.gen
	entry.name = cow.Put(&s.topics, s.gen, name, entry)
	return entry
}

// dropIfEmpty removes a topic's entry once none of its znodes are left.
func (s *Cluster) dropIfEmpty(entry *topicEntry) {
	hasDescendants := entry.hasPartitionsZnode || len(entry.partitionZnodes) > 0 || len(entry.strays) > 0
	hasConfig := entry.settings.node != nil
	if !entry.exists && !entry.hasDeletionMarker && !hasDescendants && !hasConfig {
		cow.Remove(&s.topics, s.gen, entry.name)
	}
}

// stateIfNotFound returns the value to use for a partition whose state znode was not found. This is
// normally the zero value. If the topic's partitions znode is unreadable, the state may still
// exist, so the result is marked as unreadable.
func (t *topicEntry) stateIfNotFound() decodedState {
	return decodedState{whyUnreadable: t.whyStatesHidden, readFailed: t.whyStatesHidden != ""}
}

// keepStrayState stores the state of partition n, which is not in the assignment.
func (t *topicEntry) keepStrayState(n int32, state decodedState) {
	if t.strays == nil {
		t.strays = map[int32]decodedState{}
	}
	t.strays[n] = state
}

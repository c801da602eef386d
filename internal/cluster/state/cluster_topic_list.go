package state

import (
	"iter"
	"slices"

	"kstate/model"
)

// A TopicStatus summarizes a topic's znode and deletion marker.
type TopicStatus struct {
	Name     string
	Exists   bool   // its znode exists
	Deleting bool   // it has a deletion marker
	Why      string // why its znode can't be read, or empty
}

// Topics returns an iterator over the topics in name order, including those that have only a
// deletion marker.
func (s *Cluster) Topics() iter.Seq[TopicStatus] {
	return func(yield func(TopicStatus) bool) {
		v := s.View()
		markerOnly := slices.DeleteFunc(v.TopicsToBeDeleted.Slice(), v.KnowsTopic)

		// Both lists are sorted by name, so merge them.
		for t := range v.Topics() {
			for len(markerOnly) > 0 && markerOnly[0] < t.Name {
				if !yield(TopicStatus{Name: markerOnly[0], Deleting: true}) {
					return
				}
				markerOnly = markerOnly[1:]
			}
			if !yield(TopicStatus{Name: t.Name, Exists: true, Deleting: v.IsQueued(t.Name), Why: t.Unreadable}) {
				return
			}
		}
		for _, name := range markerOnly {
			if !yield(TopicStatus{Name: name, Deleting: true}) {
				return
			}
		}
	}
}

// Orphans returns the topic's partitions that have a znode but are missing from its assignment. It
// returns nil if the assignment can't be read.
func (s *Cluster) Orphans(topic string) []int32 {
	entry := s.findTopic(topic)
	if entry == nil || !entry.exists || s.cluster.Topic(topic).Unreadable != "" {
		return nil
	}

	var orphans []int32
	for _, n := range entry.partitionZnodes {
		if p := s.cluster.Partition(model.TP(topic, n)); p == nil || p.Assignment == nil {
			orphans = append(orphans, n)
		}
	}
	return orphans
}

// TopicCzxid returns the zxid that created the topic's znode, or 0. It distinguishes the topic from
// earlier or later topics with the same name.
func (s *Cluster) TopicCzxid(name string) int64 {
	if entry := s.findTopic(name); entry != nil && entry.exists {
		return entry.czxid
	}
	return 0
}

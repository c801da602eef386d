package state

import (
	"slices"

	"kstate/model"
)

// UnstablePaths lists the subtrees of a snapshot that changed each time that they were read, so that they may not agree
// with the rest: topics, partitions, and /brokers/ids for the brokers and the controller. It is sorted.
type UnstablePaths []string

func (c UnstablePaths) has(path string) bool {
	_, found := slices.BinarySearch(c, path)
	return found
}

// Members tells whether brokers or controllers kept coming and going.
func (c UnstablePaths) Members() bool { return c.has(model.BrokerIDsPath) }

// Topic tells whether a topic kept changing as a whole.
func (c UnstablePaths) Topic(name string) bool { return c != nil && c.has(model.TopicPath(name)) }

// Partition tells whether a partition kept changing, alone or with its topic.
func (c UnstablePaths) Partition(tp model.TopicPartition) bool {
	return c != nil && (c.Topic(tp.Topic) || c.has(model.TopicPartitionPath(tp)))
}

// Only keeps the topics and partitions that matter to a question. The brokers matter to all.
func (c UnstablePaths) Only(matters func(model.ZnodeRef) bool) (out UnstablePaths) {
	for _, path := range c {
		if path == model.BrokerIDsPath || matters(model.ParsePath(path)) {
			out = append(out, path)
		}
	}
	return out
}

// String is a sentence that names the first few.
func (c UnstablePaths) String() string {
	const named = 5
	names := make([]string, len(c))
	for i, path := range c {
		switch ref := model.ParsePath(path); ref.Kind {
		case model.TopicZnode:
			names[i] = ref.Topic
		case model.TopicPartitionZnode:
			names[i] = ref.TopicPartition().String()
		default:
			names[i] = "the brokers or the controller"
		}
	}
	return model.Printable(model.FirstOf(names, named, ", ")) + " kept changing while the cluster was being read"
}

// UnstablePaths is that of the snapshot.
func (s *Cluster) UnstablePaths() UnstablePaths { return s.unstable }

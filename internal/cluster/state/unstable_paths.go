package state

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// UnstablePaths is a sorted list of the subtrees that changed every time kstate read them. These
// may be inconsistent with the rest of a snapshot. Each entry is a topic's path, a partition's path
// or /brokers/ids. The entry /brokers/ids stands for the controller as well as the brokers.
type UnstablePaths []string

func (c UnstablePaths) has(path string) bool {
	_, found := slices.BinarySearch(c, path)
	return found
}

// Members reports whether the set of brokers or the controller kept changing.
func (c UnstablePaths) Members() bool { return c.has(znode.BrokerIDsPath) }

// Topic reports whether the named topic as a whole kept changing.
func (c UnstablePaths) Topic(name string) bool { return c != nil && c.has(znode.TopicPath(name)) }

// Partition reports whether tp or its whole topic kept changing.
func (c UnstablePaths) Partition(tp model.TopicPartition) bool {
	return c != nil && (c.Topic(tp.Topic) || c.has(znode.TopicPartitionPath(tp)))
}

// Only returns the topic and partition paths for which matters returns true. It always keeps /brokers/ids.
func (c UnstablePaths) Only(matters func(znode.Ref) bool) (kept UnstablePaths) {
	for _, path := range c {
		if path == znode.BrokerIDsPath || matters(znode.ParsePath(path)) {
			kept = append(kept, path)
		}
	}
	return kept
}

// String returns a sentence naming the first few items that kept changing.
func (c UnstablePaths) String() string {
	const maxNamed = 5

	names := make([]string, len(c))
	for i, path := range c {
		switch ref := znode.ParsePath(path); ref.Kind {
		case znode.TopicKind:
			names[i] = ref.Topic
		case znode.TopicPartitionKind:
			names[i] = ref.TopicPartition().String()
		default:
			names[i] = "the brokers or the controller"
		}
	}
	return text.Printable(text.FirstOf(names, maxNamed, ", ")) + " kept changing while the cluster was being read"
}

// UnstablePaths returns the subtrees that kept changing while the snapshot was being read.
func (s *Cluster) UnstablePaths() UnstablePaths { return s.unstable }

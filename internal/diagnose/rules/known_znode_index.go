package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file lists a cluster's znodes and topics. The lists come from reading all of ZooKeeper, so they
// are empty when the rules check a controller's in-memory state instead.

// A znodeIndex groups all znodes other than those for topics, topic configs and partitions. Each list is
// sorted by path.
type znodeIndex struct {
	byKind   map[znode.Kind][]*model.Znode
	byParent map[string][]*model.Znode // keyed by the parent's path
	errors   []state.ZnodeError        // for all znodes, including those that aren't indexed
}

// indexZnodes builds the index. Other code calls c.indexedZnodes, which caches it.
func (c *knownCluster) indexZnodes() *znodeIndex {
	index := &znodeIndex{
		byKind:   map[znode.Kind][]*model.Znode{},
		byParent: map[string][]*model.Znode{},
	}
	for _, z := range c.znodes.Znodes() {
		kind := znode.ParsePath(z.Path).Kind
		index.byKind[kind] = append(index.byKind[kind], z)

		parent := znode.ParentPath(z.Path)
		index.byParent[parent] = append(index.byParent[parent], z)
	}
	index.errors = c.znodes.ZnodeErrors()
	return index
}

// znodesOf returns the indexed znodes of the given kind, sorted by path.
func (c *knownCluster) znodesOf(kind znode.Kind) []*model.Znode {
	return c.indexedZnodes().byKind[kind]
}

// unparsableZnodesOf returns the errors for znodes of the given kind that were read, but whose content is wrong.
func (c *knownCluster) unparsableZnodesOf(kind znode.Kind) (errs []state.ZnodeError) {
	for _, znodeErr := range c.indexedZnodes().errors {
		if !znodeErr.ReadFailed && znode.ParsePath(znodeErr.Path).Kind == kind {
			errs = append(errs, znodeErr)
		}
	}
	return errs
}

// listTopics returns all topics in name order, including any that exist only as a deletion request.
// Other code calls c.topics, which caches the list.
func (c *knownCluster) listTopics() []state.TopicStatus {
	topics := make([]state.TopicStatus, 0, c.view.TopicCount)
	return slices.AppendSeq(topics, c.znodes.Topics())
}

// hasNoBrokersOrTopics reports whether the cluster has no brokers and no topics, not even one that is
// only a deletion request.
func (c *knownCluster) hasNoBrokersOrTopics() bool {
	return len(c.view.Brokers()) == 0 && c.view.TopicCount == 0 && len(c.topics()) == 0
}

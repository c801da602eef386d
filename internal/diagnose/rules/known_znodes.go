package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file reads individual znodes, and lists znodes by kind.

// lookup reports whether the znode at path exists and, if so, its version.
func (c *knownCluster) lookup(path string) state.ZnodeInfo { return c.reader.Lookup(path) }

// isKnownToBeAbsent reports whether there is no znode at path. It returns false if the lookup fails.
func (c *knownCluster) isKnownToBeAbsent(path string) bool {
	info := c.lookup(path)
	return !info.Exists && info.Err == ""
}

// isUnparsableZnode reports whether the znode at path was read but couldn't be decoded.
func (c *knownCluster) isUnparsableZnode(path string) bool {
	znodeErr, ok := c.znodes.ZnodeError(path)
	return ok && !znodeErr.ReadFailed
}

// readZnode returns the znode at path, including its contents. It returns false if the znode is missing
// or unreadable.
func (c *knownCluster) readZnode(path string) (model.Znode, bool) {
	z, ok := c.reader.Znode(path)
	if !ok || z.Err != "" {
		// Leave out z.Err, so that kstate's own error isn't mistaken for one that the controller gets.
		return model.Znode{Path: path}, false
	}
	return z, true
}

// countChildren returns the number of children of the znode at path, or -1 if it is unknown.
func (c *knownCluster) countChildren(path string) int {
	if c.lookup(path).Err != "" {
		return -1
	}
	return c.reader.childCount(path)
}

// content returns the data in the znode at path, or nil if the znode is missing or unreadable.
func (c *knownCluster) content(path string) []byte {
	z, _ := c.readZnode(path)
	return z.Data
}

// znodeIndex indexes all znodes other than those for topics, topic configs and partitions. Each
// list is sorted by path. The index is empty when checking a controller's in-memory state.
type znodeIndex struct {
	byKind   map[znode.Kind][]*model.Znode
	byParent map[string][]*model.Znode // keyed by the parent's path
	errors   []state.ZnodeError        // for all znodes, including those that aren't indexed
}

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

// unparsable returns the errors for znodes of the given kind that were read, but whose content is wrong.
func (c *knownCluster) unparsable(kind znode.Kind) (errs []state.ZnodeError) {
	for _, znodeErr := range c.indexedZnodes().errors {
		if !znodeErr.ReadFailed && znode.ParsePath(znodeErr.Path).Kind == kind {
			errs = append(errs, znodeErr)
		}
	}
	return errs
}

// listTopics returns all topics in name order, including any that exist only as a deletion request.
// The result is empty when checking a controller's in-memory state.
func (c *knownCluster) listTopics() []state.TopicStatus {
	topics := make([]state.TopicStatus, 0, c.view.TopicCount)
	return slices.AppendSeq(topics, c.znodes.Topics())
}

// isEmpty reports whether the znodes contain no brokers and no topics.
func (c *knownCluster) isEmpty() bool {
	return len(c.view.Brokers()) == 0 && c.view.TopicCount == 0 && len(c.topics()) == 0
}

// describeUnreadable describes what is wrong with the znode at path. It returns the decoding error, without the path,
// if there is one. Otherwise it returns the given reason, which callers take from the model.View.
func (c *knownCluster) describeUnreadable(path, reason string) string {
	if znodeErr, ok := c.znodes.ZnodeError(path); ok && !znodeErr.ReadFailed {
		return znodeErr.Short()
	}
	return text.Printable(reason)
}

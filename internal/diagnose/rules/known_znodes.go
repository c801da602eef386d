package rules

import (
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file reads single znodes by path, and tells when they were written. A znode can fail in two ways:
// ZooKeeper may not return it, or it may be unparsable, meaning that it was read but its data couldn't be decoded.

// lookupZnode reports whether the znode at path exists and, if so, its version.
func (c *knownCluster) lookupZnode(path string) state.ZnodeInfo { return c.reader.Lookup(path) }

// isKnownToBeAbsent reports whether there is no znode at path. It returns false if the lookup fails.
func (c *knownCluster) isKnownToBeAbsent(path string) bool {
	info := c.lookupZnode(path)
	return !info.Exists && info.Err == ""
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

// znodeData returns the data in the znode at path, or nil if the znode is missing or unreadable.
func (c *knownCluster) znodeData(path string) []byte {
	z, _ := c.readZnode(path)
	return z.Data
}

// countChildren returns the number of children of the znode at path, or -1 if it is unknown.
func (c *knownCluster) countChildren(path string) int {
	if c.lookupZnode(path).Err != "" {
		return -1
	}
	return c.reader.childCount(path)
}

// isUnparsableZnode reports whether the znode at path was read but couldn't be decoded.
func (c *knownCluster) isUnparsableZnode(path string) bool {
	znodeErr, ok := c.znodes.ZnodeError(path)
	return ok && !znodeErr.ReadFailed
}

// describeUnreadable says what is wrong with the znode at path. For an unparsable znode, this is the
// decoding error without the path. For any other, it is fallback, which callers take from the model.View.
func (c *knownCluster) describeUnreadable(path, fallback string) string {
	if znodeErr, ok := c.znodes.ZnodeError(path); ok && !znodeErr.ReadFailed {
		return znodeErr.Short()
	}
	return text.Printable(fallback)
}

// timeSinceZnodeWrite returns how long ago the znode at path was last written.
func (c *knownCluster) timeSinceZnodeWrite(path string) (age time.Duration, known bool) {
	if c.facts.Written == nil {
		return 0, false
	}
	return c.znodes.Age(c.facts.Written(path))
}

// timeToLearnOfWrite returns how long a broker has had to learn of the last write to the znode at path. That
// is the time since the write or since the broker registered, whichever was later.
func (c *knownCluster) timeToLearnOfWrite(id int32, path string) (elapsed time.Duration, known bool) {
	if c.facts.Written == nil {
		return 0, false
	}
	return c.znodes.Age(max(c.facts.Written(path), c.znodes.RegisteredAt(id)))
}

// statePredatesController reports whether tp's state is known to have been written before the controller took over.
func (c *knownCluster) statePredatesController(tp model.TopicPartition) bool {
	if c.facts.Written == nil {
		return false
	}
	writtenAt := c.facts.Written(znode.TopicPartitionStatePath(tp)) // 0 if unknown
	return writtenAt > 0 && writtenAt < c.facts.Written(znode.ControllerPath)
}

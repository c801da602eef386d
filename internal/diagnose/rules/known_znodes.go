package rules

import (
	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file reads single znodes by path. A znode can fail in two ways: ZooKeeper may not return it, or
// it may be unparsable, meaning that it was read but its data couldn't be decoded.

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

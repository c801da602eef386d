package zkwatch

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file implements a Mirror without recursive watches, mainly for servers older than ZooKeeper
// 3.6 (see Mirror.linkUp). Each read sets a one-shot watch on the znode's data or children. When a
// watch fires, the mirror repeats that read, which sets the watch again.

// expectedContent reports whether Kafka keeps data, children or both in the znode at path. The
// mirror watches only what is expected.
func expectedContent(path string) (data, children bool) {
	switch znode.ParsePath(path).Kind {
	case znode.UnknownKind, znode.TopicKind, znode.ConfigEntityKind, znode.DelegationTokenKind, znode.ACLKind:
		return true, true
	case znode.RootKind, znode.ClusterKind, znode.ConsumersKind,
		znode.BrokersKind, znode.BrokerIDsKind,
		znode.TopicsKind, znode.TopicPartitionsKind, znode.TopicPartitionKind,
		znode.AdminKind, znode.DeleteTopicsKind, znode.IsrChangesKind, znode.LogDirEventsKind,
		znode.ConfigKind, znode.ConfigTypeKind, znode.ConfigChangesKind:
		return false, true
	default:
		return true, false
	}
}

func (m *Mirror) isRoot(path string) bool { return slices.Contains(m.roots, path) }

// queueWatchedRead queues a read that sets a one-shot watch.
func (m *Mirror) queueWatchedRead(path string, kind readKind) {
	m.queueAt(path, read{kind: kind, watch: true})
}

// visitOneShot reads a znode and sets its watches.
func (m *Mirror) visitOneShot(path string) {
	// The root of a subtree may not exist yet, and only exists can watch a missing znode.
	if m.isRoot(path) {
		m.markVisited(path)
		m.queueWatchedRead(path, readExists)
		return
	}
	m.readAndWatch(path)
}

// readAndWatch reads and watches whatever the znode is expected to have: data, children or both.
func (m *Mirror) readAndWatch(path string) {
	m.progress.Found++
	m.markVisited(path)

	hasData, hasChildren := expectedContent(path)
	if hasData {
		m.queueWatchedRead(path, readData)
	}
	if hasChildren {
		m.queueWatchedRead(path, readChildren)
	}
}

// handleOneShotEvent rereads the part of a znode that has changed, which also renews the watch.
func (m *Mirror) handleOneShotEvent(event mirrorMessage) {
	switch event.watchKind {
	case model.NodeCreated:
		m.readAndWatch(event.path)
	case model.NodeDeleted:
		m.handleOneShotDeletion(event)
	case model.NodeChildrenChanged:
		m.queueWatchedRead(event.path, readChildren)
	default: // NodeDataChanged
		if hasData, _ := expectedContent(event.path); hasData {
			m.queueWatchedRead(event.path, readData)
		} else {
			m.queueWatchedRead(event.path, readExists) // its result leads to readAndWatch
		}
	}
}

func (m *Mirror) handleOneShotDeletion(event mirrorMessage) {
	z := m.known.get(event.path)
	if event.seq > z.seq {
		m.reportDeleted(event, z)
	}

	// The deletion has removed the znode's watches. Set them again if a later response has shown
	// that the znode is back, or if it is a root, whose creation no parent's watch would report.
	recreated := max(z.rereadAfter, z.seq) > event.seq
	if recreated || m.isRoot(event.path) {
		m.visitOneShot(event.path)
	}
}

// handleOneShotResult applies the result of a read, and queues the reads that follow from it.
func (m *Mirror) handleOneShotResult(r read, res *readResult) {
	path := m.pathOf(r)
	found := res.code == model.CodeOK
	missing := res.code == model.CodeNoNode

	z := m.known.get(path)
	z.pendingReads--
	z.pass = m.pass
	if missing {
		z.watchesArmed = false
	}

	// Update the znode itself. If it has no data, the Stat from listing its children is enough.
	hasData, _ := expectedContent(path)
	switch {
	case found && r.kind == readExists:
		// This read only checked that the znode exists. It is read properly below.
	case found && r.kind == readChildren && hasData:
		// A separate read fetches the data.
	case found && r.kind == readChildren && res.dataLength > 0:
		// The znode unexpectedly has data, so fetch it. That read needs a watch of its own,
		// because it may find a new znode of the same name.
		z.pendingReads++
		m.bulk.add(read{path: r.path, kind: readData, watch: true})
	case res.seq > z.seq:
		z = m.apply(path, z, res)
	}
	m.storeOrForget(path, z)

	if r.kind != readExists {
		m.progress.Read++
	}

	// Decide what to read next.
	switch {
	case found && r.kind == readExists:
		m.readAndWatch(path)
	case missing && r.kind != readExists && m.isRoot(path):
		m.queueWatchedRead(path, readExists) // wait for the root to be created again
	case !z.exists && z.pendingReads == 0 && z.rereadAfter > z.seq:
		m.readAndWatch(path) // a newer listing of its parent shows that the znode is back
	case found && r.kind == readChildren:
		m.visitChildren(path, res)
	}
}

package zkwatch

import (
	"slices"

	"kstate/model"
)

// This file follows a server that has no recursive watches.

// expectedContent tells what Kafka keeps in a znode, and so what to watch: data, children, or both.
func expectedContent(path string) (data, children bool) {
	switch model.ParsePath(path).Kind {
	case model.UnknownZnode, model.TopicZnode:
		return true, true
	case model.BrokersZnode, model.BrokerIDsZnode, model.TopicsZnode, model.TopicPartitionsZnode, model.TopicPartitionZnode,
		model.AdminZnode, model.DeleteTopicsZnode, model.IsrChangesZnode, model.LogDirEventsZnode, model.ConfigZnode,
		model.ConfigTypeZnode, model.ConfigChangesZnode, model.ClusterZnode, model.RootZnode, model.ConsumersZnode:
		return false, true
	case model.ConfigEntityZnode, model.DelegationTokenZnode, model.ACLZnode:
		return true, true
	}
	return true, false
}

// visitOneShot reads a znode and arms its watches. The root of a subtree may not exist yet,
// and only exists can wait for that.
func (m *Mirror) visitOneShot(path string) {
	if slices.Contains(m.roots, path) {
		m.markVisited(path)
		m.queueAt(path, read{kind: readExists, watch: true})
		return
	}
	m.readAndWatch(path)
}

func (m *Mirror) readAndWatch(path string) {
	data, children := expectedContent(path)
	m.progress.Found++
	m.markVisited(path)
	if data {
		m.queueAt(path, read{kind: readData, watch: true})
	}
	if children {
		m.queueAt(path, read{kind: readChildren, watch: true})
	}
}

// handleOneShotEvent reads again what has changed, which also arms the watch again.
func (m *Mirror) handleOneShotEvent(n mirrorMessage) {
	data, _ := expectedContent(n.path)
	switch {
	case n.watchKind == model.NodeDeleted:
		e := m.known.get(n.path)
		if n.seq > e.seq {
			m.reportDeleted(n.path, e, n.seq, n.zxid)
		}
		// The watches are gone with it, even if a later answer has shown that it is back.
		if back := max(e.rereadAfter, e.seq) > n.seq; back || slices.Contains(m.roots, n.path) {
			m.visitOneShot(n.path)
		}
	case n.watchKind == model.NodeChildrenChanged:
		m.queueAt(n.path, read{kind: readChildren, watch: true})
	case n.watchKind == model.NodeCreated:
		m.readAndWatch(n.path)
	case data:
		m.queueAt(n.path, read{kind: readData, watch: true})
	default:
		m.queueAt(n.path, read{kind: readExists, watch: true})
	}
}

func (m *Mirror) handleOneShotResult(r read, v *readResult) {
	path := m.pathOf(r)
	e := m.known.get(path)
	e.pendingReads--
	e.pass, e.watchesArmed = m.pass, e.watchesArmed && v.code != model.CodeNoNode
	data, _ := expectedContent(path)
	switch {
	case r.kind == readExists && v.code == model.CodeOK:
		// This read only waited for the root to exist.
	case r.kind == readChildren && data && v.code == model.CodeOK:
		// Another read gets the znode itself.
	case r.kind == readChildren && v.dataLength > 0 && v.code == model.CodeOK:
		// Unexpected data. The read needs its own watch: it may find a new znode of that name.
		e.pendingReads++
		m.bulk.add(read{path: r.path, watch: true})
	case v.seq > e.seq:
		e = m.apply(path, e, v)
	}
	if r.kind != readExists {
		m.progress.Read++
		m.progress.Bytes += int64(len(v.data))
	}
	m.storeOrForget(path, e)
	switch {
	case r.kind == readExists && v.code == model.CodeOK:
		m.readAndWatch(path)
	case r.kind != readExists && v.code == model.CodeNoNode && slices.Contains(m.roots, path):
		m.queueAt(path, read{kind: readExists, watch: true})
	case !e.exists && e.pendingReads == 0 && e.rereadAfter > e.seq:
		m.readAndWatch(path)
	case r.kind == readChildren && v.code == model.CodeOK:
		m.visitChildren(path, v)
	}
}

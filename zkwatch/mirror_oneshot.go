package zkwatch

import (
	"slices"

	"kstate/model"
)

// This file follows a server that has no recursive watches.

// holds tells what Kafka keeps in a znode, and so what to watch: data, children, or both.
func holds(path string) (data, children bool) {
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
		m.visited(path)
		m.add(path, read{kind: readExists, watch: true})
		return
	}
	m.readBoth(path)
}

func (m *Mirror) readBoth(path string) {
	data, children := holds(path)
	m.progress.Found++
	m.visited(path)
	if data {
		m.add(path, read{kind: readData, watch: true})
	}
	if children {
		m.add(path, read{kind: readChildren, watch: true})
	}
}

// oneShotEvent reads again what has changed, which also arms the watch again.
func (m *Mirror) oneShotEvent(n mirrorMessage) {
	data, _ := holds(n.path)
	switch {
	case n.kind == model.NodeDeleted:
		e := m.known.get(n.path)
		if n.seq > e.seq {
			m.deleted(n.path, e, n.seq, n.zxid)
		}
		// The watches are gone with it, even if a later answer has shown that it is back.
		if back := max(e.want, e.seq) > n.seq; back || slices.Contains(m.roots, n.path) {
			m.visitOneShot(n.path)
		}
	case n.kind == model.NodeChildrenChanged:
		m.add(n.path, read{kind: readChildren, watch: true})
	case n.kind == model.NodeCreated:
		m.readBoth(n.path)
	case data:
		m.add(n.path, read{kind: readData, watch: true})
	default:
		m.add(n.path, read{kind: readExists, watch: true})
	}
}

func (m *Mirror) landedOneShot(r read, v *value) {
	path := m.path(r)
	e := m.known.get(path)
	e.reads--
	e.gen, e.armed = m.gen, e.armed && v.code != model.CodeNoNode
	data, _ := holds(path)
	switch {
	case r.kind == readExists && v.code == model.CodeOK:
		// This read only waited for the root to exist.
	case r.kind == readChildren && data && v.code == model.CodeOK:
		// Another read gets the znode itself.
	case r.kind == readChildren && v.dataLength > 0 && v.code == model.CodeOK:
		// Unexpected data. The read needs its own watch: it may find a new znode of that name.
		e.reads++
		m.bulk.add(read{path: r.path, watch: true})
	case v.seq > e.seq:
		e = m.apply(path, e, v)
	}
	if r.kind != readExists {
		m.progress.Read++
		m.progress.Bytes += int64(len(v.data))
	}
	m.keep(path, e)
	switch {
	case r.kind == readExists && v.code == model.CodeOK:
		m.readBoth(path)
	case r.kind != readExists && v.code == model.CodeNoNode && slices.Contains(m.roots, path):
		m.add(path, read{kind: readExists, watch: true})
	case !e.present && e.reads == 0 && e.want > e.seq:
		m.readBoth(path)
	case r.kind == readChildren && v.code == model.CodeOK:
		m.visitAll(path, v)
	}
}

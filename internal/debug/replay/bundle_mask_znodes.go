package replay

import (
	"bytes"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// This file decides which znodes go into a bundle. If the user asked for it, it also replaces the
// topic names in their paths with aliases, as in /brokers/topics/topic1.

// maskChanges returns the znodes that differ between two trees, as they appear in a bundle.
func (m *masker) maskChanges(before, after *znodes.Tree) []bundleZnode {
	var changed []bundleZnode
	znodes.Diff(before, after, func(z model.Znode) {
		if masked, ok := m.maskZnode(z); ok {
			changed = append(changed, masked)
		}
	})
	return changed
}

// maskZnode returns z as it appears in a bundle. ok is false if the bundle omits it.
func (m *masker) maskZnode(z model.Znode) (masked bundleZnode, ok bool) {
	path, ok := m.maskPath(z.Path)
	if !ok {
		return bundleZnode{}, false
	}

	data, isCached := m.cachedData(z, path)
	if !isCached {
		data = m.maskData(z.Path, z.Data)
	}
	return bundleZnode{Path: path, Data: string(data), Stat: z.Stat, Missing: z.Missing, Err: m.maskError(z.Err)}, true
}

// maskError returns the reason why a znode couldn't be read, as it appears in a bundle. The text may
// have the znode's path or a server's address, so only a permission error stays recognizable.
func (m *masker) maskError(reason string) string {
	switch {
	case reason == "" || !m.masksNames():
		return reason
	case state.CodeOfStoredError(reason) == model.CodeNoAuth:
		return "NoAuth" // as tree files spell it
	}
	return maskedText
}

// cachedData looks up the masked data of z in the bundle's snapshot, which is masked before the
// history. It succeeds only if z has the same data as in the snapshot.
func (m *masker) cachedData(z model.Znode, maskedPath string) (data []byte, ok bool) {
	if m.originalTree == nil { // The snapshot itself is being masked.
		return nil, false
	}

	original := m.originalTree.Find(z.Path)
	masked := m.maskedTree.Find(maskedPath)
	if original == nil || masked == nil || !bytes.Equal(original.Data, z.Data) {
		return nil, false
	}
	return masked.Data, true
}

// maskPaths masks each path in list, and leaves out those of omitted znodes.
func (m *masker) maskPaths(list []string) []string {
	var kept []string
	for _, path := range list {
		if masked, ok := m.maskPath(path); ok {
			kept = append(kept, masked)
		}
	}
	return kept
}

// entityDepth is the depth of a topic's or a config entity's name in a path, as in
// /brokers/topics/orders, /admin/delete_topics/orders and /config/brokers/1.
const entityDepth = 3

// maskPath returns a znode's path as it appears in a bundle. ok is false if the bundle omits the znode.
func (m *masker) maskPath(path string) (masked string, ok bool) {
	ref := znode.ParsePath(path)
	if path == "" || m.omitsZnode(path, ref) {
		return "", false
	}
	if ref.Topic == "" {
		return path, true
	}

	parts := strings.Split(path, "/")
	parts[entityDepth] = m.maskTopic(parts[entityDepth])
	return strings.Join(parts, "/"), true
}

// omitsZnode reports whether a bundle leaves out the znode at path. Bundles omit users, delegation
// tokens, ACLs, consumers and anything that doesn't belong to Kafka.
func (m *masker) omitsZnode(path string, ref znode.Ref) bool {
	switch ref.Kind {
	case znode.UnknownKind, znode.ConsumersKind, znode.DelegationTokenKind, znode.ACLKind, znode.ConfigChangeKind:
		return true
	case znode.ConfigEntityKind:
		return m.omitsConfigZnode(path, ref)
	}
	return false
}

// omitsConfigZnode reports whether a bundle leaves out a znode below /config/<type>. Only the configs
// of topics and brokers are kept.
func (m *masker) omitsConfigZnode(path string, ref znode.Ref) bool {
	isTopicOrBroker := ref.Entity == znode.ConfigTypeTopics || ref.Entity == znode.ConfigTypeBrokers
	isBelowEntity := strings.Count(path, "/") > entityDepth
	if !isTopicOrBroker || isBelowEntity {
		return true
	}
	if !m.masksNames() {
		return false
	}

	// A topic gets an alias, and a broker ID or "<default>" needs none. Any other child of
	// /config/brokers could have any name, and there is no alias for it.
	_, isBrokerID := znode.ParseID(znode.ChildName(path))
	hasSafeName := ref.Topic != "" || isBrokerID || path == znode.BrokerDefaultConfigPath()
	return !hasSafeName
}

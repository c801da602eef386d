package replay

import (
	"bytes"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// This file decides which znodes go into a bundle, and masks the names in their paths.

// changes returns the znodes that differ between two trees, as they appear in a bundle.
func (m *mask) changes(before, after *znodes.Tree) []bundleZnode {
	var changed []bundleZnode
	znodes.Diff(before, after, func(z model.Znode) {
		if masked, ok := m.znode(z); ok {
			changed = append(changed, masked)
		}
	})
	return changed
}

// znode returns z as it appears in a bundle. ok is false if the bundle omits it.
func (m *mask) znode(z model.Znode) (masked bundleZnode, ok bool) {
	path, ok := m.path(z.Path)
	if !ok {
		return bundleZnode{}, false
	}

	data, isKnown := m.knownData(z, path)
	if !isKnown {
		data = m.data(z.Path, z.Data)
	}
	return bundleZnode{Path: path, Data: string(data), Stat: z.Stat, Missing: z.Missing, Err: z.Err}, true
}

// knownData returns the masked data of z if m.masked already has it, at maskedPath.
func (m *mask) knownData(z model.Znode, maskedPath string) (data []byte, isKnown bool) {
	if m.original == nil {
		return nil, false
	}
	original := m.original.Find(z.Path)
	masked := m.masked.Find(maskedPath)
	if original == nil || masked == nil || !bytes.Equal(original.Data, z.Data) {
		return nil, false
	}
	return masked.Data, true
}

// paths masks each path in list, and leaves out those of omitted znodes.
func (m *mask) paths(list []string) []string {
	var kept []string
	for _, path := range list {
		if masked, ok := m.path(path); ok {
			kept = append(kept, masked)
		}
	}
	return kept
}

// entityDepth is the depth of a topic's or a config entity's name in a path, as in
// /brokers/topics/orders, /admin/delete_topics/orders and /config/brokers/1.
const entityDepth = 3

// path returns a znode's path as it appears in a bundle. ok is false if the bundle omits the znode.
func (m *mask) path(path string) (masked string, ok bool) {
	ref := znode.ParsePath(path)
	if path == "" || m.omits(path, ref) {
		return "", false
	}
	if ref.Topic == "" {
		return path, true
	}

	parts := strings.Split(path, "/")
	parts[entityDepth] = m.topic(parts[entityDepth])
	return strings.Join(parts, "/"), true
}

// omits reports whether a bundle leaves out the znode at path. Bundles omit users, delegation
// tokens, ACLs, consumers and anything that doesn't belong to Kafka.
func (m *mask) omits(path string, ref znode.Ref) bool {
	switch ref.Kind {
	case znode.UnknownKind, znode.ConsumersKind, znode.DelegationTokenKind, znode.ACLKind, znode.ConfigChangeKind:
		return true
	case znode.ConfigEntityKind:
		return m.omitsConfig(path, ref)
	}
	return false
}

func (m *mask) omitsConfig(path string, ref znode.Ref) bool {
	isTopicOrBroker := ref.Entity == znode.ConfigTypeTopics || ref.Entity == znode.ConfigTypeBrokers
	if !isTopicOrBroker || strings.Count(path, "/") > entityDepth {
		return true
	}

	// A child of /config/brokers that is neither a broker ID nor the default could have any name,
	// and there is no alias for it.
	_, isBrokerID := znode.ParseID(znode.ChildName(path))
	hasSafeName := ref.Topic != "" || isBrokerID || path == znode.BrokerDefaultConfigPath()
	return m.masksNames() && !hasSafeName
}

package state

import (
	"iter"

	"kstate/internal/util/cow"
	"kstate/model"
	"kstate/model/znode"
)

// Znode returns the raw znode at path, if the Cluster stores it. The Cluster stores most znodes,
// including topic configs. It omits topic znodes, their descendants and a few other kinds that can
// number in the thousands.
func (s *Cluster) Znode(path string) (model.Znode, bool) {
	if znode.ParentPath(path) == znode.ConfigTopicsPath {
		return s.settingsZnode(znode.ChildName(path), path)
	}
	if z, ok := cow.Get(&s.rawZnodes, path); ok {
		return *z, true
	}
	return model.Znode{}, false
}

// Znodes returns an iterator over the znodes that the Cluster stores in raw form, in path order.
// The caller must not modify them.
func (s *Cluster) Znodes() iter.Seq2[string, *model.Znode] { return cow.All(&s.rawZnodes) }

// Children returns the direct children of path that the Cluster stores in raw form, sorted by path.
func (s *Cluster) Children(path string) []model.Znode {
	var children []model.Znode
	for childPath, z := range s.Znodes() {
		if znode.ParentPath(childPath) == path {
			children = append(children, *z)
		}
	}
	return children
}

// storesRaw reports whether the Cluster stores the znode at path in raw form. It excludes kinds
// that can number in the thousands, namely topics, their configs and partitions, consumers, tokens
// and ACLs.
func (s *Cluster) storesRaw(ref znode.Ref, path string) bool {
	switch ref.Kind {
	case znode.PartitionStateKind, znode.TopicPartitionKind, znode.TopicPartitionsKind, znode.TopicKind,
		znode.ConsumersKind, znode.DelegationTokenKind, znode.ACLKind, znode.RootKind:
		return false
	case znode.ConfigEntityKind:
		return ref.Topic == ""
	case znode.UnknownKind:
		return underKafkaRoot(path)
	}
	return true
}

// underKafkaRoot reports whether path is in one of Kafka's own subtrees, such as /brokers or /admin.
func underKafkaRoot(path string) bool {
	roots := []string{
		znode.BrokersPath,
		znode.AdminPath,
		znode.ConfigPath,
		znode.IsrChangeNotificationPath,
		znode.LogDirEventNotificationPath,
	}
	for _, root := range roots {
		if _, ok := znode.StripChroot(root, path); ok {
			return true
		}
	}
	return false
}

// storeRaw stores a copy of z, or removes the stored copy if z is gone.
func (s *Cluster) storeRaw(z *model.Znode) {
	if z.Missing {
		cow.Remove(&s.rawZnodes, s.gen, z.Path)
		return
	}

	// Use the map's copy of the path, so as not to retain a larger string that z.Path is part of.
	stored := new(*z)
	stored.Path = cow.Put(&s.rawZnodes, s.gen, z.Path, stored)
}

// znodeData returns the content of the znode at path, or nil if the Cluster doesn't store it.
func (s *Cluster) znodeData(path string) []byte {
	z, _ := s.Znode(path)
	return z.Data
}

package state

import (
	"slices"

	"kstate/model/znode"
)

// A ZnodeInfo describes a znode's existence and version, as far as a Cluster knows them.
type ZnodeInfo struct {
	Exists  bool
	Version *int32 // data version; nil if the znode doesn't exist or the version is unknown
	Err     string // why its existence or content is unknown; otherwise empty
}

// Lookup returns whether the znode at path exists, along with its version. If an unreadable
// ancestor makes its existence unknown, the result's Err is set.
func (s *Cluster) Lookup(path string) ZnodeInfo {
	// A znode with an error exists. Its version is known if it could be read but not decoded.
	if e, ok := s.znodeErrors[path]; ok {
		info := ZnodeInfo{Exists: true, Err: e.Err}
		if !e.ReadFailed {
			info.Version = &e.Version
		}
		return info
	}

	info := s.lookup(path)
	if info.Exists {
		return info
	}

	// The znode was not seen, but it may be hidden below an unreadable ancestor.
	for ancestor := znode.ParentPath(path); ancestor != ""; ancestor = znode.ParentPath(ancestor) {
		if e, ok := s.znodeErrors[ancestor]; ok && e.ReadFailed {
			return ZnodeInfo{Err: e.Err}
		}
	}
	return info
}

// lookup is like Lookup but ignores the recorded read and decode errors.
func (s *Cluster) lookup(path string) ZnodeInfo {
	ref := znode.ParsePath(path)
	entry := s.findTopic(ref.Topic)

	// The Cluster keeps the znodes of topics and partitions only in decoded form.
	switch {
	case ref.Kind == znode.TopicKind && entry != nil && entry.exists:
		return ZnodeInfo{Exists: true, Version: new(entry.version)}
	case ref.Kind == znode.TopicPartitionKind && entry != nil:
		return ZnodeInfo{Exists: slices.Contains(entry.partitionZnodes, ref.Partition)}
	case ref.Kind == znode.PartitionStateKind && entry != nil:
		leadership := s.cluster.Leadership(ref.TopicPartition())
		if leadership == nil {
			// The znode may belong to a partition that is missing from the topic's assignment.
			leadership = entry.strays[ref.Partition].leadership
		}
		if leadership != nil {
			return ZnodeInfo{Exists: true, Version: &leadership.PartitionEpoch}
		}
	}

	if z, ok := s.Znode(path); ok {
		return ZnodeInfo{Exists: true, Version: &z.Stat.Version}
	}
	return ZnodeInfo{}
}

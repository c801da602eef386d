package state

import (
	"slices"

	"kstate/model"
)

// A ZnodeInfo describes a znode's existence and version, as far as a Cluster knows them.
type ZnodeInfo struct {
	Exists  bool
	Version *int32 // data version; nil if the znode doesn't exist or the version is unknown
	Err     string // why we don't know whether it exists, or what it contains; otherwise empty
}

// Lookup returns whether the znode at path exists, along with its version. If an unreadable
// ancestor makes its existence unknown, the result's Err is set.
func (s *Cluster) Lookup(path string) ZnodeInfo {
	see := s.lookup(path)
	if t, ok := s.znodeErrors[path]; ok {
		see = ZnodeInfo{Exists: true, Err: t.Err}
		if !t.Refused {
			see.Version = &t.Version
		}
	}
	if see.Exists {
		return see
	}
	for up := model.ParentPath(path); up != ""; up = model.ParentPath(up) {
		if t, ok := s.znodeErrors[up]; ok && t.Refused {
			return ZnodeInfo{Err: t.Err}
		}
	}
	return see
}

func (s *Cluster) lookup(path string) ZnodeInfo {
	ref := model.ParsePath(path)
	te := s.entry(ref.Topic)
	switch {
	case ref.Kind == model.TopicZnode && te != nil && te.exists:
		version := te.version
		return ZnodeInfo{Exists: true, Version: &version}
	case ref.Kind == model.TopicPartitionZnode && te != nil:
		return ZnodeInfo{Exists: slices.Contains(te.znodes, ref.Partition)}
	case ref.Kind == model.PartitionStateZnode && te != nil:
		l := s.cluster.Leadership(ref.TopicPartition())
		if l == nil {
			l = te.strays[ref.Partition].leadership
		}
		if l != nil {
			return ZnodeInfo{Exists: true, Version: &l.PartitionEpoch}
		}
	}
	if z, ok := s.Znode(path); ok {
		return ZnodeInfo{Exists: true, Version: &z.Stat.Version}
	}
	return ZnodeInfo{}
}

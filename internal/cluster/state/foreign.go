package state

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// IsForeign reports whether any data at path must belong to another application, because Kafka
// stores nothing there. The path must be relative to the cluster, as returned by PathInCluster.
func IsForeign(path string) bool {
	kind := model.ParsePath(path).Kind
	return (kind == model.UnknownZnode || kind == model.RootZnode) && path != model.TopicDeletionFlagPath
}

// ForeignPaths returns the sorted full paths of the topmost znodes that belong to other
// applications. It includes znodes without data, because a name can also be secret.
func (s *Snapshot) ForeignPaths() []string {
	paths, _ := s.foreignBelow(s.Chroot, s.Chroot, s.Znodes.Find("/"))
	if s.Outside != nil {
		outside, _ := s.foreignBelow("", "", s.Outside.Find("/"))
		paths = append(paths, outside...)
	}
	slices.Sort(paths)
	return paths
}

// foreignBelow returns the topmost znodes at or below n that belong to other applications. It also
// reports whether n's subtree contains a Kafka cluster. chroot is the root of the nearest enclosing
// cluster, and fullPath is the path of n. Both are "" for ZooKeeper's root.
func (s *Snapshot) foreignBelow(chroot, fullPath string, n *znodes.Node) (paths []string, leadsToCluster bool) {
	if fullPath == zooKeeperPath {
		return nil, false
	}

	pathInCluster := strings.TrimPrefix(fullPath, chroot)
	if beginsCluster(pathInCluster, n) {
		chroot = fullPath
	}

	// The snapshot's own cluster is not in s.Outside, so its ancestors are recognized by their paths.
	leadsToCluster = chroot == fullPath || below(fullPath, s.Chroot)
	for name, child := range n.Children() {
		childPaths, childLeadsToCluster := s.foreignBelow(chroot, fullPath+"/"+name, child)
		paths = append(paths, childPaths...)
		leadsToCluster = leadsToCluster || childLeadsToCluster
	}

	switch {
	case !IsForeign(pathInCluster):
		// n is one of Kafka's znodes, so only its descendants can be foreign.
	case !leadsToCluster:
		// The whole subtree is foreign, so n stands for its descendants.
		paths = []string{fullPath}
	case len(n.Data) > 0:
		// n is part of a cluster's chroot, but Kafka stores no data there.
		paths = append(paths, cmp.Or(fullPath, "/"))
	}
	return paths, leadsToCluster
}

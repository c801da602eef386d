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
// reports whether n's subtree contains a Kafka cluster. The string arguments are the chroot of the
// nearest enclosing cluster and n's full path.
func (s *Snapshot) foreignBelow(root, whole string, n *znodes.Node) (paths []string, leadsToCluster bool) {
	if whole == "/zookeeper" { // the server's own
		return nil, false
	}
	path := strings.TrimPrefix(whole, root)
	if beginsCluster(path, n) {
		root = whole
	}
	leadsToCluster = root == whole || below(whole, s.Chroot)
	for name, child := range n.Children() {
		found, leads := s.foreignBelow(root, whole+"/"+name, child)
		paths = append(paths, found...)
		leadsToCluster = leadsToCluster || leads
	}
	switch {
	case !IsForeign(path):
	case !leadsToCluster:
		paths = []string{whole}
	case len(n.Data) > 0:
		paths = append(paths, cmp.Or(whole, "/"))
	}
	return paths, leadsToCluster
}

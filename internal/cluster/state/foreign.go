package state

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// IsForeign reports whether a znode's data can only be another application's. It takes the result of PathInCluster.
func IsForeign(path string) bool {
	kind := model.ParsePath(path).Kind
	return (kind == model.UnknownZnode || kind == model.RootZnode) && path != model.TopicDeletionFlagPath
}

// ForeignPaths lists the topmost znodes of other applications, sorted and with their chroots. Those without data count
// too, because a name can be a secret.
func (s *Snapshot) ForeignPaths() []string {
	paths, _ := s.foreignBelow(s.Chroot, s.Chroot, s.Znodes.Find("/"))
	if s.Outside != nil {
		outside, _ := s.foreignBelow("", "", s.Outside.Find("/"))
		paths = append(paths, outside...)
	}
	slices.Sort(paths)
	return paths
}

// foreignBelow takes a node, its whole path, and the root of the nearest cluster above it.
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

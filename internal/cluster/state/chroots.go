package state

import (
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// FindChroots lists the paths in a tree that have a Kafka cluster below them; "" is the root.
func FindChroots(t *znodes.Tree) []string {
	var found []string
	var search func(path string, n *znodes.Node)
	search = func(path string, n *znodes.Node) {
		if strings.HasPrefix(path, model.LabChrootPrefix) {
			return
		}
		if isClusterRoot(n) {
			found = append(found, path)
		}
		for name, child := range n.Children() {
			if child.Len() > 0 && name != "brokers" && name != "consumers" && path+"/"+name != zooKeeperPath {
				search(path+"/"+name, child)
			}
		}
	}
	search("", t.Find("/"))
	return found
}

func isClusterRoot(n *znodes.Node) bool {
	return hasChild(n, "brokers", "ids") || hasChild(n, "brokers", "topics")
}

// hasChild tells whether a node has a child, which has the other one.
func hasChild(n *znodes.Node, child, grandchild string) bool {
	c := n.Child(child)
	return c != nil && c.Child(grandchild) != nil
}

// OtherChroots lists where else the source has a cluster, as far as it has looked; "/" is no chroot.
func (s *Snapshot) OtherChroots() []string {
	var found []string
	for _, path := range FindChroots(&s.Znodes) {
		if path != "" {
			found = append(found, model.JoinChroot(s.Chroot, path))
		}
	}
	if s.Outside != nil {
		for _, path := range FindChroots(s.Outside) {
			found = append(found, max(path, "/"))
		}
	}
	slices.Sort(found)
	return found
}

// Ignored is how many znodes of the source have nothing to do with the cluster: they are neither on
// the way to its chroot nor below it.
func (s *Snapshot) Ignored() int {
	if s.Outside == nil {
		return 0
	}
	n := s.Outside.Len()
	for path := model.ParentPath(s.Chroot); path != ""; path = model.ParentPath(path) {
		if s.Outside.Find(path) != nil {
			n--
		}
	}
	return n
}

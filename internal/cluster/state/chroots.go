package state

import (
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// FindChroots returns the paths in t that contain a Kafka cluster. The root is returned as "".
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

// hasChild reports whether n has a descendant at child/grandchild.
func hasChild(n *znodes.Node, child, grandchild string) bool {
	c := n.Child(child)
	return c != nil && c.Child(grandchild) != nil
}

// OtherChroots returns the sorted chroots of any other Kafka clusters among the znodes that were
// read. A cluster without a chroot is listed as "/".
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

// Ignored returns the number of znodes in the source that lie outside the cluster's chroot, not
// counting the chroot's ancestors.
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

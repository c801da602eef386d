package state

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model/znode"
)

// FindChroots returns the paths in t that contain a Kafka cluster. The root is returned as "".
func FindChroots(t *znodes.Tree) []string { return appendChroots(nil, "", t.Find("/")) }

// appendChroots appends the paths of the Kafka clusters at or below n, which is the znode at path.
// It leaves out the simulated clusters that kstate's lab creates.
func appendChroots(found []string, path string, n *znodes.Node) []string {
	if strings.HasPrefix(path, znode.LabChrootPrefix) {
		return found
	}
	if isClusterRoot(n) {
		found = append(found, path)
	}

	for name, child := range n.Children() {
		// Don't search among a cluster's topics and consumer groups, or among ZooKeeper's own znodes.
		isKafkaData := name == "brokers" || name == "consumers"
		if child.Len() > 0 && !isKafkaData && path+"/"+name != zooKeeperPath {
			found = appendChroots(found, path+"/"+name, child)
		}
	}
	return found
}

// isClusterRoot reports whether n has the znodes that mark the root of a Kafka cluster.
func isClusterRoot(n *znodes.Node) bool {
	return hasGrandchild(n, "brokers", "ids") || hasGrandchild(n, "brokers", "topics")
}

// hasGrandchild reports whether n has a descendant at child/grandchild.
func hasGrandchild(n *znodes.Node, child, grandchild string) bool {
	c := n.Child(child)
	return c != nil && c.Child(grandchild) != nil
}

// OtherChroots returns the sorted chroots of any other Kafka clusters among the znodes that were
// read. A cluster without a chroot is listed as "/".
func (s *Snapshot) OtherChroots() []string {
	// Other clusters may be nested below the chroot of this one, or lie outside it.
	var found []string
	for _, path := range FindChroots(&s.Znodes) {
		if path != "" {
			found = append(found, znode.JoinChroot(s.Chroot, path))
		}
	}
	if s.Outside != nil {
		for _, path := range FindChroots(s.Outside) {
			found = append(found, cmp.Or(path, "/"))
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

	count := s.Outside.Len()
	for ancestor := znode.ParentPath(s.Chroot); ancestor != ""; ancestor = znode.ParentPath(ancestor) {
		if s.Outside.Find(ancestor) != nil {
			count--
		}
	}
	return count
}

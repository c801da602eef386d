package state

import (
	"cmp"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// WithoutSecrets returns a copy of the snapshot with secrets removed, and the number of znodes that
// it removed or changed. It removes:
//   - delegation tokens and their notifications
//   - SCRAM credentials, passwords, keys and unrecognized broker settings under /config
//   - the data of any config that may hold secrets but can't be decoded
//   - the data of any other application's znode that looks like a secret
func (s *Snapshot) WithoutSecrets() (clean *Snapshot, dropped int) {
	clean = s.Fork()
	dropped = dropSecrets(&clean.Znodes)
	if clean.Outside != nil {
		dropped += dropSecrets(clean.Outside)
	}
	return clean, dropped
}

// dropSecrets removes the secrets of every cluster in t and returns the number of znodes affected.
// Each znode belongs to the nearest enclosing cluster.
func dropSecrets(t *znodes.Tree) (dropped int) {
	// chroot is the root of the nearest enclosing cluster, and fullPath is the path of n. Both are ""
	// for the root of the tree.
	var visit func(chroot, fullPath string, n *znodes.Node)
	visit = func(chroot, fullPath string, n *znodes.Node) {
		path := strings.TrimPrefix(fullPath, chroot)

		// Remove tokens and their notifications altogether. Other znodes only lose secret data.
		if below(model.DelegationTokensPath, path) || below(model.DelegationTokenChangesPath, path) {
			dropped += 1 + n.Below()
			t.Remove(fullPath)
			return
		}
		if clean, changed := withoutSecrets(path, n.Data); changed {
			t.Edit(cmp.Or(fullPath, "/")).Data = clean
			dropped++
		}

		if beginsCluster(path, n) {
			chroot = fullPath
		}
		for name, child := range n.Children() {
			visit(chroot, fullPath+"/"+name, child)
		}
	}

	// Walk an unchanging copy, because visit modifies t.
	before := t.Fork()
	visit("", "", before.Find("/"))
	return dropped
}

// PathInCluster converts a znode's full path to a path relative to the nearest enclosing Kafka
// cluster. The relative path determines which parts of the znode are secret.
func PathInCluster(t *znodes.Tree, fullPath string) string {
	// Descend along the path. At each step, n is the node at fullPath[:nodeEnd], and
	// fullPath[:chrootEnd] is the root of the innermost cluster found so far.
	chrootEnd := 0
	nodeEnd := 0
	n := t.Find("/")
	for name := range strings.SplitSeq(strings.TrimPrefix(fullPath, "/"), "/") {
		if n == nil {
			break
		}
		if beginsCluster(fullPath[chrootEnd:nodeEnd], n) {
			chrootEnd = nodeEnd
		}
		n = n.Child(name)
		nodeEnd += len("/") + len(name)
	}
	return fullPath[chrootEnd:]
}

// beginsCluster reports whether n is the root of a Kafka cluster. The path must be relative to the
// enclosing cluster. Znodes under /config never qualify, because users can give them any name.
func beginsCluster(path string, n *znodes.Node) bool {
	return mayHaveSecrets(n) && !below(model.ConfigPath, path)
}

// mayHaveSecrets reports whether n looks like the root of a Kafka cluster, even one whose znodes
// are mostly gone.
func mayHaveSecrets(n *znodes.Node) bool {
	return isClusterRoot(n) ||
		hasGrandchild(n, "config", "users") ||
		hasGrandchild(n, "config", "brokers") ||
		hasGrandchild(n, "delegation_token", "tokens")
}

// below reports whether path is a descendant of root.
func below(root, path string) bool { return strings.HasPrefix(path, root+"/") }

// withoutSecrets returns a znode's data with any secrets removed. If there are none, it returns data itself.
func withoutSecrets(path string, data []byte) (clean []byte, changed bool) {
	config, secretNames, readable := model.SecretSettings(path, data)
	switch {
	case !readable:
		// The secrets can't be told apart from the rest, so drop all the data.
		return nil, true
	case secretNames == nil:
		return data, false
	}

	for _, name := range secretNames {
		delete(config, name)
	}
	return model.EncodeConfig(config), true
}

package state

import (
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model/znode"
)

// WithoutSecrets returns a copy of the snapshot that is safe to save or to serve, and the number of
// Kafka's znodes that had secrets. The copy lacks:
//   - delegation tokens and their notifications
//   - SCRAM credentials, passwords, keys and unrecognized broker settings under /config
//   - the data of any config that may hold secrets but can't be decoded
//   - other clusters, and the znodes of other applications. Those inside Kafka's paths keep their
//     names, because a stray child of a znode such as /brokers/ids can stop the controller.
func (s *Snapshot) WithoutSecrets() (clean *Snapshot, withSecrets int) {
	clean = s.Fork()
	clean.Outside = nil

	// Walk an unchanging copy, because the walk modifies the tree.
	before := clean.Znodes.Fork()
	withSecrets = dropSecrets(&clean.Znodes, "/", before.Find("/"))
	return clean, withSecrets
}

// dropSecrets cleans n, which is the znode at path in t, and its descendants. It returns how many of
// Kafka's znodes had secrets.
func dropSecrets(t *znodes.Tree, path string, n *znodes.Node) (withSecrets int) {
	switch {
	case below(znode.DelegationTokensPath, path), below(znode.DelegationTokenChangesPath, path):
		t.Remove(path) // a token's name is part of the credential
		return 1 + n.Below()
	case znode.IsForeignRoot(path), isNestedCluster(path, n):
		t.Remove(path)
		return 0
	}

	if data, changed := withoutSecrets(path, n.Data); changed {
		t.Edit(path).Data = data
		if !znode.HasForeignData(path) {
			withSecrets++
		}
	}

	parent := strings.TrimSuffix(path, "/")
	for name, child := range n.Children() {
		withSecrets += dropSecrets(t, parent+"/"+name, child)
	}
	return withSecrets
}

// isNestedCluster reports whether n is the root of another cluster inside one of Kafka's paths, as
// with the chroot /cluster/test.
func isNestedCluster(path string, n *znodes.Node) bool {
	return znode.ParsePath(path).Kind == znode.UnknownKind && beginsCluster(path, n)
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
	return mayHaveSecrets(n) && !below(znode.ConfigPath, path)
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
	config, secretNames, readable := znode.SecretSettings(path, data)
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
	return znode.EncodeConfig(config), true
}

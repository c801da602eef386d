package source

import (
	"slices"
	"strings"

	"kstate/internal/zk/datadir"
	"kstate/internal/zk/znodes"
)

// asClientsSee returns a copy of stored without the data that only the server should see, namely
// ZooKeeper's own znodes, container markers and the password hashes in ACLs.
func asClientsSee(stored *znodes.Tree) znodes.Tree {
	visible := stored.Fork()
	cleanACLs := map[*znodes.ACL]*znodes.ACL{} // many znodes share one ACL
	stored.Walk("/", func(path string, n *znodes.Node) bool {
		if cleanACLs[n.ACL] == nil {
			cleanACLs[n.ACL] = withoutHashes(n.ACL)
		}
		acl := cleanACLs[n.ACL]

		// ZooKeeper also uses the owner field to mark containers. Session leaves that out.
		owner := datadir.Session(n)
		if owner != n.Owner || acl != n.ACL {
			edited := visible.Edit(path)
			edited.Owner = owner
			edited.ACL = acl
		}
		return true
	})

	visible.Remove("/zookeeper")
	return visible
}

// withoutHashes returns list with the password hashes removed from its digest entries. It returns
// list itself if there are none.
func withoutHashes(list *znodes.ACL) *znodes.ACL {
	isDigest := func(p znodes.Permission) bool { return p.Scheme == "digest" }
	if list == nil || !slices.ContainsFunc(list.Entries, isDigest) {
		return list
	}

	clean := &znodes.ACL{Entries: slices.Clone(list.Entries)}
	for i, p := range clean.Entries {
		if isDigest(p) {
			user, _, _ := strings.Cut(p.ID, ":") // the ID is "user:hash"
			clean.Entries[i].ID = user
		}
	}
	return clean
}

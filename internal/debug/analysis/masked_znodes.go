package analysis

import (
	"bytes"
	"cmp"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/statetree"
	"kstate/internal/util/text"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// maskedZnodes wraps a znode tree and hides its secrets as each znode is read. It hides the data
// that state.Snapshot.WithoutSecrets removes. The inspector has no other access to znodes, so it
// can't show, compare, search or copy a secret.
type maskedZnodes struct{ tree znodes.Tree }

var _ statetree.Znodes = (*maskedZnodes)(nil)

// Copied reports no memory use, because m only wraps a tree.
func (m *maskedZnodes) Copied() int64 { return 0 }

// find returns the node at path, if any, and the path relative to its cluster's chroot. It finds no
// nodes below /delegation_token, because a delegation token's name is part of the credential.
func (m *maskedZnodes) find(path string) (n *znodes.Node, inCluster string) {
	// Most znodes belong to partitions. These have no secrets, so skip the search for a chroot.
	if kind := znode.ParsePath(path).Kind; kind == znode.TopicPartitionKind || kind == znode.PartitionStateKind {
		return m.tree.Find(path), path
	}

	inCluster = state.PathInCluster(&m.tree, path)
	if strings.HasPrefix(inCluster, znode.DelegationTokenPath+"/") {
		return nil, inCluster
	}
	return m.tree.Find(path), inCluster
}

// Znode returns the znode at path with its secrets hidden.
func (m *maskedZnodes) Znode(path string) model.Znode {
	n, inCluster := m.find(path)
	if n == nil {
		return model.Znode{Path: path, Missing: true}
	}

	z := n.Znode(path)
	z.Stat.NumChildren = int32(n.Len())
	z.Data = command.MaskedData(inCluster, z.Data)

	// The delegation tokens are hidden, so show how many there are instead.
	if inCluster == znode.DelegationTokenPath {
		tokens := cmp.Or(n.Child("tokens"), &znodes.Node{})
		z.Data = []byte(text.Plural(tokens.Len(), "token"))
	}
	return z
}

// HasChildren reports whether the znode at path has children that aren't hidden.
func (m *maskedZnodes) HasChildren(path string) bool { return m.Children(path).Len() > 0 }

// IsMasked reports whether Znode returns other data for path than the znode really has.
func (m *maskedZnodes) IsMasked(path string) bool {
	n, _ := m.find(path)
	return n != nil && !bytes.Equal(n.Data, m.Znode(path).Data)
}

// Touched returns the paths of the znodes that differ from before, which must also be a maskedZnodes.
func (m *maskedZnodes) Touched(before statetree.Znodes) (paths []string) {
	znodes.Diff(&before.(*maskedZnodes).tree, &m.tree, func(z model.Znode) {
		paths = append(paths, z.Path)

		// A change to a token is visible only in the count that /delegation_token shows.
		if chroot, _, isToken := strings.Cut(z.Path, znode.DelegationTokenPath+"/"); isToken {
			paths = append(paths, chroot+znode.DelegationTokenPath)
		}
	})
	return paths
}

// Children returns the names of the children of path. /delegation_token appears to have none.
func (m *maskedZnodes) Children(path string) statetree.Children {
	n, inCluster := m.find(path)
	if n == nil || inCluster == znode.DelegationTokenPath {
		return statetree.NoChildren
	}
	return childNames{n}
}

// childNames adapts a node to statetree.Children.
type childNames struct{ *znodes.Node }

func (c childNames) Has(name string) bool { return c.Child(name) != nil }

func (c childNames) Next(name string, d statetree.Direction) string {
	if d == statetree.Up {
		return c.NameBefore(name)
	}
	return c.NameAfter(name)
}

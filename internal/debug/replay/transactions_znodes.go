package replay

import (
	"slices"
	"strings"

	"kstate/internal/zk/datadir"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// A znodeSelection picks the znodes to play out of all of ZooKeeper's. A full path includes the
// chroot, and a plain path doesn't.
type znodeSelection struct {
	chroot   string
	onlyPath string // if set, the only znode to play
}

// selects strips the chroot from fullPath and reports whether it names a Kafka znode that should
// be played. It excludes the znodes of old ZooKeeper-based consumers, which are written so often
// that they would obscure everything else.
func (s *znodeSelection) selects(fullPath string) (path string, ok bool) {
	path, inChroot := znode.StripChroot(s.chroot, fullPath)
	if !inChroot {
		return path, false
	}
	if s.onlyPath != "" {
		return path, path == s.onlyPath
	}

	kind := znode.ParsePath(path).Kind
	belongsToKafka := isKafkaZnode(kind) || strings.HasPrefix(path, znode.BrokersPath+"/")
	return path, belongsToKafka && kind != znode.ConsumersKind
}

// changedPaths returns the distinct paths of the selected znodes that txn changes.
func (s *znodeSelection) changedPaths(txn *datadir.Txn) []string {
	fullPaths := slices.Clone(txn.Ephemeral) // deleted because their session ends
	for _, op := range txn.Ops {
		if op.Type != datadir.Check && !txn.Failed {
			fullPaths = append(fullPaths, op.Path)
		}
	}

	var paths []string
	for _, fullPath := range fullPaths {
		if path, ok := s.selects(fullPath); ok && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// copyFrom returns a tree of the server's selected znodes, without the chroot.
func (s *znodeSelection) copyFrom(server *datadir.State) znodes.Tree {
	tree := znodes.New()
	server.Tree.Walk(chrootZnode(s.chroot), func(fullPath string, _ *znodes.Node) bool {
		if path, ok := s.selects(fullPath); ok {
			tree.Apply(new(s.readZnode(server, path)))
		}
		return true
	})
	return tree
}

// readZnode returns the server's znode at path, as a client with the chroot would see it.
func (s *znodeSelection) readZnode(server *datadir.State, path string) model.Znode {
	z := server.Tree.Znode(s.chroot + path)
	z.Path = path

	// The server also uses the owner field to mark container and TTL znodes. Keep only a real session ID.
	z.Stat.EphemeralOwner = datadir.Session(&znodes.Node{Owner: z.Stat.EphemeralOwner})
	return z
}

// chrootZnode returns the full path of the znode at the chroot. That is the root unless chroot is an
// absolute path.
func chrootZnode(chroot string) string {
	if !strings.HasPrefix(chroot, "/") {
		return "/"
	}
	return chroot
}

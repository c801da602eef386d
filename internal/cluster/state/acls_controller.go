package state

import (
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// ACLs determines which operations the controller may perform on a snapshot's znodes. This matters
// because brokers with different ZooKeeper identities can lock each other out.
type ACLs struct {
	tree          znodes.Tree
	controllerIDs []ACL // the controller's ZooKeeper identities; only Scheme and ID are set
}

// ACLs returns the controller's ZooKeeper permissions. It infers the controller's identity from the
// ACL of /controller or, failing that, from a broker registration. It returns nil if ZooKeeper
// restricts nothing or the identity can't be determined.
func (s *Snapshot) ACLs() *ACLs {
	candidates := []string{znode.ControllerPath}
	for z := range s.Below(znode.BrokerIDsPath) {
		if znode.ParsePath(z.Path).Kind == znode.BrokerKind {
			candidates = append(candidates, z.Path)
		}
	}

	// A broker grants itself write access to the znodes that it creates, so the first candidate
	// with a named writer reveals the identity.
	r := &ACLs{tree: s.Znodes}
	for _, path := range candidates {
		for _, a := range r.acl(path) {
			if a.Scheme != "world" && strings.Contains(a.Perms, "w") {
				r.controllerIDs = append(r.controllerIDs, ACL{Scheme: a.Scheme, ID: a.ID})
			}
		}
		if r.controllerIDs != nil {
			return r
		}
	}
	return nil
}

// acl returns the access control list of the znode at path, or nil if the znode doesn't exist or
// has no known restrictions.
func (r *ACLs) acl(path string) []ACL {
	if n := r.tree.Find(path); n != nil {
		return toACLEntries(n.ACL)
	}
	return nil
}

// May reports whether the controller is allowed to perform op. A znode that is missing from the
// snapshot is treated as unrestricted, because the controller must have created it.
func (r *ACLs) May(op *model.Op) bool {
	if r == nil {
		return true
	}

	// ZooKeeper checks the right to create or delete a znode against the ACL of its parent.
	path, perm := op.Path, "w"
	switch op.Kind {
	case model.OpCreate:
		path, perm = znode.ParentPath(path), "c"
	case model.OpDelete:
		path, perm = znode.ParentPath(path), "d"
	}

	acl := r.acl(path)
	return acl == nil || r.grantsController(acl, perm)
}

// grantsController reports whether an entry of acl gives the controller the permission perm. If r
// is nil, the controller's identity is unknown, and only the entries that apply to everyone count.
func (r *ACLs) grantsController(acl []ACL, perm string) bool {
	return slices.ContainsFunc(acl, func(a ACL) bool {
		namesController := r != nil && slices.Contains(r.controllerIDs, ACL{Scheme: a.Scheme, ID: a.ID})
		return strings.Contains(a.Perms, perm) && (a.Scheme == "world" || namesController)
	})
}

// Writers returns nil if the controller may write the znode at path. Otherwise it returns the ACL
// IDs that do have write permission, or a phrase for the superuser if none has.
func (s *Cluster) Writers(path string) []string {
	if s.acls.May(&model.Op{Kind: model.OpSet, Path: path}) {
		return nil
	}

	var writers []string
	for _, a := range s.acls.acl(path) {
		if strings.Contains(a.Perms, "w") {
			writers = append(writers, a.ID)
		}
	}
	if writers == nil {
		return []string{"a ZooKeeper superuser"}
	}
	return writers
}

// MarkerAccess describes the ACL restrictions that prevent the brokers from using
// /admin/delete_topics. A marker is a child of that znode, and requests a topic's deletion.
type MarkerAccess struct {
	NoCreate bool // the brokers may not create markers
	NoDelete bool // the brokers may not delete markers

	// Sure is set if ZooKeeper shows who the brokers are. Otherwise they may be among the Owners.
	Sure bool
	// Owners lists the identities, as scheme:id, that have a permission that the brokers lack.
	Owners []string
}

// MarkerAccess returns the restrictions on the brokers' access to /admin/delete_topics, or the zero
// value if none are known.
func (s *Cluster) MarkerAccess() MarkerAccess {
	mayCreate := s.acls.grantsController(s.markerACL, "c")
	mayDelete := s.acls.grantsController(s.markerACL, "d")
	if s.markerACL == nil || (mayCreate && mayDelete) {
		return MarkerAccess{}
	}

	access := MarkerAccess{NoCreate: !mayCreate, NoDelete: !mayDelete, Sure: true}
	for _, a := range s.markerACL {
		ownsCreate := access.NoCreate && strings.Contains(a.Perms, "c")
		ownsDelete := access.NoDelete && strings.Contains(a.Perms, "d")
		if ownsCreate || ownsDelete {
			access.Owners = append(access.Owners, a.identity())

			// The owner may be a broker if it is just an IP address or the brokers' identity is unknown.
			differsFromBrokers := s.acls != nil && a.Scheme != "ip"
			access.Sure = access.Sure && differsFromBrokers
		}
	}
	return access
}

package state

import (
	"slices"
	"strings"

	"kstate/model"
)

// ACLs tell what the controller may do to the znodes of a tree file. Brokers with different
// identities can lock each other out.
type ACLs struct {
	file *File
	ids  []ACL // who the controller is; only Scheme and ID are set
}

// ACLs returns what a controller may do. The controller has the identity to which
// /controller belongs or, without one, the one to which the registrations belong. It returns
// nil if ZooKeeper restricts nothing, or if nobody can tell who the controller is.
func (f *File) ACLs() *ACLs {
	r := &ACLs{file: f}
	at := []string{model.ControllerPath}
	for i := range f.Znodes {
		if path, ok := model.StripChroot(f.Chroot, f.Znodes[i].Path); ok && model.ParsePath(path).Kind == model.BrokerZnode {
			at = append(at, path)
		}
	}
	for _, path := range at {
		for _, a := range r.acl(path) {
			if a.Scheme != "world" && strings.Contains(a.Perms, "w") {
				r.ids = append(r.ids, ACL{Scheme: a.Scheme, ID: a.ID})
			}
		}
		if r.ids != nil {
			return r
		}
	}
	return nil
}

// acl is the access control list of a znode, nil if it has none or does not exist.
func (r *ACLs) acl(path string) []ACL {
	full := model.JoinChroot(r.file.Chroot, path)
	i, ok := slices.BinarySearchFunc(r.file.Znodes, full, func(z Znode, path string) int { return strings.Compare(z.Path, path) })
	switch {
	case !ok || r.file.Znodes[i].Implied:
		return nil
	case r.file.Znodes[i].ACL != nil:
		return r.file.Znodes[i].ACL
	}
	return r.file.DefaultACL
}

// May tells whether the controller may do this. The controller may change every znode that
// is not in the file, because then it has created it itself.
func (r *ACLs) May(op *model.Op) bool {
	if r == nil {
		return true
	}
	path, perm := op.Path, "w"
	switch op.Kind {
	case model.OpCreate:
		path, perm = model.ParentPath(path), "c"
	case model.OpDelete:
		path, perm = model.ParentPath(path), "d"
	}
	acl := r.acl(path)
	return acl == nil || slices.ContainsFunc(acl, func(a ACL) bool {
		return strings.Contains(a.Perms, perm) && (a.Scheme == "world" || slices.Contains(r.ids, ACL{Scheme: a.Scheme, ID: a.ID}))
	})
}

// Writers lists who may write a znode, if the controller may not. It is empty if it may.
func (s *Cluster) Writers(path string) []string {
	if s.acls.May(&model.Op{Kind: model.OpSet, Path: path}) {
		return nil
	}
	var out []string
	for _, a := range s.acls.acl(path) {
		if strings.Contains(a.Perms, "w") {
			out = append(out, a.ID)
		}
	}
	return out
}

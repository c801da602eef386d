package state

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// ACL is an entry of an access control list. Perms has some of the letters rwcda.
type ACL struct {
	Scheme string `json:"scheme"`
	ID     string `json:"id"`
	Perms  string `json:"perms"`
}

// identity is scheme:id, without the hash of a password.
func (a ACL) identity() string {
	if a.Scheme == "digest" {
		a.ID, _, _ = strings.Cut(a.ID, ":")
	}
	return a.Scheme + ":" + a.ID
}

// permLetters are ZooKeeper's permissions, from the lowest bit up.
const permLetters = "rwcda"

// permissions converts a list for a tree.
func permissions(list []ACL) (out []znodes.Permission) {
	for _, a := range list {
		p := znodes.Permission{Scheme: a.Scheme, ID: a.ID}
		for bit, letter := range permLetters {
			if strings.ContainsRune(a.Perms, letter) {
				p.Perms |= 1 << bit
			}
		}
		out = append(out, p)
	}
	return out
}

// entries is the opposite of permissions. It is nil for a list that is not known or restricts nothing.
func entries(list *znodes.ACL) (out []ACL) {
	if list == nil || list.Open {
		return nil
	}
	for _, p := range list.Entries {
		a := ACL{Scheme: p.Scheme, ID: p.ID}
		for bit, letter := range permLetters {
			if p.Perms&(1<<bit) != 0 {
				a.Perms += string(letter)
			}
		}
		out = append(out, a)
	}
	return out
}

// ACL is the access control list of a znode. It is nil if there is no such znode, and if the list is
// not known or restricts nothing.
func (s *Snapshot) ACL(path string) []ACL {
	if n := s.Znodes.Find(path); n != nil {
		return entries(cmp.Or(n.ACL, s.defaultACL))
	}
	return nil
}

// Granted lists who has a permission by a znode's own list, as scheme:id. It is nil for an open znode. s may be nil.
func (s *Snapshot) Granted(path, perm string) (identities []string) {
	if s == nil {
		return nil
	}
	for _, a := range (&ACLs{tree: s.Znodes}).acl(path) {
		if strings.Contains(a.Perms, perm) {
			identities = append(identities, a.identity())
		}
	}
	return identities
}

// SetACL records the access control list of a znode that the snapshot has.
func (s *Snapshot) SetACL(path string, list []ACL) {
	if n := s.Znodes.Edit(path); n != nil {
		n.ACL = &znodes.ACL{Entries: permissions(list)}
	}
}

// ACLs tell what the controller may do to the znodes of a snapshot. Brokers with different
// identities can lock each other out.
type ACLs struct {
	tree znodes.Tree
	ids  []ACL // who the controller is; only Scheme and ID are set
}

// ACLs returns what a controller may do. The controller has the identity to which
// /controller belongs or, without one, the one to which the registrations belong. It returns
// nil if ZooKeeper restricts nothing, or if nobody can tell who the controller is.
func (s *Snapshot) ACLs() *ACLs {
	r := &ACLs{tree: s.Znodes}
	at := []string{model.ControllerPath}
	for z := range s.Below(model.BrokerIDsPath) {
		if model.ParsePath(z.Path).Kind == model.BrokerZnode {
			at = append(at, z.Path)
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
	if n := r.tree.Find(path); n != nil {
		return entries(n.ACL)
	}
	return nil
}

// May tells whether the controller may do this. The controller may change every znode that
// is not in the snapshot, because then it has created it itself.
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

// MarkerAccess is what keeps the brokers from using /admin/delete_topics.
type MarkerAccess struct {
	NoCreate, NoDelete bool     // they may not do that to the requests below it
	Sure               bool     // ZooKeeper shows who the brokers are; otherwise they may be among the Owners
	Owners             []string // who may, as scheme:id
}

// MarkerAccess is zero if nothing is known to keep them.
func (s *Cluster) MarkerAccess() (m MarkerAccess) {
	may := func(perm string) bool {
		return slices.ContainsFunc(s.markerACL, func(a ACL) bool {
			return strings.Contains(a.Perms, perm) && (a.Scheme == "world" || s.acls != nil && slices.Contains(s.acls.ids, ACL{Scheme: a.Scheme, ID: a.ID}))
		})
	}
	if s.markerACL == nil || may("c") && may("d") {
		return m
	}
	m.NoCreate, m.NoDelete, m.Sure = !may("c"), !may("d"), true
	for _, a := range s.markerACL {
		if m.NoCreate && strings.Contains(a.Perms, "c") || m.NoDelete && strings.Contains(a.Perms, "d") {
			m.Owners = append(m.Owners, a.identity())
			m.Sure = m.Sure && s.acls != nil && a.Scheme != "ip"
		}
	}
	return m
}

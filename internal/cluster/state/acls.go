package state

import (
	"cmp"
	"strings"

	"kstate/internal/zk/znodes"
)

// An ACL is one entry in a znode's access control list. Perms is a subset of the letters "rwcda".
type ACL struct {
	Scheme string `json:"scheme"`
	ID     string `json:"id"`
	Perms  string `json:"perms"`
}

// identity returns the entry's identity as scheme:id, omitting any password hash.
func (a ACL) identity() string {
	if a.Scheme == "digest" {
		a.ID, _, _ = strings.Cut(a.ID, ":")
	}
	return a.Scheme + ":" + a.ID
}

// permLetters has a letter for each of ZooKeeper's permission bits, from the lowest bit up: read,
// write, create, delete and admin.
const permLetters = "rwcda"

// toZnodePermissions converts ACL entries to the form used by package znodes.
func toZnodePermissions(list []ACL) (out []znodes.Permission) {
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

// toACLEntries converts a znode's access control list to ACL entries. It returns nil if the list is
// unknown or unrestricted.
func toACLEntries(list *znodes.ACL) (out []ACL) {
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

// ACL returns the access control list of the znode at path. It returns nil if the znode doesn't
// exist or its list is unknown or unrestricted.
func (s *Snapshot) ACL(path string) []ACL {
	if n := s.Znodes.Find(path); n != nil {
		return toACLEntries(cmp.Or(n.ACL, s.defaultACL))
	}
	return nil
}

// Granted returns the identities, as scheme:id, that have permission perm on the znode at path. It
// returns nil if the znode is unrestricted or s is nil.
func (s *Snapshot) Granted(path, perm string) (identities []string) {
	if s == nil {
		return nil
	}

	acls := &ACLs{tree: s.Znodes}
	for _, a := range acls.acl(path) {
		if strings.Contains(a.Perms, perm) {
			identities = append(identities, a.identity())
		}
	}
	return identities
}

// SetACL sets the access control list of the znode at path. It does nothing if the snapshot has no
// such znode.
func (s *Snapshot) SetACL(path string, list []ACL) {
	if n := s.Znodes.Edit(path); n != nil {
		n.ACL = &znodes.ACL{Entries: toZnodePermissions(list)}
	}
}

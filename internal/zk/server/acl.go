package server

import (
	"crypto/sha1"
	"encoding/base64"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/zk/znodes"
)

// An identity is an ACL scheme and ID that a connection has authenticated as, such as a user or an
// IP address.
type identity struct{ scheme, id string }

// A caller is the client whose request is being handled. In-process callers are trusted and bypass
// ACL checks.
type caller struct {
	session int64
	ids     []identity
	trusted bool
}

var inProcess = &caller{trusted: true}

// maxSharedACLs limits the table of shared lists. When the table is full, it is emptied;
// the znodes keep their lists.
const maxSharedACLs = 4096

// internACL returns the stored form of a list, which znodes with equal lists share to save memory.
func (s *Store) internACL(entries []ACL) *znodes.ACL {
	var key strings.Builder
	for _, a := range entries {
		key.WriteString(strconv.Itoa(int(a.Perms)))
		key.WriteByte(' ')
		key.WriteString(a.Scheme)
		key.WriteByte(0)
		key.WriteString(a.ID)
		key.WriteByte(0)
	}
	if l, ok := s.acls[key.String()]; ok {
		return l
	}

	if len(s.acls) >= maxSharedACLs {
		clear(s.acls)
	}
	l := &znodes.ACL{Entries: slices.Clone(entries), Open: slices.Equal(entries, OpenACL)}
	if !l.Open {
		l.Bytes = key.Len()
	}
	s.acls[key.String()] = l
	return l
}

// acceptACL turns the list that a client asks for into the one to store. It replaces
// "auth" entries by the digest identities of the caller, and drops duplicates. It returns
// nil if the request must fail with InvalidACL.
func (s *Store) acceptACL(c *caller, requested []ACL) *znodes.ACL {
	if requested == nil {
		requested = OpenACL
	}
	if slices.Equal(requested, OpenACL) {
		return s.internACL(OpenACL)
	}

	var out []ACL
	add := func(a ACL) {
		if !slices.Contains(out, a) {
			out = append(out, a)
		}
	}
	for _, a := range requested {
		if a.Scheme != "auth" {
			if !validID(a.Scheme, a.ID) {
				return nil
			}
			add(a)
			continue
		}

		found := false
		for _, id := range c.ids {
			if id.scheme == "digest" {
				found = true
				add(ACL{Perms: a.Perms, Scheme: id.scheme, ID: id.id})
			}
		}
		if !found {
			return nil
		}
	}

	if len(out) == 0 {
		return nil
	}
	return s.internACL(out)
}

// validID reports whether an ACL entry's scheme is supported and its ID is well-formed.
func validID(scheme, id string) bool {
	switch scheme {
	case "world":
		return id == "anyone"
	case "digest":
		parts := strings.Split(id, ":")
		for len(parts) > 0 && parts[len(parts)-1] == "" { // Java's split drops empty parts at the end
			parts = parts[:len(parts)-1]
		}
		return len(parts) == 2
	case "ip":
		_, ok := parseIP(id)
		return ok
	}
	return false
}

// parseIP reads a.b.c.d with an optional /bits. Leading zeros are allowed, as in Java.
func parseIP(id string) (netip.Prefix, bool) {
	addr, bits, found := strings.Cut(id, "/")
	var bytes [4]byte
	parts := strings.Split(addr, ".")
	if len(parts) != len(bytes) {
		return netip.Prefix{}, false
	}
	for i, part := range parts {
		n, err := strconv.Atoi(part)
		if err != nil || n < 0 || n > 255 {
			return netip.Prefix{}, false
		}
		bytes[i] = byte(n)
	}

	n := 32
	if found {
		var err error
		if n, err = strconv.Atoi(bits); err != nil || n < 0 || n > 32 {
			return netip.Prefix{}, false
		}
	}
	return netip.PrefixFrom(netip.AddrFrom4(bytes), n), true
}

// may reports whether the caller has at least one of the permissions in perms.
func (s *Store) may(c *caller, l *znodes.ACL, perms int32) bool {
	if c.trusted || l.Open {
		return true
	}
	for _, id := range c.ids {
		if id.scheme == "super" {
			return true
		}
	}
	for _, a := range l.Entries {
		if a.Perms&perms != 0 && c.matches(a) {
			return true
		}
	}
	return false
}

// matches reports whether an ACL entry applies to one of the caller's identities.
func (c *caller) matches(a ACL) bool {
	if a.Scheme == "world" {
		return true
	}
	for _, id := range c.ids {
		if id.scheme != a.Scheme {
			continue
		}
		if id.id == a.ID {
			return true
		}
		if a.Scheme == "ip" {
			net, ok := parseIP(a.ID)
			peer, err := netip.ParseAddr(id.id)
			if ok && err == nil && net.Contains(peer.Unmap()) {
				return true
			}
		}
	}
	return false
}

// Digest returns the ID that ZooKeeper's digest scheme uses for a user:password credential, which is
// user:base64(sha1(user:password)). If credential has no colon, the whole string is the user name.
func Digest(credential string) string {
	user, _, _ := strings.Cut(credential, ":")
	sum := sha1.Sum([]byte(credential))
	return user + ":" + base64.StdEncoding.EncodeToString(sum[:])
}

// authenticate adds an identity to the caller. It returns false if the scheme is unknown.
func (s *Store) authenticate(c *caller, scheme string, credential []byte) bool {
	var id identity
	switch scheme {
	case "digest":
		id = identity{"digest", Digest(string(credential))}
		if id.id == s.opt.SuperDigest {
			c.addIdentity(identity{"super", ""})
		}
	case "ip":
		return true // the connection has had this identity from the start
	default:
		return false
	}
	c.addIdentity(id)
	return true
}

func (c *caller) addIdentity(id identity) {
	if !slices.Contains(c.ids, id) {
		c.ids = append(c.ids, id)
	}
}

// masked hides the password hashes in digest entries, for callers without PermAdmin.
func masked(entries []ACL) []ACL {
	out := slices.Clone(entries)
	for i, a := range out {
		if user, _, found := strings.Cut(a.ID, ":"); found && a.Scheme == "digest" {
			out[i].ID = user + ":x"
		}
	}
	return out
}

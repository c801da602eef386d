package server

import (
	"testing"

	"kstate/internal/zk/jute"
)

func TestDigestACLs(t *testing.T) {
	_, addr := startServer(t)
	owner, other := newClient(t, addr), newClient(t, addr)
	if a := owner.want(OK, OpAuth, authBody("digest", "ann:secret")); a.zxid != 0 {
		t.Errorf("auth answers zxid %d, want 0", a.zxid)
	}
	other.want(OK, OpAuth, authBody("digest", "nocolon")) // succeeds, with or without a colon
	mine := []ACL{{Perms: PermAll, Scheme: "auth", ID: ""}, {Perms: PermAll, Scheme: "digest", ID: Digest("ann:secret")}}
	owner.want(OK, OpCreate, createACLBody("/n", mine))
	a := owner.want(OK, OpGetACL, pathBody("/n"))
	d := jute.NewDecoder(a.body)
	if got := decodeACL(d); len(got) != 1 || got[0] != (ACL{Perms: PermAll, Scheme: "digest", ID: Digest("ann:secret")}) {
		t.Errorf("auth becomes the caller's digest, once: %v", got)
	}
	for _, refused := range []rawRequest{
		{OpGetData, readBody("/n", true)}, {OpExists, readBody("/n", true)}, {OpGetChildren2, readBody("/n", true)},
		{OpSetData, setDataBody("/n", nil, -1)}, {OpSetACL, setACLBody("/n", OpenACL, -1)}, {OpGetACL, pathBody("/n")},
		{OpCreate, createBody("/n/k", nil, 0)}, {OpDelete, versionBody("/n/k", -1)}, {OpCheck, versionBody("/n", 0)},
		{OpCountChildren, pathBody("/n")},
	} {
		other.want(NoAuth, refused.op, refused.body)
	}
	owner.want(OK, OpCreate, createBody("/n/k", nil, 0))
	other.want(OK, OpGetData, readBody("/n/k", false)) // no inheritance
	owner.want(OK, OpDelete, versionBody("/n/k", -1))
	owner.want(OK, OpDelete, versionBody("/n", -1))
	other.wantNoEvents() // a refused read leaves no watch
}

func TestAUserWithReadSeesNoHash(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpCreate, createACLBody("/n", []ACL{{Perms: PermRead, Scheme: "world", ID: "anyone"}, {Perms: PermAll, Scheme: "digest", ID: "ann:hash"}}))
	d := jute.NewDecoder(c.want(OK, OpGetACL, pathBody("/n")).body)
	if got := decodeACL(d); got[1].ID != "ann:x" {
		t.Errorf("%v", got)
	}
}

func TestUnreadableEventsAreDropped(t *testing.T) {
	_, addr := startServer(t)
	owner, other := newClient(t, addr), newClient(t, addr)
	owner.want(OK, OpAuth, authBody("digest", "ann:secret"))
	other.want(OK, OpAddWatch, versionBody("/", 1))
	other.want(NoNode, OpExists, readBody("/n", true))
	owner.want(OK, OpCreate, createACLBody("/n", []ACL{{Perms: PermAll, Scheme: "auth", ID: ""}}))
	owner.want(OK, OpCreate, createBody("/n/open", nil, 0))
	other.wantEvents("NodeCreated /n/open")
	other.wantNoEvents()
}

func TestWhichACLsAreValid(t *testing.T) {
	s, _ := quietStore(t)
	for _, c := range []struct {
		scheme, id string
		ok         bool
	}{
		{"world", "anyone", true}, {"world", "x", false}, {"digest", "a:b", true}, {"digest", "a", false}, {"digest", "a:b:c", false},
		{"ip", "10.0.0.1", true}, {"ip", "10.0.0.0/8", true}, {"ip", "10.0.0.0/33", false}, {"ip", "10.0.0", false},
		{"auth", "", false}, {"sasl", "x", false}, {"", "", false},
	} {
		if got := s.acceptACL(&caller{}, []ACL{{Perms: PermAll, Scheme: c.scheme, ID: c.id}}) != nil; got != c.ok {
			t.Errorf("%s:%s valid %v, want %v", c.scheme, c.id, got, c.ok)
		}
	}
}

func TestIPACLsMatchThePeer(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpCreate, createACLBody("/near", []ACL{{Perms: PermAll, Scheme: "ip", ID: "127.0.0.0/8"}}))
	c.want(OK, OpCreate, createACLBody("/far", []ACL{{Perms: PermAll, Scheme: "ip", ID: "10.0.0.1"}}))
	c.want(OK, OpGetData, readBody("/near", false))
	c.want(NoAuth, OpGetData, readBody("/far", false))
}

func TestUnknownSchemeFailsAndCloses(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(AuthFailed, OpAuth, authBody("kerberos", "x"))
	c.wantClosed()
}

func TestSuperDigestPassesEverything(t *testing.T) {
	_, addr := startServer(t, func(o *Options) { o.SuperDigest = Digest("super:test") })
	c := newClient(t, addr)
	c.want(OK, OpCreate, createACLBody("/n", []ACL{{Perms: PermAll, Scheme: "digest", ID: "ann:hash"}}))
	c.want(NoAuth, OpGetData, readBody("/n", false))
	c.want(OK, OpAuth, authBody("digest", "super:test"))
	c.want(OK, OpGetData, readBody("/n", false))
}

func TestIdentitiesBelongToTheConnection(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpAuth, authBody("digest", "ann:secret"))
	c.want(OK, OpCreate, createACLBody("/n", []ACL{{Perms: PermAll, Scheme: "auth", ID: ""}}))
	n := c.reconnect(addr)
	n.want(NoAuth, OpGetData, readBody("/n", false))
	n.want(OK, OpAuth, authBody("digest", "ann:secret"))
	n.want(OK, OpGetData, readBody("/n", false))
}

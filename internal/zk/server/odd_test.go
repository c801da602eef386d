package server

import (
	"testing"

	"kstate/internal/util/cow"
	"kstate/internal/zk/jute"
)

// Each of these surprised us when random requests were sent to a real ZooKeeper 3.8.4
// (TestRealDifferential).
func TestOddRequestsAreAnsweredAsZooKeeperDoes(t *testing.T) {
	s, addr := startServer(t)
	c := newClient(t, addr)
	owner := func(path string) int64 {
		t.Helper()
		st, code := s.Store().Exists(path)
		if code != OK {
			t.Fatalf("%s: %v", path, code)
		}
		return st.EphemeralOwner
	}

	// createContainer always creates a container, whatever its flags are.
	c.want(OK, OpCreateContainer, createBody("/c", nil, Ephemeral))
	if owner("/c") != 0 || cow.Len(&s.Store().content.sweepable) != 1 {
		t.Errorf("createContainer with flags 1: owner %x, %d containers", owner("/c"), cow.Len(&s.Store().content.sweepable))
	}
	c.want(BadArguments, OpCreateContainer, createBody("/c2", nil, PersistentTTL))

	// In a multi, the flags decide what is created, not the operation.
	multi := func(p rawRequest) []byte { t.Helper(); return c.want(OK, OpMulti, multiBody(p)).body }
	if op, _ := decodeMultiHeader(jute.NewDecoder(multi(rawRequest{OpCreate, createBody("/m4", nil, Container)}))); op != OpCreate2 || cow.Len(&s.Store().content.sweepable) != 2 {
		t.Errorf("create with flags 4 in a multi: answered as %v, %d containers", op, cow.Len(&s.Store().content.sweepable))
	}
	if op, _ := decodeMultiHeader(jute.NewDecoder(multi(rawRequest{OpCreateContainer, createBody("/m0", nil, Persistent)}))); op != OpCreate2 || cow.Len(&s.Store().content.sweepable) != 3 {
		t.Errorf("createContainer with flags 0 in a multi: answered as %v, %d containers", op, cow.Len(&s.Store().content.sweepable))
	}
	if op, _ := decodeMultiHeader(jute.NewDecoder(multi(rawRequest{OpCreateTTL, createTTLBody("/m1", Persistent, 1000)}))); op != OpCreate || cow.Len(&s.Store().content.sweepable) != 3 {
		t.Errorf("createTTL with flags 0 in a multi: answered as %v, %d containers and TTL znodes", op, cow.Len(&s.Store().content.sweepable))
	}
	for _, flags := range []int32{-1, 7, PersistentTTL} { // the first two don't exist, the last one needs a time to live
		c.want(MarshallingError, OpMulti, multiBody(rawRequest{OpCreate, createBody("/m", nil, flags)}))
	}
	checkHex(t, "createTTL with flags 7 in a multi", multi(rawRequest{OpCreateTTL, createTTLBody("/m", 7, 1000)}), "ffffffff 00 fffffff8 fffffff8 ffffffff 01 ffffffff")

	// Of the reads, only exists refuses a path with a NUL.
	c.want(BadArguments, OpExists, readBody("/\x00", false))
	c.want(NoNode, OpGetData, readBody("/\x00", false))
	c.want(NoNode, OpGetACL, pathBody("/\x00"))
	c.want(OK, OpSync, pathBody("/\x00"))

	// A malformed reconfig uses up no zxid, unlike other malformed writes.
	before := s.Store().Zxid()
	if a := c.want(MarshallingError, OpReconfig, nil); a.zxid != before {
		t.Errorf("a short reconfig: zxid %d, before it %d", a.zxid, before)
	}
	if a := c.want(OK, OpSASL, putBuffer(nil, []byte("token"))); a.zxid != 0 {
		t.Errorf("sasl: zxid %d, want 0", a.zxid)
	}

	// setWatches reports missed changes even if the ACL forbids reading the znode.
	since := s.Store().Zxid()
	c.want(OK, OpCreate, createACLBody("/secret", []ACL{{Perms: PermAll, Scheme: "ip", ID: "10.0.0.1"}}))
	c.want(NoAuth, OpGetData, readBody("/secret", false))
	c.send(OpSetWatches, setWatchesBody(since, []string{"/secret"}, []string{"/secret"}, []string{"/secret"}))
	c.wantEvents("NodeDataChanged /secret", "NodeCreated /secret", "NodeChildrenChanged /secret")
	if a := c.receive(); a.code != OK {
		t.Errorf("setWatches: %v", a.code)
	}
}

func TestHalfARecursiveWatchIsLeft(t *testing.T) {
	_, addr := startServer(t)
	c, w := newClient(t, addr), newClient(t, addr)
	w.want(OK, OpAddWatch, versionBody("/a", 1))
	w.want(MarshallingError, OpCheckWatches, versionBody("a", 3)) // with a recursive watch anywhere, it also looks at the paths above
	w.want(NoWatcher, OpCheckWatches, versionBody("", 3))
	w.want(OK, OpRemoveWatches, versionBody("/a", 2)) // removes the data half; the child half still gets deletions
	c.want(OK, OpCreate, createBody("/a", nil, 0))
	c.want(OK, OpCreate, createBody("/a/b", nil, 0))
	c.want(OK, OpSetData, setDataBody("/a/b", nil, AnyVersion))
	w.wantNoEvents()
	c.want(OK, OpDelete, versionBody("/a/b", AnyVersion))
	w.wantEvents("NodeDeleted /a/b")
	w.want(OK, OpRemoveWatches, versionBody("/a", 1))
	w.want(NoWatcher, OpCheckWatches, versionBody("a", 3))
}

func TestIDsOfACLsAreReadAsJavaDoes(t *testing.T) {
	for _, c := range []struct {
		scheme, id string
		want       bool
	}{
		{"digest", "u:p", true}, {"digest", ":p", true}, {"digest", "u:p:", true}, {"digest", "u:p::", true},
		{"digest", "u", false}, {"digest", "u:", false}, {"digest", "::", false}, {"digest", "u:p:q", false}, {"digest", "", false},
		{"ip", "1.2.3.4", true}, {"ip", "01.002.3.4", true}, {"ip", "1.2.3.4/0", true}, {"ip", "1.2.3.4/32", true},
		{"ip", "1.2.3.4/33", false}, {"ip", "1.2.3.4/", false}, {"ip", "1.2.3", false}, {"ip", "1.2.3.256", false}, {"ip", "", false},
		{"world", "anyone", true}, {"world", "else", false}, {"none", "x", false},
	} {
		if got := validID(c.scheme, c.id); got != c.want {
			t.Errorf("%s:%s: %v, want %v", c.scheme, c.id, got, c.want)
		}
	}
}

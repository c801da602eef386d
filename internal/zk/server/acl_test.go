package server

import (
	"testing"

	"kstate/internal/zk/jute"
)

// These tests check authentication and ACLs, mostly through the raw client of client_test.go.

// creatorOnlyACL grants everything to the digest identities of the client that sets it.
var creatorOnlyACL = aclOf(PermAll, "auth", "")

func getACL(client *rawClient, path string) []ACL {
	client.t.Helper()
	reply := client.mustCall(OpGetACL, pathBody(path))
	return decodeACL(jute.NewDecoder(reply.body))
}

func TestDigestACLs(t *testing.T) {
	_, addr := startServer(t)
	owner := newClient(t, addr)
	other := newClient(t, addr)

	// Any digest credential is accepted, even one without a colon.
	reply := owner.mustCall(OpAuth, authBody("digest", "ann:secret"))
	checkEqual(t, "zxid of the auth reply", reply.zxid, 0)
	other.mustCall(OpAuth, authBody("digest", "nocolon"))

	// The "auth" entry becomes the owner's digest, and the resulting duplicate is dropped.
	ownerEntry := ACL{Perms: PermAll, Scheme: "digest", ID: Digest("ann:secret")}
	owner.mustCall(OpCreate, createACLBody("/n", []ACL{{Perms: PermAll, Scheme: "auth"}, ownerEntry}))
	checkEqual(t, "ACL of /n", getACL(owner, "/n"), []ACL{ownerEntry})

	// Another user can neither read nor change the znode.
	other.wantError(NoAuth, OpGetData, readBody("/n", withWatch))
	other.wantError(NoAuth, OpExists, readBody("/n", withWatch))
	other.wantError(NoAuth, OpGetChildren2, readBody("/n", withWatch))
	other.wantError(NoAuth, OpSetData, setDataBody("/n", nil, AnyVersion))
	other.wantError(NoAuth, OpSetACL, setACLBody("/n", OpenACL, AnyVersion))
	other.wantError(NoAuth, OpGetACL, pathBody("/n"))
	other.wantError(NoAuth, OpCreate, createBody("/n/k", nil, Persistent))
	other.wantError(NoAuth, OpDelete, versionBody("/n/k", AnyVersion))
	other.wantError(NoAuth, OpCheck, versionBody("/n", 0))
	other.wantError(NoAuth, OpCountChildren, pathBody("/n"))

	// A child doesn't inherit the ACL.
	owner.mustCall(OpCreate, createBody("/n/k", nil, Persistent))
	other.mustCall(OpGetData, readBody("/n/k", noWatch))

	// The rejected reads have set no watches.
	owner.mustCall(OpDelete, versionBody("/n/k", AnyVersion))
	owner.mustCall(OpDelete, versionBody("/n", AnyVersion))
	other.wantNoEvents()
}

func TestGetACLMasksHashesWithoutAdminPermission(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpCreate, createACLBody("/n", []ACL{
		{Perms: PermRead, Scheme: "world", ID: "anyone"},
		{Perms: PermAll, Scheme: "digest", ID: "ann:hash"},
	}))

	acl := getACL(client, "/n")

	checkEqual(t, "ID of the digest entry", acl[1].ID, "ann:x")
}

func TestEventsOfUnreadableZnodesAreDropped(t *testing.T) {
	_, addr := startServer(t)
	owner := newClient(t, addr)
	other := newClient(t, addr)
	owner.mustCall(OpAuth, authBody("digest", "ann:secret"))
	other.mustCall(OpAddWatch, addWatchBody("/", modeRecursive))
	other.wantError(NoNode, OpExists, readBody("/n", withWatch))

	owner.mustCall(OpCreate, createACLBody("/n", creatorOnlyACL))
	owner.mustCall(OpCreate, createBody("/n/open", nil, Persistent))

	other.wantEvents("NodeCreated /n/open")
	other.wantNoEvents()
}

func TestAcceptACLRejectsInvalidEntries(t *testing.T) {
	store := newTestStore(t)
	tests := []struct {
		scheme, id string
		wantValid  bool
	}{
		{"world", "anyone", true},
		{"world", "x", false},
		{"digest", "a:b", true},
		{"digest", "a", false},
		{"digest", "a:b:c", false},
		{"ip", "10.0.0.1", true},
		{"ip", "10.0.0.0/8", true},
		{"ip", "10.0.0.0/33", false},
		{"ip", "10.0.0", false},
		{"auth", "", false}, // the caller has not authenticated
		{"sasl", "x", false},
		{"", "", false},
	}
	for _, tt := range tests {
		valid := store.acceptACL(&caller{}, aclOf(PermAll, tt.scheme, tt.id)) != nil
		if valid != tt.wantValid {
			t.Errorf("%s:%s: got valid = %v, want %v", tt.scheme, tt.id, valid, tt.wantValid)
		}
	}
}

// ZooKeeper's Java code ignores trailing colons in a digest and leading zeros in an address.
func TestValidIDParsesLikeJava(t *testing.T) {
	tests := []struct {
		scheme, id string
		want       bool
	}{
		{"digest", "u:p", true},
		{"digest", ":p", true},
		{"digest", "u:p:", true},
		{"digest", "u:p::", true},
		{"digest", "u", false},
		{"digest", "u:", false},
		{"digest", "::", false},
		{"digest", "u:p:q", false},
		{"digest", "", false},

		{"ip", "1.2.3.4", true},
		{"ip", "01.002.3.4", true},
		{"ip", "1.2.3.4/0", true},
		{"ip", "1.2.3.4/32", true},
		{"ip", "1.2.3.4/33", false},
		{"ip", "1.2.3.4/", false},
		{"ip", "1.2.3", false},
		{"ip", "1.2.3.256", false},
		{"ip", "", false},

		{"world", "anyone", true},
		{"world", "else", false},
		{"none", "x", false},
	}
	for _, tt := range tests {
		if got := validID(tt.scheme, tt.id); got != tt.want {
			t.Errorf("validID(%q, %q) = %v, want %v", tt.scheme, tt.id, got, tt.want)
		}
	}
}

func TestIPACLsMatchClientAddress(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr) // from 127.0.0.1
	client.mustCall(OpCreate, createACLBody("/near", aclOf(PermAll, "ip", "127.0.0.0/8")))
	client.mustCall(OpCreate, createACLBody("/far", aclOf(PermAll, "ip", "10.0.0.1")))

	client.mustCall(OpGetData, readBody("/near", noWatch))
	client.wantError(NoAuth, OpGetData, readBody("/far", noWatch))
}

func TestUnknownAuthSchemeClosesConnection(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)

	client.wantError(AuthFailed, OpAuth, authBody("kerberos", "x"))
	client.wantClosed()
}

func TestSuperUserBypassesACLs(t *testing.T) {
	_, addr := startServer(t, func(o *Options) { o.SuperDigest = Digest("super:test") })
	client := newClient(t, addr)
	client.mustCall(OpCreate, createACLBody("/n", aclOf(PermAll, "digest", "ann:hash")))
	client.wantError(NoAuth, OpGetData, readBody("/n", noWatch))

	client.mustCall(OpAuth, authBody("digest", "super:test"))
	client.mustCall(OpGetData, readBody("/n", noWatch))
}

// Identities belong to the connection, not to the session.
func TestClientMustAuthenticateAgainAfterReconnect(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpAuth, authBody("digest", "ann:secret"))
	client.mustCall(OpCreate, createACLBody("/n", creatorOnlyACL))

	client = client.reconnect(addr)
	client.wantError(NoAuth, OpGetData, readBody("/n", noWatch))

	client.mustCall(OpAuth, authBody("digest", "ann:secret"))
	client.mustCall(OpGetData, readBody("/n", noWatch))
}

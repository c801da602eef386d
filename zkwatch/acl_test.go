package zkwatch

import (
	"slices"
	"testing"

	"kstate/internal/zk/server"
)

// Identities lists each user once, without the password hash. It skips world:anyone and missing znodes.
func TestIdentities(t *testing.T) {
	acl := []server.ACL{
		{Perms: server.PermAll, Scheme: "digest", ID: "ann:x"},
		{Perms: server.PermRead, Scheme: "world", ID: "anyone"},
	}
	srv := newTestServer(t)
	srv.seed("/k/open")
	srv.createWithACL("/k/a", nil, acl)
	srv.createWithACL("/k/b", nil, acl)
	conn := srv.connect(Options{Servers: "zk:2181/k"})

	got, err := conn.Identities(t.Context(), "/a", "/b", "/open", "/missing")

	must(t, err)
	if want := []string{"digest:ann"}; !slices.Equal(got, want) {
		t.Errorf("got identities %q, want %q", got, want)
	}
}

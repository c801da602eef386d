package zkwatch

import (
	"slices"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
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

func TestCopiedACLOfABrokersConfigIsNotWorldReadable(t *testing.T) {
	owner := server.ACL{Perms: server.PermAll, Scheme: "ip", ID: "127.0.0.1"}
	world := server.ACL{Perms: server.PermRead, Scheme: "world", ID: "anyone"}
	srv := newTestServer(t)
	srv.seed("/config/brokers")
	srv.seed("/config/topics")
	srv.createWithACL("/controller", nil, []server.ACL{owner, world})
	conn := srv.connect(Options{Servers: "zk:2181", Gate: Admin()})

	for path, want := range map[string][]server.ACL{"/config/brokers/1": {owner}, "/config/topics/t": {owner, world}} {
		create := model.Op{Kind: model.OpCreate, Path: path}
		must(t, conn.Gate().Permit(create))

		_, err := conn.DoCopyingACLs(t.Context(), &model.Call{Ops: []model.Op{create}}, map[string]string{path: "/controller"})

		must(t, err)
		if got, _ := conn.Grants(t.Context(), path); len(got) != len(want) || got[0].Scheme != owner.Scheme {
			t.Errorf("%s has the ACL %v, want %v", path, got, want)
		}
	}
}

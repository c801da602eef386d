package zkwatch

import (
	"context"
	"slices"
	"testing"

	"kstate/internal/zk/server"
)

func TestIdentities(t *testing.T) {
	l := newLab(t)
	l.seed("/k/open")
	ann, everybody := server.ACL{Perms: server.PermAll, Scheme: "digest", ID: "ann:x"}, server.ACL{Perms: server.PermRead, Scheme: "world", ID: "anyone"}
	for path, acl := range map[string][]server.ACL{"/k/a": {ann, everybody}, "/k/b": {ann, everybody}} {
		if r, _ := l.store.Apply(0, server.Op{Kind: server.OpCreate, Path: path, ACL: acl}); r.Code != 0 {
			t.Fatal(r)
		}
	}
	c := l.connect(Options{Servers: "lab:2181/k"})
	got, err := c.Identities(context.Background(), "/a", "/b", "/open", "/missing")
	if err != nil || !slices.Equal(got, []string{"digest:ann"}) {
		t.Errorf("%v %v", got, err)
	}
}

package state

import (
	"testing"

	"kstate/model/znode"
)

// ZooKeeper doesn't say which user the controller is. kstate infers that from the ACL of /controller
// or of a broker's registration. These tests set such ACLs on a testTree (see fixture_test.go).

// Writers returns nil if the controller may write a znode, and otherwise the users who may.
func TestWritersNamesOwnersIfControllerIsLockedOut(t *testing.T) {
	const strayPath = znode.BrokerIDsPath + "/typo"
	registrationPath := znode.BrokerIDPath(2)
	ownedByKafka := []ACL{worldACL("r"), saslACL("kafka", "rwcda")}
	ownedByAlice := []ACL{worldACL("r"), saslACL("alice", "rwcda")}

	tests := []struct {
		name string
		acls map[string][]ACL // by path
		want []string         // Writers of t-0's state
	}{
		{
			name: "controller owns the state",
			acls: map[string][]ACL{znode.ControllerPath: ownedByKafka, t0StatePath: ownedByKafka},
		},
		{
			name: "another user owns the state",
			acls: map[string][]ACL{znode.ControllerPath: ownedByKafka, t0StatePath: ownedByAlice},
			want: []string{"alice"},
		},
		{
			name: "nobody may write the state",
			acls: map[string][]ACL{znode.ControllerPath: ownedByKafka, t0StatePath: {worldACL("r")}},
			want: []string{"a ZooKeeper superuser"},
		},
		{
			name: "anyone may write the state",
			acls: map[string][]ACL{
				znode.ControllerPath: ownedByKafka,
				t0StatePath:          {worldACL("rw"), saslACL("alice", "rwcda")},
			},
		},
		{
			name: "controller's user is unknown",
			acls: map[string][]ACL{t0StatePath: ownedByAlice},
		},
		{
			name: "anyone may write the controller znode",
			acls: map[string][]ACL{znode.ControllerPath: {worldACL("rw")}, t0StatePath: ownedByAlice},
		},
		{
			name: "registration identifies the controller's user",
			acls: map[string][]ACL{registrationPath: ownedByKafka, t0StatePath: ownedByAlice},
			want: []string{"alice"},
		},
		{
			name: "stray znode among the registrations identifies nobody",
			acls: map[string][]ACL{strayPath: ownedByKafka, t0StatePath: ownedByAlice},
		},
		{
			name: "controller znode takes precedence over a registration",
			acls: map[string][]ACL{
				znode.ControllerPath: ownedByKafka,
				registrationPath:     ownedByAlice,
				t0StatePath:          ownedByAlice,
			},
			want: []string{"alice"},
		},
		{
			name: "reader of the controller znode is not the controller",
			acls: map[string][]ACL{
				znode.ControllerPath: {saslACL("kafka", "rwcda"), saslACL("alice", "r")},
				t0StatePath:          ownedByAlice,
			},
			want: []string{"alice"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.put(strayPath, "")
			for path, acl := range tt.acls {
				tree.SetACL(path, acl)
			}

			checkEqual(t, "Writers", tree.cluster().Writers(t0StatePath), tt.want)
		})
	}
}

// MarkerAccess reports whether the brokers may create and delete znodes in /admin/delete_topics.
func TestMarkerAccess(t *testing.T) {
	tests := []struct {
		name        string
		acl         []ACL // of /admin/delete_topics
		userUnknown bool  // otherwise the brokers are known to be the user kafka
		want        MarkerAccess
	}{
		{
			name: "brokers have all permissions",
			acl:  []ACL{saslACL("kafka", "rwcda")},
			want: MarkerAccess{},
		},
		{
			name: "brokers may not create",
			acl:  []ACL{saslACL("kafka", "d"), saslACL("alice", "c"), saslACL("bob", "d")},
			want: MarkerAccess{NoCreate: true, Sure: true, Owners: []string{"sasl:alice"}},
		},
		{
			name: "brokers may not delete",
			acl:  []ACL{worldACL("c"), saslACL("alice", "c"), saslACL("bob", "d")},
			want: MarkerAccess{NoDelete: true, Sure: true, Owners: []string{"sasl:bob"}},
		},
		{
			name: "owner is an IP address",
			acl:  []ACL{{Scheme: "ip", ID: "192.0.2.1", Perms: "cd"}},
			want: MarkerAccess{NoCreate: true, NoDelete: true, Owners: []string{"ip:192.0.2.1"}},
		},
		{
			name:        "owner may be the brokers' user",
			acl:         []ACL{saslACL("kafka", "cd")},
			userUnknown: true,
			want:        MarkerAccess{NoCreate: true, NoDelete: true, Owners: []string{"sasl:kafka"}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.SetACL(znode.DeleteTopicsPath, tt.acl)
			if !tt.userUnknown {
				tree.SetACL(znode.ControllerPath, []ACL{saslACL("kafka", "rwcda")})
			}

			checkEqual(t, "MarkerAccess", tree.cluster().MarkerAccess(), tt.want)
		})
	}
}

package state

import (
	"testing"

	"kstate/model"
)

func sasl(user, perms string) ACL { return ACL{Scheme: "sasl", ID: user, Perms: perms} }

func anyone(perms string) ACL { return ACL{Scheme: "world", ID: "anyone", Perms: perms} }

func TestWritersNamesThoseWhoLockTheControllerOut(t *testing.T) {
	type acls = map[string][]ACL
	ofKafka := []ACL{anyone("r"), sasl("kafka", "rwcda")}
	ofAlice := []ACL{anyone("r"), sasl("alice", "rwcda")}

	for name, c := range map[string]struct {
		acls acls
		want []string
	}{
		"the controller owns the state": {acls: acls{model.ControllerPath: ofKafka, t0StatePath: ofKafka}},
		"somebody else owns it":         {acls: acls{model.ControllerPath: ofKafka, t0StatePath: ofAlice}, want: []string{"alice"}},
		"anyone may write it":           {acls: acls{model.ControllerPath: ofKafka, t0StatePath: {anyone("rw"), sasl("alice", "rwcda")}}},
		"the controller is unknown":     {acls: acls{t0StatePath: ofAlice}},
		"anyone may write /controller":  {acls: acls{model.ControllerPath: {anyone("rw")}, t0StatePath: ofAlice}},
		"a registration identifies it":  {acls: acls{model.BrokerIDPath(2): ofKafka, t0StatePath: ofAlice}, want: []string{"alice"}},
		"a stray znode does not":        {acls: acls{model.BrokerIDsPath + "/typo": ofKafka, t0StatePath: ofAlice}},
		"/controller counts before a registration": {want: []string{"alice"},
			acls: acls{model.ControllerPath: ofKafka, model.BrokerIDPath(2): ofAlice, t0StatePath: ofAlice}},
		"a reader of /controller is not the controller": {want: []string{"alice"},
			acls: acls{model.ControllerPath: {sasl("kafka", "rwcda"), sasl("alice", "r")}, t0StatePath: ofAlice}},
	} {
		s := staged(func(b *backlogTree) {
			b.put(model.BrokerIDsPath+"/typo", "")
			for path, acl := range c.acls {
				b.SetACL(path, acl)
			}
		})

		equal(t, name, s.Writers(t0StatePath), c.want)
	}
}

func TestMarkerAccess(t *testing.T) {
	for name, c := range map[string]struct {
		acl            []ACL // of /admin/delete_topics
		brokersUnknown bool  // otherwise they are sasl:kafka
		want           MarkerAccess
	}{
		"the brokers own it": {acl: []ACL{sasl("kafka", "rwcda")}},
		"they may not create": {acl: []ACL{sasl("kafka", "d"), sasl("alice", "c"), sasl("bob", "d")},
			want: MarkerAccess{NoCreate: true, Sure: true, Owners: []string{"sasl:alice"}}},
		"they may not delete": {acl: []ACL{anyone("c"), sasl("alice", "c"), sasl("bob", "d")},
			want: MarkerAccess{NoDelete: true, Sure: true, Owners: []string{"sasl:bob"}}},
		"the owner is an address": {acl: []ACL{{Scheme: "ip", ID: "192.0.2.1", Perms: "cd"}},
			want: MarkerAccess{NoCreate: true, NoDelete: true, Owners: []string{"ip:192.0.2.1"}}},
		"the owner may be the brokers": {acl: []ACL{sasl("kafka", "cd")}, brokersUnknown: true,
			want: MarkerAccess{NoCreate: true, NoDelete: true, Owners: []string{"sasl:kafka"}}},
	} {
		s := staged(func(b *backlogTree) {
			b.SetACL(model.DeleteTopicsPath, c.acl)
			if !c.brokersUnknown {
				b.SetACL(model.ControllerPath, []ACL{sasl("kafka", "rwcda")})
			}
		})

		equal(t, name, s.MarkerAccess(), c.want)
	}
}

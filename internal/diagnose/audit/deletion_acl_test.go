package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// guarded gives /admin/delete_topics an owner. The brokers are sasl:kafka, if that is known.
func guarded(known bool, owner state.ACL) func(*cluster) {
	return func(c *cluster) {
		everybody := state.ACL{Scheme: "world", ID: "anyone", Perms: "r"}
		c.SetACL(model.DeleteTopicsPath, []state.ACL{everybody, owner})
		if known {
			c.SetACL(model.ControllerPath, []state.ACL{everybody, {Scheme: "sasl", ID: "kafka", Perms: "rwcda"}})
		}
	}
}

func TestRequestsToDeleteThatTheBrokersMayNotWrite(t *testing.T) {
	const found = "the brokers have no permission to write to /admin/delete_topics"
	deleting := func(c *cluster) { guarded(true, alice)(c); c.put("/admin/delete_topics/t", "") }
	checkSpoken(t, []spokenCase{
		{name: "another owner", change: guarded(true, alice), says: []string{"error    " + found}},
		{name: "not requested", change: guarded(true, alice), why: "topic t", says: []string{found, "digest:alice"}, never: []string{"HASH"}},
		{name: "requested", change: deleting, why: "topic t", says: []string{"Deletion of t is stuck: " + found}},
		{name: "no right to delete", change: guarded(true, state.ACL{Scheme: "sasl", ID: "kafka", Perms: "rwc"}), says: []string{"the controller cannot finish"}},
		{name: "unknown identity", change: guarded(false, alice), says: []string{"warning  only digest:alice may write"}, never: []string{"HASH"}},
		{name: "by address", change: guarded(true, state.ACL{Scheme: "ip", ID: "10.0.0.0/8", Perms: "rwcda"}), says: []string{"warning  only ip:"}},
		{name: "their own", change: guarded(true, state.ACL{Scheme: "sasl", ID: "kafka", Perms: "rwcda"}), never: []string{"delete_topics"}},
	})
}

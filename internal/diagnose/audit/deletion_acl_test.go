package audit

import (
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

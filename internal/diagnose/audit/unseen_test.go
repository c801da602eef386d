package audit

import (
	"testing"

	"kstate/model"
)

func TestAStateThatMayNotBeReadIsNoMissingLeader(t *testing.T) {
	refuse := func(path string) func(*cluster) {
		return func(c *cluster) {
			c.Znodes.Remove(path)
			c.Apply(model.Znode{Path: path, Err: model.CodeNoAuth.String()})
		}
	}
	says, never := []string{"It is not known whether t has a leader for 1 of 1 partition", "NOAUTH"}, []string{"has no leader"}
	checkSpoken(t, []spokenCase{
		{name: "the state", change: refuse("/brokers/topics/t/partitions/0/state"), why: "topic t", says: says, never: never},
		{name: "its parent", change: refuse("/brokers/topics/t/partitions"), why: "topic t", says: says, never: never},
		{name: "read, but broken", change: func(c *cluster) { c.put("/brokers/topics/t/partitions/0/state", "{") }, why: "topic t", says: never},
	})
}

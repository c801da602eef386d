package audit

import (
	"testing"

	"kstate/internal/cluster/state"
)

// inOneRack has both replicas of t in zone-a.
func inOneRack(c *cluster) {
	c.racks("zone-a", "zone-a", "zone-b")
	c.assign("t", 1, `"0":[1,2]`)
	c.lead("t", 1, 1, "1,2")
}

func TestReplicasThatShareARack(t *testing.T) {
	found, silent := []string{"t-0 has all its replicas in rack zone-a"}, []string{"in rack"}
	needsTwo := func(racks ...string) func(*cluster) {
		return func(c *cluster) { c.racks(racks...); c.set("topics/t", "min.insync.replicas", "2") }
	}
	checkSpoken(t, []spokenCase{
		{name: "audit", change: inOneRack, says: found, never: []string{"u-0"}},
		{name: "topic", change: inOneRack, why: "topic t", says: found},
		{name: "partition", change: inOneRack, why: "partition t-0", says: []string{"to a broker in another rack"}},
		{name: "min ISR", change: needsTwo("a", "a", "b", "c"), says: []string{"t-0 has 2 of its 3 replicas in rack a"}, never: []string{"u-0"}},
		{name: "no better spread", change: needsTwo("a", "a", "b"), never: silent},
		{name: "one rack", change: func(c *cluster) { c.racks("a", "a", "a") }, never: silent},
		{name: "one replica", change: func(c *cluster) { inOneRack(c); c.assign("t", 1, `"0":[1]`); c.lead("t", 1, 1, "1") }, never: silent},
		{name: "placed on purpose", change: func(c *cluster) { inOneRack(c); c.set("topics/t", state.PlacementSetting, "{}") }, never: silent},
	})
}

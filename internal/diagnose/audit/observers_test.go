package audit

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// observed makes the replica of t on broker 3 an observer. All of u is in sync.
func observed(c *cluster) {
	c.racks("north", "north", "south")
	c.set("topics/t", state.PlacementSetting, placementOf("north", "south"))
	c.lead("t", 1, 1, "1,2")
}

func placementOf(replicas, observers string) string {
	return fmt.Sprintf(`{"version":2,"replicas":[{"count":2,"constraints":{"rack":%q}}],"observers":[{"count":1,"constraints":{"rack":%q}}]}`, replicas, observers)
}

func TestObserversAreNoFault(t *testing.T) {
	blame := []string{"in sync, missing", "catch up", "behind;"}
	checkSpoken(t, []spokenCase{
		{name: "audit", change: observed, never: append(blame, "warning", "Assuming")},
		{name: "replica", change: observed, why: "replica t-0@3", says: []string{"is an observer", state.PlacementSetting}, never: blame},
		{name: "partition", change: observed, why: "partition t-0", says: []string{"observer"}, never: blame},
		{name: "broker", change: observed, why: "broker 3", says: []string{"an observer for 1"}, never: blame},
		{name: "in the rack of the others", never: blame, change: func(c *cluster) {
			observed(c)
			c.racks("north", "north", "north")
			c.set("topics/t", state.PlacementSetting, placementOf("north", "north"))
		}},
		{name: "listed in the topic's znode", never: blame, change: func(c *cluster) {
			c.put("/brokers/topics/t", `{"version":3,"topic_id":"`+model.Uuid{1, 1}.String()+`","partitions":{"0":[1,2,3]},"observers":{"0":[3]}}`)
			c.lead("t", 1, 1, "1,2")
		}},
		{name: "promoted in place of a replica", says: []string{"t-0 has only 1 of 2 replicas in sync, missing broker 2"}, change: func(c *cluster) {
			observed(c)
			c.lead("t", 1, 1, "1,3")
		}},
		{name: "in another rack", says: []string{"missing broker 3"}, change: func(c *cluster) {
			observed(c)
			c.racks("north", "north", "west")
		}},
		{name: "down", says: []string{"broker 3 is down"}, never: []string{"t-0 has only"}, change: func(c *cluster) {
			observed(c)
			c.Znodes.Remove("/brokers/ids/3")
		}},
	})
}

func TestObserversFollowTheirSetting(t *testing.T) {
	c := healthy()
	observed(c)
	s := state.ClusterOf(c.Snapshot)
	if h := s.Health(); h != (model.Health{}) {
		t.Errorf("with an observer: %+v", h)
	}
	s.Apply(model.Znode{Path: "/config/topics/t", Missing: true})
	if h := s.Health(); h.UnderReplicated != 1 {
		t.Errorf("without: %+v", h)
	}
}

func TestAnObserverStaysOutOfTheISROfACopy(t *testing.T) {
	c := healthy()
	observed(c)
	c.Znodes.Remove("/brokers/ids/3")
	c.lead("u", 2, 1, "2,1")
	copied, err := whatif.Adopt(c.Snapshot, state.ClusterOf(c.Snapshot))
	if err != nil {
		t.Fatal(err)
	}
	defer copied.Close()
	if err := copied.Change(model.Change{Do: "broker_up", Broker: 3}); err != nil {
		t.Fatal(err)
	}
	v := state.ClusterOf(copied.Snapshot()).View()
	if observer, follower := v.Leadership(model.TP("t", 0)).ISR, v.Leadership(model.TP("u", 0)).ISR; len(observer) != 2 || len(follower) != 3 {
		t.Errorf("the ISR of t is %v, that of u %v", observer, follower)
	}
}

package audit

import (
	"testing"

	"kstate/model"
)

func TestUncleanElectionKeepsTheLongestLogBefore24(t *testing.T) {
	unasked := func(c *cluster) {
		c.running(model.IBP_2_2_IV1, model.IBP_2_2_IV1)
		c.Znodes.Remove("/brokers/ids/3")
		c.lead("t", -1, 1, "3")
		c.lead("u", -1, 1, "3")
	}
	// Neither broker could be stopped instead: each has the longest log of one partition.
	asked := func(c *cluster) {
		unasked(c)
		c.ask(2).Logs["t"][0].End = 40
		c.ask(1).Logs["u"][0].End = 40
		delete(c.Brokers.Brokers, 3)
	}
	checkSpoken(t, []spokenCase{
		{name: "asked", change: asked, says: []string{`"0":[2,1,3]`, `"0":[1,2,3]`, "so that it reads the new order"}, never: []string{"at least"}},
		{name: "why", change: asked, why: "partition t-0", says: []string{"broker 2 has the most records"}, never: []string{"at least"}},
		{name: "not asked", change: unasked, says: []string{"rerun with --ask-brokers"}, never: []string{"reorder"}},
		{name: "in a move", says: []string{"this will elect a shorter log for t-0"}, change: func(c *cluster) {
			asked(c)
			c.put("/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}`)
		}},
		{name: "a retirement edits the topic, too", why: "broker 3", says: []string{"run kstate audit again"}, change: func(c *cluster) {
			asked(c)
			c.assign("t", 1, `"0":[1,2,3],"1":[3]`)
			c.put(model.TopicPartitionStatePath(model.TP("t", 1)), `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":0,"isr":[3]}`)
		}},
	})
}

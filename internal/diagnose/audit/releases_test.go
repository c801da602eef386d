package audit

import (
	"testing"

	"kstate/internal/config"
	"kstate/model"
)

// running says which releases the brokers may run.
func (c *cluster) running(oldest, newest model.InterBrokerProtocol) {
	c.Config.Inferred.Release = model.Release{}.Since(oldest).Until(newest)
}

func TestTheBalancerDuringAMove(t *testing.T) {
	moving := func(oldest, newest model.InterBrokerProtocol) func(*cluster) {
		return func(c *cluster) {
			c.running(oldest, newest)
			c.lead("t", 2, 1, "1,2,3")
			c.put("/brokers/topics/u", `{"version":3,"topic_id":"`+model.Uuid{1, 2}.String()+`","partitions":{"0":[2,3,1]},"adding_replicas":{"0":[1]}}`)
			c.lead("u", 2, 1, "2,3")
		}
	}
	old := moving(model.IBP_2_8_IV0, model.IBP_3_3_IV0)
	checkSpoken(t, []spokenCase{
		{name: "old", change: old, why: "leadership", says: []string{"is suspended while u-0 is being reassigned", "elects 0 of 1"}, never: []string{"every 300 s"}},
		{name: "a partition", change: old, why: "partition t-0", says: []string{"while u-0 is being reassigned"}, never: []string{"wait for automatic balancing"}},
		{name: "new", change: moving(model.IBP_3_4_IV0, model.LatestIBP), why: "leadership", says: []string{"every 300 s", "elects 1 of 1"}, never: []string{"u-0"}},
		{name: "not known", change: moving(model.IBP_2_8_IV0, model.LatestIBP), why: "leadership", says: []string{"u-0 is being reassigned", "from 2.8 to 3.9"}},
		{name: "off", why: "leadership", says: []string{"is off"}, never: []string{"u-0", "every 300 s", "whether automatic"}, change: func(c *cluster) {
			old(c)
			c.Config.Settings = config.OfFile("a file", map[string]string{"broker.id": "1", "auto.leader.rebalance.enable": "false"})
		}},
	})
}

func TestAMoveBefore24CannotBeCancelled(t *testing.T) {
	movingTo := func(replicas string) func(*cluster) {
		return func(c *cluster) {
			c.put("/brokers/topics/t", `{"version":1,"partitions":{"0":[`+replicas+`,2]}}`)
			c.put("/brokers/topics/u", `{"version":1,"partitions":{"0":[2,3,1]}}`)
			c.lead("t", 1, 1, "1,2")
			c.put("/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[`+replicas+`]}]}`)
		}
	}
	cancel := []string{"--cancel", "adding_replicas"}
	checkSpoken(t, []spokenCase{
		{name: "running", change: movingTo("1,3"), says: []string{"t-0 is being reassigned to brokers 1 and 3"}, never: []string{"warning", "not started"}},
		{name: "why", change: movingTo("1,3"), why: "partition t-0", says: []string{"cannot cancel a reassignment"}, never: cancel},
		{name: "stuck", change: movingTo("1,4"), says: []string{"cannot be reassigned to broker 4"}, never: cancel},
		{name: "why stuck", change: movingTo("1,4"), why: "partition t-0", says: []string{"cannot cancel a reassignment"}, never: cancel},
		{name: "of a deleted topic", why: "topic t", says: []string{"cannot cancel a reassignment"}, never: cancel, change: func(c *cluster) {
			movingTo("1,3")(c)
			c.put("/admin/delete_topics/t", "")
		}},
	})
}

func TestAnUncleanElectionFollowsTheRelease(t *testing.T) {
	offline := func(oldest, newest model.InterBrokerProtocol) func(*cluster) {
		return func(c *cluster) {
			c.running(oldest, newest)
			c.Znodes.Remove("/brokers/ids/3")
			c.lead("t", -1, 1, "3")
		}
	}
	const command, setting, doubt = "--strategy unclean", "set unclean.leader.election.enable=true for t", "before Kafka 2.4"
	old := offline(model.IBP_1_1_IV0, model.IBP_2_3_IV0)
	checkSpoken(t, []spokenCase{
		{name: "old", change: old, why: "partition t-0", says: []string{setting}, never: []string{command}},
		{name: "old, in an audit", change: old, never: []string{command}},
		{name: "perhaps old", change: offline(model.IBP_1_1_IV0, model.IBP_2_6_IV0), why: "partition t-0", says: []string{setting, "kafka-configs.sh --zookeeper", "move the controller"}, never: []string{command}},
		{name: "not known", change: offline(model.IBP_1_1_IV0, model.LatestIBP), why: "partition t-0", says: []string{command, doubt}},
		{name: "new", change: offline(model.IBP_2_4_IV0, model.LatestIBP), why: "partition t-0", says: []string{command}, never: []string{setting, doubt}},
	})
}

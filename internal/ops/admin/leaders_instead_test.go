package admin

import (
	"testing"

	"kstate/model"
)

func TestAnUncleanElectionNamesTheWayWithoutLoss(t *testing.T) {
	for want, isrs := range map[string][][]int32{
		"": nil,
		"To avoid data loss, start broker 2 instead, if it still has its data.":         {{2}, {3, 2}},
		"To avoid data loss, start brokers 2,3 instead, if they still have their data.": {{3}, {2}},
	} {
		c, plan := model.NewCluster(), &model.LeaderPlan{}
		c.AddTopic("orders")
		for n, isr := range isrs {
			tp := model.TP("orders", int32(n))
			c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1, 2, 3}})
			c.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: model.NoLeader, ISR: isr}})
			plan.Changes = append(plan.Changes, model.LeaderChange{TopicPartition: tp, Unclean: true})
		}
		if got := describeLosslessAlternative(c.Freeze(), plan); got != want {
			t.Errorf("with the ISRs %v: %q", isrs, got)
		}
	}
}

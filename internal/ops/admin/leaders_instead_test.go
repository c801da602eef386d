package admin

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// An unclean election is unnecessary if one in-sync replica of each offline partition comes back.
func TestUncleanElectionNamesBrokersToStartInstead(t *testing.T) {
	tests := []struct {
		name string
		isrs [][]int32 // of the offline partitions; all brokers are down
		want string
	}{
		{
			name: "no partitions",
			want: "",
		},
		{
			name: "one broker is in both ISRs",
			isrs: [][]int32{{2}, {3, 2}},
			want: "To avoid data loss, start broker 2 instead, if it still has its data.",
		},
		{
			name: "each partition needs its own broker",
			isrs: [][]int32{{3}, {2}},
			want: "To avoid data loss, start brokers 2 and 3 instead, if they still have their data.",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := model.NewCluster()
			cluster.AddTopic("orders")
			plan := &command.LeaderPlan{}
			for n, isr := range tt.isrs {
				tp := model.TP("orders", int32(n))
				offline := model.LeaderAndIsr{Leader: model.NoLeader, ISR: isr}
				cluster.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1, 2, 3}})
				cluster.PutLeadership(tp, &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: offline})
				plan.Changes = append(plan.Changes, command.LeaderChange{TopicPartition: tp, Unclean: true})
			}

			if got := describeLosslessAlternative(cluster.Freeze(), plan); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

package integration_test

import (
	"strings"
	"testing"

	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

func TestReassignmentPlanNamesTheLeader(t *testing.T) {
	cluster, administrator := startCluster(t)
	cluster.Do(command.CreateTopic{Topic: "moved", Assignment: [][]int32{{1, 2}}})
	cluster.AwaitSettled()

	tests := []struct {
		name       string
		target     []int32
		wantSuffix string
	}{
		{"leader is removed", []int32{2}, "The leader will change from broker 1 to broker 2."},
		{"follower is removed", []int32{1}, "Broker 1 will remain the leader."},
		{"reorder", []int32{2, 1}, "Broker 1 will remain the leader until a preferred election picks broker 2."},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			moves := []znode.PartitionReassignment{{TopicPartition: model.TP("moved", 0), Replicas: tt.target}}

			operation := mustPrepare(t, administrator, func(p *admin.Planner) (*admin.Plan, error) { return p.Reassign(moves) })

			if got := operation.Plan().Outcome; !strings.HasSuffix(got, tt.wantSuffix) {
				t.Errorf("got the outcome %q, want it to end with %q", got, tt.wantSuffix)
			}
		})
	}
}

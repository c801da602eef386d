package integration_test

import (
	"strings"
	"testing"

	"kstate/internal/ops/admin"
	"kstate/model"
)

func TestReassignmentPlanNamesTheLeader(t *testing.T) {
	d, a := twoBatches(t)
	d.Do(model.CreateTopic{Topic: "moved", Assignment: [][]int32{{1, 2}}})
	d.Settled()
	for want, replicas := range map[string][]int32{
		"The leader will change from broker 1 to broker 2.":                          {2},
		"Broker 1 will remain the leader.":                                           {1},
		"Broker 1 will remain the leader until a preferred election picks broker 2.": {2, 1},
	} {
		change, err := a.Prepare(func(p *admin.Planner) (*admin.Plan, error) {
			return p.Reassign([]model.PartitionReassignment{{TopicPartition: model.TP("moved", 0), Replicas: replicas}})
		})
		if err != nil {
			t.Fatal(err)
		}
		if got := change.Plan().Outcome; !strings.HasSuffix(got, want) {
			t.Errorf("to %v: %s", replicas, got)
		}
	}
}

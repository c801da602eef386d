package state

import (
	"fmt"
	"testing"

	"kstate/model"
)

func TestAMoveBeforeKafka24(t *testing.T) {
	znodes := []model.Znode{
		{Path: "/brokers/topics/mv", Data: []byte(`{"version":1,"partitions":{"0":[1,3,2],"1":[1,2]}}`)},
		{Path: "/brokers/topics/mv/partitions/0/state", Data: []byte(`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":1,"isr":[1,2]}`)},
		{Path: model.ReassignPartitionsPath, Data: []byte(`{"version":1,"partitions":[{"topic":"mv","partition":0,"replicas":[1,3]},{"topic":"mv","partition":1,"replicas":[1,4]}]}`)},
	}
	moves := func(s *Cluster) string {
		return fmt.Sprint(s.View().Assignment(model.TP("mv", 0)), s.View().Topic("mv").Reassigning)
	}
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		old, current := NewCluster(DefaultConfig()), NewCluster(Config{Inferred: Inferred{Release: model.Release{}.Since(model.IBP_2_4_IV0)}})
		for _, i := range order {
			old.Apply(znodes[i])
			current.Apply(znodes[i])
		}
		equal(t, "only mv-0 has begun", moves(old), "{[1 3 2] [3] [2]} 1")
		equal(t, "from 2.4 on, nothing has begun", moves(current), "{[1 3 2] [] []} 0")
		old.Apply(model.Znode{Path: model.ReassignPartitionsPath, Missing: true})
		equal(t, "without the request", moves(old), "{[1 3 2] [] []} 0")
	}
}

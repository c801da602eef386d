package probe

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestOnlyNewReplicasAreWaitedFor(t *testing.T) {
	tp := model.TP("t0", 0)
	r, snap := roundOf(&Prober{}, 1, 1)
	r.snap = snap
	led := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{LeaderEpoch: 1, ISR: []int32{0}}}
	r.cluster.Apply(model.Znode{Path: model.TopicPartitionStatePath(tp), Data: model.EncodePartitionState(led)})
	for name, c := range map[string]struct {
		reported state.ReportedPartition
		age      time.Duration
		waits    bool
	}{
		"a new topic":         {state.ReportedPartition{Missing: true}, time.Second, true},
		"an old topic":        {state.ReportedPartition{Missing: true}, time.Minute, false},
		"a new move":          {state.ReportedPartition{Replicas: []int32{1}}, time.Second, true},
		"the broker is ahead": {state.ReportedPartition{Replicas: []int32{1}, Epoch: 2}, time.Second, false},
		"a missed election":   {state.ReportedPartition{Replicas: []int32{0}}, time.Second, false},
	} {
		l := newObservation()
		l.mismatches[tp] = c.reported
		if topics := r.topicsBeingApplied(l, time.UnixMilli(0).Add(c.age)); (topics != nil) != c.waits {
			t.Errorf("%s: it waits for %v", name, topics)
		}
	}
}

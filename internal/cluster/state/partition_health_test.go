package state

import (
	"fmt"
	"testing"

	"kstate/model"
)

// partitionStateZnode returns the state znode of partition n of topic t. Its version is the leader epoch.
func partitionStateZnode(n, leaderEpoch, leader int32, isr ...int32) model.Znode {
	l := model.LeaderAndIsr{Leader: leader, LeaderEpoch: leaderEpoch, ISR: isr}
	return model.Znode{
		Path: model.TopicPartitionStatePath(model.TP("t", n)),
		Data: model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: l}),
		Stat: model.Stat{Version: leaderEpoch},
	}
}

// clusterWithThreePartitions returns a cluster whose topic t has three partitions on the live
// brokers 1 and 2. The partitions have no state znodes.
func clusterWithThreePartitions() *Cluster {
	const registration = `{"version":2,"host":"h","port":%d,"jmx_port":-1,"timestamp":"1","endpoints":["PLAINTEXT://h:%[1]d"]}`

	s := NewCluster(DefaultConfig())
	for _, id := range []int32{1, 2} {
		s.Apply(model.Znode{Path: model.BrokerIDPath(id), Data: fmt.Appendf(nil, registration, id)})
	}
	s.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"partitions":{"0":[1,2],"1":[1,2],"2":[1,2]}}`)})
	return s
}

func TestHealthSeparatesOfflineFromUnderMinISR(t *testing.T) {
	s := clusterWithThreePartitions()
	s.Apply(model.Znode{Path: model.TopicConfigPath("t"), Data: []byte(`{"version":1,"config":{"min.insync.replicas":"2"}}`)})
	s.Apply(partitionStateZnode(0, 0, model.NoLeader, 1))
	s.Apply(partitionStateZnode(1, 0, 1, 1))
	s.Apply(partitionStateZnode(2, 0, 2, 2))

	want := model.Health{Offline: 1, UnderReplicated: 2, UnderMinISR: 2, NotPreferred: 1}
	if got := s.Health(); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestLossesOmitsLossWhileViewingEarlierState(t *testing.T) {
	s := clusterWithThreePartitions()
	var tracker LossTracker
	before := partitionStateZnode(0, 0, 1, 1)
	afterUncleanElection := partitionStateZnode(0, 1, 2, 2)

	s.Apply(before)
	tracker.NoteZnode(s, &afterUncleanElection)

	s.Apply(before)
	if got := tracker.Losses(s, 1); len(got) != 0 {
		t.Errorf("before the election: got %+v, want no loss", got)
	}

	s.Apply(afterUncleanElection)
	if got := tracker.Losses(s, 1); len(got) != 1 {
		t.Errorf("after the election: got %+v, want one loss", got)
	}
}

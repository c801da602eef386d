package state

import (
	"fmt"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// newClusterWithThreePartitions returns a cluster whose topic t has three partitions on the live
// brokers 1 and 2. The partitions have no state znodes.
func newClusterWithThreePartitions() *Cluster {
	const registration = `{"version":2,"host":"h","port":%d,"jmx_port":-1,"timestamp":"1","endpoints":["PLAINTEXT://h:%[1]d"]}`

	s := NewCluster(DefaultConfig())
	for _, id := range []int32{1, 2} {
		s.Apply(model.Znode{Path: znode.BrokerIDPath(id), Data: fmt.Appendf(nil, registration, id)})
	}
	s.Apply(model.Znode{Path: znode.TopicPath("t"), Data: []byte(`{"partitions":{"0":[1,2],"1":[1,2],"2":[1,2]}}`)})
	return s
}

func TestHealthSeparatesOfflineFromUnderMinISR(t *testing.T) {
	s := newClusterWithThreePartitions()
	s.Apply(model.Znode{Path: znode.TopicConfigPath("t"), Data: []byte(`{"version":1,"config":{"min.insync.replicas":"2"}}`)})
	s.Apply(stateZnode{partition: 0, leader: model.NoLeader, isr: []int32{1}}.encode())
	s.Apply(stateZnode{partition: 1, leader: 1, isr: []int32{1}}.encode())
	s.Apply(stateZnode{partition: 2, leader: 2, isr: []int32{2}}.encode())

	want := model.Health{Offline: 1, UnderReplicated: 2, UnderMinISR: 2, NotPreferred: 1}
	if got := s.Health(); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

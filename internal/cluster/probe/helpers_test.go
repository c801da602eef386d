package probe

// A round is one call of Prober.Ask. It queries the brokers in a first pass and, if something looks
// wrong, rechecks them. Most tests here send no requests. They build a round, fill in each broker's
// observations of the two passes (broker.first and broker.current), and call one step of the round.

import (
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

type clusterSize struct{ brokers, topics int }

// newTestRound returns a round on a cluster of the given size.
//
// The brokers are numbered from 0 and have empty observations. Each has the listeners SECURE (SSL),
// INTERNAL and CLIENT (both PLAINTEXT), at host b and ports 100, 200 and 300 plus its ID.
//
// The topics were written in the order t0, t1 and so on. Each has 100 partitions, whose only replica
// is on broker 0. No partition has a state yet.
func newTestRound(p *Prober, size clusterSize) *round {
	r := &round{Prober: p, snap: state.NewSnapshot("")}
	for id := range int32(size.brokers) {
		registration := &model.Broker{Endpoints: []model.Endpoint{
			{Listener: "SECURE", Protocol: "SSL", Host: "b", Port: 100 + id},
			{Listener: "INTERNAL", Protocol: "PLAINTEXT", Host: "b", Port: 200 + id},
			{Listener: "CLIENT", Protocol: "PLAINTEXT", Host: "b", Port: 300 + id},
		}}
		r.snap.Apply(model.Znode{Path: znode.BrokerIDPath(id), Data: znode.EncodeBroker(registration, 5, -1, 0)})
		r.brokers = append(r.brokers, newTestBroker(id))
	}

	assignment := encodeAssignment(100, []int32{0})
	for i := range size.topics {
		path := znode.TopicPath(fmt.Sprint("t", i))
		r.snap.Apply(model.Znode{Path: path, Data: assignment, Stat: model.Stat{Mzxid: int64(i + 1)}})
	}

	r.cluster = state.ClusterOf(r.snap)
	r.view = r.cluster.View()
	return r
}

// setInitialState sets the leader and ISR that the round read for tp before it queried the brokers.
func (r *round) setInitialState(tp model.TopicPartition, leaderAndISR model.LeaderAndIsr) {
	r.cluster.Apply(stateZnode(tp, leaderAndISR))
	r.view = r.cluster.View()
}

// indexBrokers lets the round look up its brokers by ID.
func (r *round) indexBrokers() {
	r.byID = map[int32]*broker{}
	for _, b := range r.brokers {
		r.byID[b.id] = b
	}
}

func newTestBroker(id int32) *broker {
	return &broker{id: id, first: newObservation(), current: newObservation()}
}

// encodeAssignment returns the znode data of a topic whose partitions all have the same replicas.
func encodeAssignment(partitions int32, replicas []int32) []byte {
	topic := znode.TopicAssignment{Version: 3}
	for n := range partitions {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         n,
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	return znode.EncodeTopic(topic)
}

// stateZnode returns tp's state znode with the given content.
func stateZnode(tp model.TopicPartition, leaderAndISR model.LeaderAndIsr) model.Znode {
	data := znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: leaderAndISR})
	return model.Znode{Path: znode.TopicPartitionStatePath(tp), Data: data}
}

func checkEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

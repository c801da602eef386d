package placement

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// Broker 1 leads each partition of t, and broker 2 is to be replaced by broker 3 or 4. Every disk has 1,000 bytes.
func TestPlanAvoidsFullDisks(t *testing.T) {
	tests := []struct {
		name             string
		sizes            []int64 // of the partitions
		freeOn3, freeOn4 []int64 // by log directory
		want             map[int32]int
	}{
		{"both have room", []int64{10, 10}, []int64{500}, []int64{900}, map[int32]int{3: 1, 4: 1}},
		{"one is nearly full", []int64{1, 1}, []int64{10}, []int64{900}, map[int32]int{4: 2}},
		{"one has a nearly full directory", []int64{1, 1}, []int64{900, 10}, []int64{900}, map[int32]int{4: 2}},
		{"one is too small", []int64{300, 300}, []int64{200}, []int64{900}, map[int32]int{4: 2}},
		{"one has room for some", []int64{100, 100, 100, 100}, []int64{200}, []int64{900}, map[int32]int{3: 1, 4: 3}},
		{"only a nearly full one fits", []int64{20, 20}, []int64{10}, []int64{45}, map[int32]int{4: 2}},
		{"the space of one is unknown", []int64{10, 10}, nil, []int64{900}, map[int32]int{3: 1, 4: 1}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := clusterWithDisks(tt.sizes, map[int32][]int64{1: {500}, 3: tt.freeOn3, 4: tt.freeOn4})
			noneUnfit := func(int32) bool { return false }

			result := Plan(cluster, cluster.View(), Goal{Replace: []int32{2}}, noneUnfit)

			got := map[int32]int{}
			for _, move := range result.Moves {
				got[move.Replicas[1]]++
			}
			if !maps.Equal(got, tt.want) {
				t.Errorf("got the new replicas %v by broker, want %v", got, tt.want)
			}
		})
	}
}

func TestPlaceFromScratchAvoidsFullDisks(t *testing.T) {
	cluster := clusterWithDisks([]int64{1}, map[int32][]int64{1: {500}, 3: {10}, 4: {900}})
	tp := model.TP("t", 0)
	noneUnfit := func(int32) bool { return false }

	got := PlaceFromScratch(cluster, cluster.View(), []model.TopicPartition{tp}, noneUnfit)[tp]

	if len(got) != 2 || slices.Contains(got, 3) {
		t.Errorf("got the replicas %v, want brokers 1 and 4", got)
	}
}

// clusterWithDisks returns that cluster. The brokers in free are up, and have responded.
func clusterWithDisks(sizes []int64, free map[int32][]int64) *state.Cluster {
	const diskBytes, epoch = 1000, 1
	cluster := state.NewCluster(state.Config{})
	put := func(path string, data []byte) {
		cluster.Apply(model.Znode{Path: path, Data: data, Stat: model.Stat{Czxid: epoch, EphemeralOwner: 1}})
	}
	put(znode.ControllerEpochPath, fmt.Append(nil, epoch))

	answers := state.BrokerAnswers{ControllerEpoch: epoch, NewestTopic: epoch, Brokers: map[int32]*state.BrokerAnswer{}}
	endpoints := []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 1}}
	for id, dirs := range free {
		put(znode.BrokerIDPath(id), znode.EncodeBroker(&model.Broker{ID: id, Endpoints: endpoints}, 5, -1, 1))
		answer := &state.BrokerAnswer{Epoch: epoch, Contact: state.Answered, Logs: map[string][]state.Log{}}
		for _, bytes := range dirs {
			answer.Dirs = append(answer.Dirs, state.LogDir{Total: diskBytes, Usable: bytes})
		}
		answers.Brokers[id] = answer
	}

	topic := znode.TopicAssignment{Version: 2}
	leaderLogs := answers.Brokers[1].Logs
	for i, bytes := range sizes {
		n := int32(i)
		replicas := model.ReplicaAssignment{Replicas: []int32{1, 2}}
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: replicas})
		put(znode.TopicPartitionStatePath(model.TP("t", n)),
			[]byte(`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`))
		leaderLogs["t"] = append(leaderLogs["t"], state.Log{Partition: n, Bytes: bytes})
	}
	put(znode.TopicPath("t"), znode.EncodeTopic(topic))

	cluster.SetBrokerAnswers(answers)
	return cluster
}

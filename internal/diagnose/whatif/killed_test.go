package whatif

import (
	"encoding/json"
	"math/rand/v2"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file generates the clusters for deadend_test.go. That test imports package audit, so it has to be in
// an external test package, from which it can't step a Copy's controller.

var crashTopics = []string{"a", "b", "c"}

// ClusterAfterControllerCrash requests random reassignments and deletions in a healthy cluster, lets the
// controller make a random number of writes, and returns what is in ZooKeeper at that point.
func ClusterAfterControllerCrash(t *testing.T, r *rand.Rand) *state.Snapshot {
	t.Helper()
	snap := healthyCluster()
	c, err := Adopt(snap, state.ClusterOf(snap))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	// Unlike Change, applyStep doesn't run the controller.
	for _, request := range randomRequests(r) {
		if err := c.applyStep(&request, &After{}); err != nil {
			t.Fatal(err)
		}
	}

	// Only writes change what a crash leaves behind.
	for writesLeft := r.IntN(40); writesLeft > 0; {
		step, _ := c.world.TakeStep(c.engine)
		if call, ok := step.(*model.Call); ok && call.Writes() {
			writesLeft--
		}
		if step != nil {
			continue
		}
		// The controller is idle. Replicas that catch up may give it more work.
		hasWork := c.catchUp(map[model.Replica]bool{})
		if !hasWork {
			break
		}
	}
	return c.Snapshot()
}

// randomRequests returns a reassignment and a deletion for each topic, each with a chance of two in three.
func randomRequests(r *rand.Rand) (requests []finding.Change) {
	for _, topic := range crashTopics {
		if r.IntN(3) > 0 {
			first := r.IntN(4)
			targets, _ := json.Marshal(map[string][]int32{
				topic + "-0": {nthBroker(first), nthBroker(first + 1)},
				topic + "-1": {nthBroker(first + 2)},
			})
			requests = append(requests, finding.Change{Do: "reassign", Partitions: targets})
		}
		if r.IntN(3) > 0 {
			requests = append(requests, finding.Change{Do: "create", Path: znode.DeleteTopicPath(topic)})
		}
	}
	return requests
}

// nthBroker counts through brokers 1 to 4 in a circle, starting at n = 0.
func nthBroker(n int) int32 { return int32(1 + n%4) }

// healthyCluster returns four brokers with three topics. Each topic has two partitions with three replicas.
func healthyCluster() *state.Snapshot {
	file := &state.File{Config: state.DefaultConfig()}
	add := func(path string, data []byte) {
		file.Znodes = append(file.Znodes, state.Znode{Path: path, Data: data, Czxid: 1})
	}
	addEphemeral := func(path string, data []byte) {
		file.Znodes = append(file.Znodes, state.Znode{Path: path, Data: data, Czxid: 1, Ephemeral: true})
	}

	for _, path := range znode.PersistentPaths() {
		add(path, nil)
	}
	for id := int32(1); id <= 4; id++ {
		endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 9000 + id}
		broker := &model.Broker{ID: id, Endpoints: []model.Endpoint{endpoint}}
		addEphemeral(znode.BrokerIDPath(id), znode.EncodeBroker(broker, 5, -1, 1))
	}

	for i, name := range crashTopics {
		topic := znode.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i)}}
		for n := range 2 {
			tp := model.TP(name, int32(n))
			replicas := []int32{nthBroker(i + n), nthBroker(i + n + 1), nthBroker(i + n + 2)}
			topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
				Partition:         tp.Partition,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})
			add(znode.TopicPartitionStatePath(tp), znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
				LeaderAndIsr:    model.LeaderAndIsr{Leader: replicas[0], ISR: replicas},
				ControllerEpoch: 1,
			}))
		}
		add(znode.TopicPath(name), znode.EncodeTopic(topic))
		add(znode.TopicConfigPath(name), znode.EncodeConfig(nil))
	}

	addEphemeral(znode.ControllerPath, znode.EncodeController(2, 1, 1, -1))
	add(znode.ControllerEpochPath, znode.EncodeControllerEpoch(1))
	return file.Snapshot()
}

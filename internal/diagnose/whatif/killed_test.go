package whatif

import (
	"encoding/json"
	"math/rand/v2"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// healthyCluster has four brokers with three topics, of two partitions each.
func healthyCluster() *state.Snapshot {
	f := &state.File{Config: state.DefaultConfig()}
	add := func(path string, data []byte, ephemeral bool) {
		f.Znodes = append(f.Znodes, state.Znode{Path: path, Data: data, Ephemeral: ephemeral, Czxid: 1})
	}
	for _, path := range model.PersistentPaths() {
		add(path, nil, false)
	}
	for id := int32(1); id <= 4; id++ {
		add(model.BrokerIDPath(id), model.EncodeBroker(&model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 9000 + id}}}, 5, -1, 1), true)
	}
	for i, topic := range []string{"a", "b", "c"} {
		t := model.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i)}}
		for n := range int32(2) {
			replicas := []int32{1 + (int32(i)+n)%4, 1 + (int32(i)+n+1)%4, 1 + (int32(i)+n+2)%4}
			t.Partitions = append(t.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
			add(model.TopicPartitionStatePath(model.TP(topic, n)), model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
				LeaderAndIsr: model.LeaderAndIsr{Leader: replicas[0], ISR: replicas}, ControllerEpoch: 1}), false)
		}
		add(model.TopicPath(topic), model.EncodeTopic(t), false)
		add(model.TopicConfigPath(topic), model.EncodeConfig(nil), false)
	}
	add(model.ControllerPath, model.EncodeController(2, 1, 1, -1), true)
	add(model.ControllerEpochPath, model.EncodeControllerEpoch(1), false)
	return f.Snapshot()
}

// Killed is what a controller leaves behind that dies amid deletions and moves.
func Killed(t *testing.T, r *rand.Rand) *state.Snapshot {
	t.Helper()
	snap := healthyCluster()
	c, err := Adopt(snap, state.ClusterOf(snap))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, topic := range []string{"a", "b", "c"} {
		if r.IntN(3) > 0 {
			from := int32(r.IntN(4))
			target, _ := json.Marshal(map[string][]int32{topic + "-0": {1 + from, 1 + (from+1)%4}, topic + "-1": {1 + (from+2)%4}})
			if err := c.applyStep(&model.Change{Do: "reassign", Partitions: target}, &After{}); err != nil {
				t.Fatal(err)
			}
		}
		if r.IntN(3) > 0 {
			if err := c.applyStep(&model.Change{Do: "create", Path: model.DeleteTopicPath(topic)}, &After{}); err != nil {
				t.Fatal(err)
			}
		}
	}
	for range r.IntN(400) {
		if s, _ := c.world.TakeStep(c.engine); s == nil && !c.catchUp(map[model.Replica]bool{}) {
			break
		}
	}
	return c.Snapshot()
}

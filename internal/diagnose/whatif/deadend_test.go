package whatif

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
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

// killed is what a controller leaves behind that dies amid deletions and moves.
func killed(t *testing.T, r *rand.Rand) *state.Snapshot {
	t.Helper()
	c, err := Adopt(healthyCluster())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, topic := range []string{"a", "b", "c"} {
		if r.IntN(3) > 0 {
			from := int32(r.IntN(4))
			target, _ := json.Marshal(map[string][]int32{topic + "-0": {1 + from, 1 + (from+1)%4}, topic + "-1": {1 + (from+2)%4}})
			if err := c.do(&model.Change{Do: "reassign", Partitions: target}, &After{}); err != nil {
				t.Fatal(err)
			}
		}
		if r.IntN(3) > 0 {
			if err := c.do(&model.Change{Do: "create", Path: model.DeleteTopicPath(topic)}, &After{}); err != nil {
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

// wayOut follows the first advice that kstate gives for a subject, and returns what is left.
func wayOut(t *testing.T, f *state.Snapshot, kind model.SubjectKind, name string) *state.Snapshot {
	t.Helper()
	subject, _ := model.ParseSubject(kind, name)
	e, err := Explain(f, state.ClusterOf(f), subject)
	if err != nil {
		t.Fatal(err)
	}
	for i := range e.Causes {
		for _, a := range e.Causes[i].Resumes {
			if !a.Tried {
				continue
			}
			c, err := successor(f, a.Steps)
			if err != nil {
				t.Fatalf("%s: %v", a.Do, err)
			}
			defer c.Close()
			return c.Snapshot()
		}
	}
	t.Fatalf("no way out for %s %s: %+v", kind, name, e)
	return nil
}

// A controller that dies amid deletions and moves can leave a cluster behind that no controller can
// take over, or a topic whose deletion never ends. These are Kafka's own dead ends. kstate must know
// the way out of each.
func TestThereIsAWayOutOfEveryDeadEnd(t *testing.T) {
	ends := map[string]int{}
	for seed := range uint64(rounds.Of(100, 3000)) {
		f := killed(t, rand.New(rand.NewPCG(seed, 1)))
		for range 10 {
			c, err := successor(f, nil)
			if err != nil { // no controller starts
				ends["no controller"]++
				f = wayOut(t, f, model.ControllerSubject, "")
				continue
			}
			f = c.Snapshot()
			c.Close()
			stuck := ""
			for topic := range state.ClusterOf(f).View().Topics() {
				if topic.Reassigning > 0 || state.ClusterOf(f).View().IsQueued(topic.Name) {
					stuck = topic.Name
				}
			}
			if stuck == "" {
				break
			}
			ends["stuck"]++
			f = wayOut(t, f, model.TopicSubject, stuck)
		}
		s := state.ClusterOf(f)
		for topic := range s.View().Topics() {
			if topic.PartitionCounts[model.OnlinePartition] != 2 || s.View().IsQueued(topic.Name) {
				t.Errorf("seed %d: %s is not well: %s", seed, topic.Name, fmt.Sprint(topic.PartitionCounts))
			}
		}
	}
	t.Logf("dead ends: %v", ends)
	if ends["no controller"] == 0 || ends["stuck"] == 0 {
		t.Errorf("the test has found no dead end of each kind: %v", ends)
	}
}

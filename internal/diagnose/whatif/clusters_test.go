package whatif

import (
	"fmt"
	"os"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// Most of the package's tests start from the small cluster that this file builds. Its only partition, t-0, has
// replicas on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller. For example:
//
//	snap := withSetting(smallCluster(ledBy(1), withISR(1, 2)), "min.insync.replicas", "2")
//	diff := simulate(t, snap, brokerDown(2))
//	// diff.Refusing lists t-0, which now rejects acks=all writes.

// t0 is the partition t-0.
var t0 = model.TP("t", 0)

// newCluster returns a cluster without topics, in which the given brokers are up and broker 1 is the controller.
func newCluster(brokers ...int32) *state.Snapshot {
	snap := state.NewSnapshot("")
	for _, path := range znode.PersistentPaths() {
		withZnode(snap, path, "")
	}
	putEphemeral := func(path string, data []byte, ownerBroker int32) {
		session := int64(ownerBroker)
		snap.Apply(model.Znode{Path: path, Data: data, Stat: model.Stat{Czxid: 1, EphemeralOwner: session}})
	}

	for _, id := range brokers {
		const version, noJMXPort, timestamp = 5, -1, 0
		endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id}
		registration := znode.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}}, version, noJMXPort, timestamp)
		putEphemeral(znode.BrokerIDPath(id), registration, id)
	}

	const version, controllerID, timestamp, noKRaftEpoch = 2, 1, 1, -1
	putEphemeral(znode.ControllerPath, znode.EncodeController(version, controllerID, timestamp, noKRaftEpoch), controllerID)
	return withZnode(snap, znode.ControllerEpochPath, "1")
}

// clusterWithoutState returns the small cluster with no znodes below that of topic t.
func clusterWithoutState() *state.Snapshot {
	anyTopicID := model.Uuid{1, 1}
	assignment := fmt.Sprintf(`{"version":3,"topic_id":"%s","partitions":{"0":[3,1,2]}}`, anyTopicID)
	return withZnode(newCluster(1, 2), znode.TopicPath("t"), assignment)
}

// clusterWithLostState returns the small cluster after the state znode of t-0 has been deleted.
// Only its empty parent, /brokers/topics/t/partitions/0, shows that it once existed.
func clusterWithLostState() *state.Snapshot {
	return withZnode(clusterWithoutState(), znode.TopicPartitionPath(t0), "")
}

// smallCluster returns the small cluster with the given leader and ISR for t-0, in leader epoch 3.
func smallCluster(leader leaderID, isr []int32) *state.Snapshot {
	data := znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: int32(leader), LeaderEpoch: 3, ISR: isr},
		ControllerEpoch: 1,
	})
	return withZnode(clusterWithoutState(), znode.TopicPartitionStatePath(t0), string(data))
}

// These label the arguments of smallCluster.

type leaderID int32

const leaderless = leaderID(model.NoLeader)

func ledBy(broker int32) leaderID      { return leaderID(broker) }
func withISR(brokers ...int32) []int32 { return brokers }

// withZnode creates or replaces a znode in snap, and returns snap.
func withZnode(snap *state.Snapshot, path, data string) *state.Snapshot {
	snap.Apply(model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: 1}})
	return snap
}

// withSetting replaces the config of topic t with one setting.
func withSetting(snap *state.Snapshot, name, value string) *state.Snapshot {
	return withZnode(snap, znode.TopicConfigPath("t"), string(znode.EncodeConfig(map[string]string{name: value})))
}

// withUnreadable denies kstate access to the znode at path.
func withUnreadable(snap *state.Snapshot, path string) *state.Snapshot {
	snap.Znodes.Remove(path)
	snap.Apply(model.Znode{Path: path, Err: model.CodeNoAuth.String(), Code: model.CodeNoAuth})
	return snap
}

// withResponses adds what brokers 1 and 2 respond when kstate queries them: their logs of t-0 end at
// offsets 10 and 20. Any edits are applied to the response of broker 2.
func withResponses(snap *state.Snapshot, edits ...func(*state.BrokerAnswer)) *state.Snapshot {
	responses := map[int32]*state.BrokerAnswer{}
	for id, logEnd := range map[int32]int64{1: 10, 2: 20} {
		responses[id] = &state.BrokerAnswer{
			Epoch:   1,
			Contact: state.Answered,
			Dirs:    []state.LogDir{{Path: "/data"}},
			Logs:    map[string][]state.Log{"t": {{End: logEnd}}},
		}
	}
	for _, edit := range edits {
		edit(responses[2])
	}
	return snap.WithAnswers(state.BrokerAnswers{ControllerEpoch: 1, Brokers: responses})
}

// These functions are edits for withResponses.

func broker2IsSilent(b *state.BrokerAnswer) { b.Contact = state.Silent }

func broker2HasFailedDir(b *state.BrokerAnswer) {
	b.Dirs[0].Failed = true
	b.Offline = map[string][]int32{"t": {0}}
}

// These are steps of a simulation.

func brokerDown(id int32) finding.Change { return finding.Change{Do: "broker_down", Broker: id} }
func brokerUp(id int32) finding.Change   { return finding.Change{Do: "broker_up", Broker: id} }
func loseDisk(id int32) finding.Change   { return finding.Change{Do: "lose_disk", Broker: id} }

var controllerFailover = finding.Change{Do: "delete", Path: znode.ControllerPath}

// mustAdopt returns a simulated Copy of snap that keeps its current controller. It is closed when the test ends.
func mustAdopt(t *testing.T, snap *state.Snapshot) *Copy {
	t.Helper()
	c, err := Adopt(snap, state.ClusterOf(snap))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// mustAdoptWithoutTopics is like mustAdopt, but leaves all topics out of the Copy, as for a large cluster.
// The Copy must still keep track of the records that they may lose.
func mustAdoptWithoutTopics(t *testing.T, snap *state.Snapshot) *Copy {
	t.Helper()
	withoutTopics := snap.OnlyTopics(func(string) bool { return false })
	c, err := Adopt(withoutTopics, state.ClusterOf(snap))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func mustChange(t *testing.T, c *Copy, steps ...finding.Change) {
	t.Helper()
	if err := c.Change(steps...); err != nil {
		t.Fatalf("Change(%+v): %v", steps, err)
	}
}

// simulate applies the steps to a Copy of snap and returns what they change.
func simulate(t *testing.T, snap *state.Snapshot, steps ...finding.Change) *Difference {
	t.Helper()
	before := mustAdopt(t, snap)
	after := before.Fork()
	defer after.Close()

	mustChange(t, after, steps...)
	return Compare(before, after)
}

// reportsDir holds tree files (saved clusters) that reproduce known problems.
const reportsDir = "../../cluster/state/testdata/reports/"

func loadTreeFile(t testing.TB, path string) *state.Snapshot {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	snap, err := state.ReadSnapshot(f)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

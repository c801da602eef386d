package whatif

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// oneTopic has the live brokers 1 and 2, and the topic t on the brokers 3, 1 and 2. partitionState may be empty.
func oneTopic(partitionState string) *state.Snapshot {
	snap := state.NewSnapshot("")
	put := func(path, data string, owner int64) {
		snap.Apply(model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: 1, EphemeralOwner: owner}})
	}
	for _, path := range model.PersistentPaths() {
		put(path, "", 0)
	}
	for _, id := range []int32{1, 2} {
		b := &model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id}}}
		put(model.BrokerIDPath(id), string(model.EncodeBroker(b, 5, -1, 0)), 1)
	}
	put(model.ControllerPath, string(model.EncodeController(2, 1, 1, -1)), 1)
	put(model.ControllerEpochPath, "1", 0)
	put(model.TopicPath("t"), `{"version":3,"topic_id":"`+model.Uuid{1, 1}.String()+`","partitions":{"0":[3,1,2]}}`, 0)
	if partitionState != "" {
		put(model.TopicPartitionStatePath(model.TP("t", 0)), partitionState, 0)
	}
	return snap
}

func afterSteps(t *testing.T, snap *state.Snapshot, steps ...model.Change) *Difference {
	t.Helper()
	before, err := Adopt(snap, state.ClusterOf(snap))
	if err != nil {
		t.Fatal(err)
	}
	defer before.Close()
	after := before.Fork()
	defer after.Close()
	if err := after.Change(steps...); err != nil {
		t.Fatal(err)
	}
	return Compare(before, after)
}

func TestTheOrderDecidesWhichRecordsAreLost(t *testing.T) {
	snap := oneTopic(`{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":3,"isr":[3]}`)
	lose, start := model.Change{Do: "lose_disk", Broker: 3}, model.Change{Do: "broker_up", Broker: 3}
	elect := model.Change{Do: "elect", Strategy: model.OfflineUncleanStrategy.String(), Partition: "t-0"}
	if d := afterSteps(t, snap, start); len(d.Losses) != 0 || len(d.Online) != 1 {
		t.Errorf("with its disk: %+v", d)
	}
	if l := afterSteps(t, snap, lose, start).Losses; len(l) != 1 || !l[0].All || !slices.Equal(l[0].On, []int32{1, 2, 3}) {
		t.Errorf("empty, and first: %+v", l)
	}
	if l := afterSteps(t, snap, lose, elect, start).Losses; len(l) != 1 || l[0].All || !slices.Equal(l[0].On, []int32{3}) {
		t.Errorf("empty, after an election: %+v", l)
	}
}

func TestBrokersRefuseAnotherTopicID(t *testing.T) {
	d := afterSteps(t, oneTopic(""), model.Change{Do: "delete", Path: model.ControllerPath})
	if len(d.Online) != 0 || len(d.Rejecting) != 2 || d.Rejecting[0].Answer != model.ErrInconsistentTopicID {
		t.Errorf("%+v", d)
	}
}

package state

import (
	"fmt"
	"testing"

	"kstate/internal/testkit/cost"
	"kstate/model"
)

func TestDecodingIsApplyingEachZnode(t *testing.T) {
	const valid = `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`
	odd := NewSnapshot("")
	odd.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"version":1,"partitions":{"0":[1],"1":[1],"2":[1],"3":[1],"4":[1]}}`)})
	for path, data := range map[string]string{"0/state": valid, "0/other": "", "1/state": valid, "1/state/below": "", "2/state": "{}", "3": "", "04/state": valid, "9/state": valid} {
		odd.Apply(model.Znode{Path: model.TopicPartitionsPath("t") + "/" + path, Data: []byte(data)})
	}
	odd.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 4)), Err: "NoAuth"})
	for topic, data := range map[string]string{
		"a": `{"version":1,"config":{"a":"1"}}`, "b": `{"version":1,"config":{"a":"1"}}`, "c": `{"config":{"a":1}}`, "d": `{"config":{"a":1}}`, "e": "", "f": "no JSON",
		"t": `{"version":1,"config":{"` + PlacementSetting + `":"{\"observers\":[{\"count\":1}]}"}}`, "u/below": "",
	} {
		odd.Apply(model.Znode{Path: model.TopicConfigPath(topic), Data: []byte(data)})
	}
	odd.Apply(model.Znode{Path: model.TopicConfigPath("v"), Err: "NoAuth"})
	odd.Apply(model.Znode{Path: model.TopicPartitionsPath("w"), Err: "NoAuth"})
	snaps := map[string]*Snapshot{"odd": odd}
	for _, name := range reportFiles(t) {
		snaps[name] = loadFile(t, name).Snapshot()
	}
	for name, snap := range snaps {
		slow := NewCluster(snap.Config)
		for z := range snap.All {
			slow.Apply(z)
		}
		if got, want := picture(ClusterOf(snap)), picture(slow); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestWhatASmallTopicAllocates(t *testing.T) {
	const topics = 1000
	snap, replicas := NewSnapshot(""), model.ReplicaAssignment{Replicas: []int32{1, 2, 3}}
	for i := range topics {
		name := fmt.Sprintf("orders-%04d", i)
		snap.Apply(model.Znode{Path: model.TopicPath(name), Data: model.EncodeTopic(model.TopicAssignment{ID: model.Uuid{1, byte(i >> 8), byte(i)},
			Partitions: []model.PartitionAssignment{{Partition: 0, ReplicaAssignment: replicas}, {Partition: 1, ReplicaAssignment: replicas}}})})
		snap.Apply(model.Znode{Path: model.TopicConfigPath(name), Data: model.EncodeConfig(nil)})
		for n := range int32(2) {
			snap.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP(name, n)),
				Data: model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: replicas.Replicas}})})
		}
	}
	var s *Cluster
	decoding, _ := cost.Allocations(func() { s = ClusterOf(snap) })
	looking, _ := cost.Allocations(func() { s.Fork(); s.Health(); s.SharedIDs() })
	if decoding > 22*topics || looking > 50 {
		t.Errorf("%d objects to decode %d topics, %d to fork them and look at them", decoding, topics, looking)
	}
}

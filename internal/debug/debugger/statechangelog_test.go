package debugger

import (
	"strings"
	"testing"

	"kstate/model"
)

// The lines have the fields of Kafka's own log in the same places.
func TestTheStateChangeLogHasWhatPeopleSearchFor(t *testing.T) {
	tp := model.TP("orders", 0)
	led := func(leader, epoch int32, isr ...int32) *model.LeaderIsrAndControllerEpoch {
		return &model.LeaderIsrAndControllerEpoch{ControllerEpoch: 7, LeaderAndIsr: model.LeaderAndIsr{Leader: leader, LeaderEpoch: epoch, ISR: isr, PartitionEpoch: epoch + 1}}
	}
	var out strings.Builder
	log := StateChangeLog{W: &out}
	for _, r := range []model.Record{
		{Step: &model.MovePartition{TopicPartition: tp, From: model.NonExistentPartition, To: model.NewPartition, Assignment: &model.ReplicaAssignment{Replicas: []int32{1, 2}}}},
		{Step: &model.MovePartition{TopicPartition: tp, From: model.NewPartition, To: model.OnlinePartition, Leadership: led(1, 0, 1, 2)}},
		{Step: &model.MoveReplica{Replica: model.Replica{TopicPartition: tp, Broker: 2}, From: model.OnlineReplica, To: model.OfflineReplica, Leadership: led(1, 1, 1)}},
		{Step: &model.MovePartition{TopicPartition: tp, From: model.OnlinePartition, To: model.OfflinePartition}, Inferred: true},
		{Step: &model.Log{Text: "no transition"}},
	} {
		log.Record(3, 7, r)
	}
	want := []string{
		"INFO [Controller id=3 epoch=7] Changed partition orders-0 state from NonExistentPartition to NewPartition with assigned replicas 1,2 (state.change.logger)",
		"INFO [Controller id=3 epoch=7] Changed partition orders-0 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=1, leaderEpoch=0, isr=List(1, 2), leaderRecoveryState=RECOVERED, partitionEpoch=1) (state.change.logger)",
		"INFO [Controller id=3 epoch=7] Partition orders-0 state changed to (Leader:1,ISR:1,LeaderRecoveryState:RECOVERED,LeaderEpoch:1,ZkVersion:2,ControllerEpoch:7) after removing replica 2 from the ISR (state.change.logger)",
		"TRACE [Controller id=3 epoch=7] Changed state of replica 2 for partition orders-0 from OnlineReplica to OfflineReplica (state.change.logger)",
		"TRACE [Controller id=3 epoch=7] Changed partition orders-0 state from OnlinePartition to OfflinePartition (inferred) (state.change.logger)",
	}
	got := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
	if len(got) != len(want) {
		t.Fatalf("%d lines, want %d:\n%s", len(got), len(want), out.String())
	}
	for i := range want {
		if _, line, _ := strings.Cut(got[i], "] "); line != want[i] {
			t.Errorf("line %d:\n%s\nwant:\n%s", i+1, line, want[i])
		}
	}
}

package debugger

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/history"
)

// People search state-change.log for Kafka's wording, so each field must be where Kafka puts it.
func TestStateChangeLogUsesKafkaFormat(t *testing.T) {
	const controllerID, controllerEpoch = 3, 7
	tp := model.TP("orders", 0)
	leadership := func(state model.LeaderAndIsr) *model.LeaderIsrAndControllerEpoch {
		return &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: state, ControllerEpoch: controllerEpoch}
	}

	tests := []struct {
		name      string
		step      model.Step
		inferred  bool
		wantLines []string // without their timestamps
	}{
		{
			name: "new partition",
			step: &model.MovePartition{
				TopicPartition: tp,
				From:           model.NonExistentPartition,
				To:             model.NewPartition,
				Assignment:     &model.ReplicaAssignment{Replicas: []int32{1, 2}},
			},
			wantLines: []string{
				"INFO [Controller id=3 epoch=7] Changed partition orders-0 state from NonExistentPartition to NewPartition with assigned replicas 1,2 (state.change.logger)",
			},
		},
		{
			name: "first leader",
			step: &model.MovePartition{
				TopicPartition: tp,
				From:           model.NewPartition,
				To:             model.OnlinePartition,
				Leadership:     leadership(model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 2}, PartitionEpoch: 1}),
			},
			wantLines: []string{
				"INFO [Controller id=3 epoch=7] Changed partition orders-0 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=1, leaderEpoch=0, isr=List(1, 2), leaderRecoveryState=RECOVERED, partitionEpoch=1) (state.change.logger)",
			},
		},
		{
			name: "replica goes offline and leaves the ISR",
			step: &model.MoveReplica{
				Replica:    model.Replica{TopicPartition: tp, Broker: 2},
				From:       model.OnlineReplica,
				To:         model.OfflineReplica,
				Leadership: leadership(model.LeaderAndIsr{Leader: 1, LeaderEpoch: 1, ISR: []int32{1}, PartitionEpoch: 2}),
			},
			wantLines: []string{
				"INFO [Controller id=3 epoch=7] Partition orders-0 state changed to (Leader:1,ISR:1,LeaderRecoveryState:RECOVERED,LeaderEpoch:1,ZkVersion:2,ControllerEpoch:7) after removing replica 2 from the ISR (state.change.logger)",
				"TRACE [Controller id=3 epoch=7] Changed state of replica 2 for partition orders-0 from OnlineReplica to OfflineReplica (state.change.logger)",
			},
		},
		{
			name:     "inferred transition",
			step:     &model.MovePartition{TopicPartition: tp, From: model.OnlinePartition, To: model.OfflinePartition},
			inferred: true,
			wantLines: []string{
				"TRACE [Controller id=3 epoch=7] Changed partition orders-0 state from OnlinePartition to OfflinePartition (inferred) (state.change.logger)",
			},
		},
		{
			name: "other steps are not logged",
			step: &model.Log{Text: "no transition"},
		},
	}

	var out strings.Builder
	log := StateChangeLog{W: &out}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			out.Reset()
			log.Record(controllerID, controllerEpoch, history.Record{Step: tt.step, Inferred: tt.inferred})

			var got []string
			for line := range strings.Lines(out.String()) {
				_, afterTimestamp, _ := strings.Cut(line, "] ")
				got = append(got, strings.TrimSuffix(afterTimestamp, "\n"))
			}
			if !slices.Equal(got, tt.wantLines) {
				t.Errorf("\n got %q\nwant %q", got, tt.wantLines)
			}
		})
	}
}

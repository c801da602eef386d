package narration

import (
	"testing"

	"kstate/model"
	"kstate/model/frame"
)

// A topic's deletion erases data in two phases. First the brokers drop the topic from their
// metadata, which erases its committed offsets and endangers transactions. Later they delete its
// logs. On real brokers, Pause.Erases is set in both phases, and Pause.ErasesLogs in the second.
// These tests check that the warnings distinguish the two. The steps are defined in steps_test.go.

func TestLossOnRealBrokers(t *testing.T) {
	tests := []struct {
		name               string
		stepSize           model.Grain
		erases, erasesLogs bool
		outdated           *frame.Outdated

		wantWarning         string
		wantTransactionRisk bool
	}{
		{name: "nothing", stepSize: model.PhaseGrain},
		{name: "offsets", stepSize: model.PhaseGrain, erases: true, wantTransactionRisk: true},
		{name: "offsets, but the step is dropped", stepSize: model.PhaseGrain, erases: true, outdated: &frame.Outdated{}},
		{name: "logs", stepSize: model.PhaseGrain, erases: true, erasesLogs: true, wantWarning: deletionWarning},
		{
			name:     "logs, but the step is dropped",
			stepSize: model.PhaseGrain, erases: true, erasesLogs: true, outdated: &frame.Outdated{},
		},
		{name: "logs, but the step sends nothing", stepSize: model.IOGrain, erases: true, erasesLogs: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			narrator := newPausedNarrator(tt.stepSize, nil, steps{logLine})
			narrator.Frame.Mode = frame.ControlMode
			narrator.Frame.Pause.Erases = tt.erases
			narrator.Frame.Pause.ErasesLogs = tt.erasesLogs
			narrator.Frame.Pause.Outdated = tt.outdated

			if got := narrator.LossWarning(); got != tt.wantWarning {
				t.Errorf("LossWarning() = %q, want %q", got, tt.wantWarning)
			}
			if got := narrator.RisksTransactions(); got != tt.wantTransactionRisk {
				t.Errorf("RisksTransactions() = %t, want %t", got, tt.wantTransactionRisk)
			}
		})
	}
}

func TestErasesOffsets(t *testing.T) {
	// The controller has removed orders-0, whereas clicks-0 is only offline.
	states := map[model.TopicPartition]model.PartitionState{
		orders0: model.NonExistentPartition,
		clicks0: model.OfflinePartition,
	}
	cluster := model.NewCluster()
	for tp, state := range states {
		cluster.AddTopic(tp.Topic)
		cluster.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1}})
		cluster.PutPartitionState(tp, state)
	}

	deleting := func(topic, alreadyLost string) *frame.HeldRequest {
		return &frame.HeldRequest{Lost: alreadyLost, Withdrawal: model.Withdrawal{Deletions: []string{topic}}}
	}
	tests := []struct {
		name  string
		frame frame.Frame
		want  bool
	}{
		{"real brokers erase offsets", frame.Frame{Pause: frame.Pause{Erases: true}}, true},
		{"real brokers erase logs", frame.Frame{Pause: frame.Pause{Erases: true, ErasesLogs: true}}, false},
		{"partition is removed", frame.Frame{PendingStep: removePartition}, true},
		{"partition goes offline", frame.Frame{PendingStep: partitionOffline}, false},
		{
			"brokers have yet to be notified",
			frame.Frame{PendingStep: sendMetadata, Pause: frame.Pause{Request: deleting("orders", "")}},
			true,
		},
		{
			"brokers have been notified",
			frame.Frame{PendingStep: sendMetadata, Pause: frame.Pause{Request: deleting("orders", "the offsets")}},
			false,
		},
		{"no partition is removed yet",
			frame.Frame{PendingStep: sendMetadata, Pause: frame.Pause{Request: deleting("clicks", "")}}, false},
		{"topic is gone", frame.Frame{PendingStep: sendMetadata, Pause: frame.Pause{Request: deleting("gone", "")}},
			false},
		{"request is not a deletion",
			frame.Frame{PendingStep: sendMetadata, Pause: frame.Pause{Request: &frame.HeldRequest{}}}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.frame.View = cluster.Freeze()
			if got := erasesOffsets(&tt.frame); got != tt.want {
				t.Errorf("erasesOffsets() = %t, want %t", got, tt.want)
			}
		})
	}
}

package story

import (
	"slices"
	"testing"

	"kstate/model"
)

func TestAssignmentWriteIsReorderingStageOfLeaderMove(t *testing.T) {
	job := &Job{Kind: MovesLeaders}
	write := &model.Call{Intent: &model.Intent{Is: &model.ReplicaAssignment{Replicas: []int32{2, 1}}}}

	if got := job.stageOf(&Phase{Effect: write}); got != Reorders {
		t.Errorf("stageOf() = %d, want %d (Reorders)", got, Reorders)
	}
}

// If some brokers leave ISRs while another joins, the job names only those that go the same way.
func TestISRChangeNamesBrokersOfOneDirection(t *testing.T) {
	job := &Job{Kind: ChangesISRs}
	changes := []model.ISRChange{{Broker: 3, Left: true}, {Broker: 1}, {Broker: 2, Left: true}}

	job.readWrite(&model.Call{Intent: &model.Intent{ISRs: changes}}, 0)

	if !job.LeavesISRs {
		t.Error("LeavesISRs = false, want true")
	}
	if want := []int32{2, 3}; !slices.Equal(job.Brokers, want) {
		t.Errorf("Brokers = %v, want %v", job.Brokers, want)
	}
}

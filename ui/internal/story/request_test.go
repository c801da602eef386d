package story

import (
	"slices"
	"testing"

	"kstate/model"
)

func TestAssignmentWriteIsReorderingStageOfLeaderMove(t *testing.T) {
	request := &Request{Kind: MovesLeaders}
	write := &model.Call{Intent: &model.Intent{Is: &model.ReplicaAssignment{Replicas: []int32{2, 1}}}}

	if got := request.taskOf(&Phase{Effect: write}); got != Reorders {
		t.Errorf("taskOf() = %d, want %d (Reorders)", got, Reorders)
	}
}

// If some brokers leave ISRs while another joins, the request names only those that go the same way.
func TestISRChangeNamesBrokersOfOneDirection(t *testing.T) {
	request := &Request{Kind: ChangesISRs}
	changes := []model.ISRChange{{Broker: 3, Left: true}, {Broker: 1}, {Broker: 2, Left: true}}

	request.readWrite(&model.Call{Intent: &model.Intent{ISRs: changes}}, 0)

	if !request.LeavesISRs {
		t.Error("LeavesISRs = false, want true")
	}
	if want := []int32{2, 3}; !slices.Equal(request.Brokers, want) {
		t.Errorf("Brokers = %v, want %v", request.Brokers, want)
	}
}

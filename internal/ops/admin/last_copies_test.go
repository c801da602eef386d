package admin

import (
	"errors"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// afterRemovedRequest returns testCluster (see cluster_test.go) after this history: broker 1 went down, a deletion
// request was removed although no topic was deleted, broker 2 became the controller, and it wrote the states of t.
func afterRemovedRequest(t0State string) *state.Snapshot {
	const brokerLeft, requestRemoved, controllerElected, statesWritten = 15, 20, 30, 40

	tree := testCluster(brokerDown(1), znodes{znode.ControllerPath: controllerZnode(2), stateOfT0: t0State})
	for i := range tree.Znodes {
		switch z := &tree.Znodes[i]; z.Path {
		case znode.TopicsPath:
			z.Pzxid = testCzxid
		case znode.BrokerIDsPath:
			z.Pzxid = brokerLeft
		case znode.DeleteTopicsPath:
			z.Pzxid = requestRemoved
		case znode.ControllerPath:
			z.Czxid = controllerElected
		case stateOfT0, stateOfT1:
			z.Mzxid = statesWritten
		}
	}
	return withUncleanElection(tree.Snapshot(), "false")
}

// Once t is deleted, its last copy must not stop the deletion of the next topic.
func TestRoundThatShowsALastCopyIsNotShared(t *testing.T) {
	resultOf := func(snap *state.Snapshot) queryResult {
		return queryResult{queriedCluster: state.ClusterOf(snap), queriedSnapshot: snap}
	}
	round := &SharedQueryRound{MaxAge: time.Hour}

	round.saveIfShareable(resultOf(testCluster().Snapshot()))
	if !round.isUsable() {
		t.Error("the round of a healthy cluster is not shared")
	}

	round.saveIfShareable(resultOf(afterRemovedRequest(partitionState(2, "2"))))
	if round.isUsable() {
		t.Error("a round that shows a last copy is shared")
	}
}

func TestRiskToLastCopyIsAnUnnamedLoss(t *testing.T) {
	var (
		lastCopyOn1 = afterRemovedRequest(partitionState(2, "2"))
		lastCopyOn2 = afterRemovedRequest(partitionState(model.NoLeader, "1"))
		ordinary    = testCluster(brokerDown(1), znodes{stateOfT0: partitionState(2, "2")}).Snapshot()
	)
	tests := []struct {
		name        string
		cluster     *state.Snapshot
		change      PlanFunc
		wantWarning string // empty if the plan needs no --accept-data-loss
	}{
		{"another topic is deleted", lastCopyOn1, planDeletion("u"), "only broker 1 may still have the records of t-0"},
		{"the last copy is reassigned", lastCopyOn1, planReassignment(moveTo("t-0", 2, 3)), "will delete those logs"},
		{"the same by request", lastCopyOn1, planReassignmentRequest(moveTo("t-0", 2, 3)), "will delete those logs"},
		{"a deletion during a doubtful outage", lastCopyOn2, planDeletion("u"), "only broker 2 may"},
		{"a move during a doubtful outage", lastCopyOn2, planReassignment(moveTo("t-0", 3)), "only broker 2 may"},
		{"a new topic ends the warning", lastCopyOn1, planSmallTopic("new"), "erases the evidence"},
		{"a new topic during an ordinary outage", ordinary, planSmallTopic("new"), ""},
		{"the suspected topic is deleted", lastCopyOn1, planDeletion("t"), ""},
		{"another replica is reassigned", lastCopyOn1, planReassignment(moveTo("t-1", 2)), ""},
		{"a deletion during an ordinary outage", ordinary, planDeletion("u"), ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			operation, err := newOfflineAdmin(t, tt.cluster).Prepare(tt.change)
			if err != nil {
				t.Fatal(err)
			}
			plan := operation.plan
			checkRefused(t, plan.Refused(), false)

			needsFlag := errors.Is(plan.checkLossIsNamed(), ErrLossNotAccepted)
			if want := tt.wantWarning != ""; needsFlag != want {
				t.Fatalf("needs --accept-data-loss: %t, want %t; warnings: %v", needsFlag, want, plan.Warnings)
			}
			if needsFlag {
				checkContains(t, "the first warning", plan.Warnings[0].Text, tt.wantWarning)
			}
		})
	}
}

package admin

import (
	"errors"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// These tests run operations as a script does, without a prompt. They use testCluster (see
// cluster_test.go) on a ZooKeeper without a controller.

// t1NeedsUncleanElection takes t-1 offline. Its only live replica, on broker 3, is out of sync.
var t1NeedsUncleanElection = znodes{
	znode.BrokerIDPath(2): absent,
	stateOfT0:             partitionState(1, "1"),
	stateOfT1:             partitionState(model.NoLeader, "2"),
}

func TestUnnamedLossNeedsAcceptanceOrPrompt(t *testing.T) {
	tests := []struct {
		name     string
		cluster  znodes
		change   PlanFunc
		wantRisk command.Risk
	}{
		{
			name:     "a new controller resumes a deletion",
			cluster:  markedForDeletion("u"),
			change:   planControllerMove,
			wantRisk: command.MayLoseData,
		},
		{
			name:     "a new controller may elect uncleanly",
			cluster:  t1NeedsUncleanElection,
			change:   planControllerMove,
			wantRisk: command.NoDataLossAssumed,
		},
		{
			name:     "a deletion is cancelled",
			cluster:  markedForDeletion("u"),
			change:   func(p *Planner) (*Plan, error) { return p.CancelDeletion("u") },
			wantRisk: command.MayLoseData,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			scripted := prepareOperation(t, testCluster(tt.cluster), tt.change)
			scripted.options.Ask = nil
			checkRisk(t, scripted.operation.Plan().Risk, tt.wantRisk)

			if err := scripted.run(); !errors.Is(err, ErrLossNotAccepted) {
				t.Errorf("got the error %v, want ErrLossNotAccepted", err)
			}
			scripted.checkExists(znode.ControllerPath, true)

			scripted.options.AcceptDataLoss = true
			if err := scripted.run(); err != nil {
				t.Errorf("with AcceptDataLoss: %v", err)
			}
			scripted.checkExists(znode.ControllerPath, false)

			prompted := prepareOperation(t, testCluster(tt.cluster), tt.change)
			if err := prompted.run(); err != nil {
				t.Errorf("with a prompt: %v", err)
			}
			prompted.checkExists(znode.ControllerPath, false)
		})
	}
}

func TestRequestsThatNameTheirLoss(t *testing.T) {
	const viaBroker = "h:9091"
	electBroker3 := command.MoveLeaders{
		Goal:       command.NamedLeader,
		Scope:      model.Scope{Subject: model.Subject{Kind: model.TopicSubject, Topic: "t"}},
		Partitions: []int32{1},
		Leader:     3,
		Unclean:    true,
	}
	tests := []struct {
		name    string
		cluster znodes
		change  PlanFunc
	}{
		{"deletion", nil, func(p *Planner) (*Plan, error) { return p.DeleteTopic("u") }},
		{"rollback", kraftInCharge, planRollback(Migration{})},
		{"unclean election", t1NeedsUncleanElection, func(p *Planner) (*Plan, error) {
			return p.Elect(model.OfflineUncleanStrategy, "t", nil, viaBroker)
		}},
		{"unclean election of a named leader", t1NeedsUncleanElection, func(p *Planner) (*Plan, error) {
			return p.MoveLeaders(electBroker3, viaBroker, "")
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := prepareOperation(t, testCluster(tt.cluster), tt.change).operation.plan

			checkRisk(t, plan.Risk, command.MayLoseData)
			if err := plan.checkLossIsNamed(); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestUntestedPlanNeedsNoAcceptance(t *testing.T) {
	plan := &Plan{Plan: command.Plan{Risk: command.Untested}}

	if err := plan.checkLossIsNamed(); err != nil {
		t.Error(err)
	}
}

func TestRecheckStopsLossThatAppearsAfterPlanning(t *testing.T) {
	allOnline := znodes{
		znode.BrokerIDPath(2): absent,
		stateOfT0:             partitionState(1, "1"),
		stateOfT1:             partitionState(3, "3"),
	}
	rig := prepareOperation(t, testCluster(allOnline), planControllerMove)
	checkRisk(t, rig.operation.Plan().Risk, command.NoDataLoss)
	rig.options.Ask = nil
	rig.operation.plannedAt = time.Time{} // long ago

	rig.apply(setOp(stateOfT1, partitionState(model.NoLeader, "2")))
	err := rig.run()

	checkError(t, err, "t-1 could now lose records")
	rig.checkExists(znode.ControllerPath, true)
}

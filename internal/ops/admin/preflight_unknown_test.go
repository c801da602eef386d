package admin

import (
	"errors"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
)

// ZooKeeper doesn't show broker configs such as unclean.leader.election.enable. The preflight, which
// simulates a plan, assumes a value and then tries the other one too. These tests cover what a plan says
// if that makes a difference.
//
// In testCluster (see cluster_test.go), t-0 is on brokers 1,2 and t-1 on 2,3.
// partitionState(1, "1,2") is a state znode with leader 1 and the ISR 1,2.

func TestFailoverNamesAssumptionOnlyIfItMatters(t *testing.T) {
	// Broker 2 is down, and has left both ISRs. Brokers 1 and 3 lead alone.
	smallerISRs := znodes{stateOfT0: partitionState(1, "1"), stateOfT1: partitionState(3, "3")}
	online := testCluster(brokerDown(2), smallerISRs).Snapshot()

	// Broker 2 is the last member of the ISR of t-1, so an unclean election would pick broker 3.
	offline := online.Fork()
	offline.Apply(model.Znode{Path: stateOfT1, Data: []byte(partitionState(model.NoLeader, "2"))})

	tests := []struct {
		name           string
		snap           *state.Snapshot
		wantRisk       command.Risk
		wantAssumption bool
		wantYConfirms  bool // a plain "y" confirms the plan
	}{
		{
			name:          "all partitions are online",
			snap:          online,
			wantRisk:      command.NoDataLoss,
			wantYConfirms: true,
		},
		{
			name:           "t-1 is offline, and unclean elections may be enabled",
			snap:           offline,
			wantRisk:       command.NoDataLossAssumed,
			wantAssumption: true,
		},
		{
			name:          "t-1 is offline, and unclean elections are disabled",
			snap:          withUncleanElection(offline, "false"),
			wantRisk:      command.NoDataLoss,
			wantYConfirms: true,
		},
		{
			name:     "t-1 is offline, and unclean elections are enabled",
			snap:     withUncleanElection(offline, "true"),
			wantRisk: command.MayLoseData,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.snap, planControllerMove)

			checkRisk(t, plan.Risk, tt.wantRisk)
			if assumes := plan.Assumed != nil; assumes != tt.wantAssumption {
				t.Errorf("got the assumptions %q, want some: %t", plan.Assumed, tt.wantAssumption)
			}
			if got := plan.Accepts("y"); got != tt.wantYConfirms {
				t.Errorf(`Accepts("y") = %t, want %t`, got, tt.wantYConfirms)
			}
		})
	}
}

// If a plan would be refused with one value of an unknown config and accepted with the other, kstate can't
// test it. The preflight then fails with MissingFacts, which names the config.
func TestPlanIsUntestableIfUnknownConfigCouldRefuseIt(t *testing.T) {
	// This stands in for the simulation.
	refuseIfUnclean := func(plan *Plan, s decodedSnapshot) error {
		if s.snap.Config.UncleanElection() {
			plan.refuseAndClear(workingControllerCheck, "it depends on the setting")
		}
		return nil
	}
	ordinaryPlan := func() *Plan { return &Plan{} }
	electionPlan := func() *Plan { return &Plan{batches: &batches{}} } // elections run in batches

	underReplicated := testCluster(znodes{stateOfT0: partitionState(2, "2")}).Snapshot()
	offline := testCluster(brokerDown(2), znodes{stateOfT0: partitionState(model.NoLeader, "2")}).Snapshot()

	tests := []struct {
		name           string
		snap           *state.Snapshot
		plan           *Plan
		wantUntestable bool
	}{
		{name: "config is unknown", snap: underReplicated, plan: ordinaryPlan(), wantUntestable: true},
		{name: "config is known", snap: withUncleanElection(underReplicated, "false"), plan: ordinaryPlan()},

		// No config affects the election of an online partition, so the other value isn't even tried.
		{name: "elections of online partitions", snap: underReplicated, plan: electionPlan()},
		{name: "elections of offline partitions", snap: offline, plan: electionPlan(), wantUntestable: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			err := runAllTrials(tt.plan, decodeSnapshot(t.Context(), tt.snap), refuseIfUnclean)

			if _, untestable := errors.AsType[*state.MissingFacts](err); untestable != tt.wantUntestable {
				t.Errorf("got error %v, want MissingFacts: %t", err, tt.wantUntestable)
			}
		})
	}
}

// The same plan is simulated twice: with the assumed value of a config, and in case that is wrong.
// addAssumption compares the two. The plan must name the assumption if the second result has a higher risk,
// or loses further partitions. It lists such partitions as at risk, and warns of them.
func TestAssumptionIsAddedIfBeingWrongDoesMoreHarm(t *testing.T) {
	assumption := state.Assumption{Setting: model.UncleanSetting, Value: "false", Missing: &state.MissingFacts{}}
	tests := []struct {
		name           string
		riskIfRight    command.Risk // if the assumption is wrong, the risk is always MayLoseData
		lostIfWrong    []model.TopicPartition
		wantAssumption bool
		wantAtRisk     []model.TopicPartition
		wantWarnings   int
	}{
		{name: "no difference", riskIfRight: command.MayLoseData, wantAssumption: false},
		{name: "higher risk", riskIfRight: command.NoDataLoss, wantAssumption: true},
		{
			name:           "further losses",
			riskIfRight:    command.MayLoseData,
			lostIfWrong:    []model.TopicPartition{model.TP("t", 0)},
			wantAssumption: true,
			wantAtRisk:     []model.TopicPartition{model.TP("t", 0)},
			wantWarnings:   1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := &Plan{Plan: command.Plan{Risk: tt.riskIfRight}}
			ifWrong := &Plan{Plan: command.Plan{Risk: command.MayLoseData}, effects: effects{lostPartitions: tt.lostIfWrong}}

			plan.addAssumption(assumption, ifWrong)

			if assumes := plan.Assumed != nil; assumes != tt.wantAssumption {
				t.Errorf("got the assumptions %q, want some: %t", plan.Assumed, tt.wantAssumption)
			}
			if !slices.Equal(plan.effects.atRiskPartitions, tt.wantAtRisk) {
				t.Errorf("got %v at risk, want %v", plan.effects.atRiskPartitions, tt.wantAtRisk)
			}
			if len(plan.Warnings) != tt.wantWarnings {
				t.Errorf("got the warnings %q, want %d", plan.WarningTexts(), tt.wantWarnings)
			}
		})
	}
}

// The brokers may dispute a partition, which leaves a plan untested. That must not hide a loss.
func TestUntestedPlanMayLoseDataIfAssumptionIsWrong(t *testing.T) {
	assumption := state.Assumption{Setting: model.UncleanSetting, Value: "false", Missing: &state.MissingFacts{}}
	plan := &Plan{Plan: command.Plan{Risk: command.Untested}}

	plan.addAssumption(assumption, &Plan{Plan: command.Plan{Risk: command.MayLoseData}})

	checkRisk(t, plan.Risk, command.MayLoseData)
}

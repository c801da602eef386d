package narration

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// These tests check the warning before a step that loses records, by deleting a topic's logs or by
// electing an unclean leader. The steps are defined in steps_test.go. The topic orders is queued for
// deletion; clicks is not, so deleting one of its replicas is just the end of a reassignment.
//
// Here the narrator has a forecast of the actions that lie ahead. loss_no_forecast_test.go does without.

// The step size is how far one press of the step key takes the controller.
const (
	oneAction     = model.IOGrain
	oneTransition = model.TransitionGrain
	onePhase      = model.PhaseGrain // a group of transitions, with their writes and requests
	wholeEvent    = model.EventGrain
)

const (
	noWarning       = ""
	deletionWarning = "All records will be lost: brokers will delete the logs"
	uncleanWarning  = "Records missing from the new leaders will be lost"

	partlyUncleanWarning = "Records can be lost in 1 partition; notifies broker 1"
)

func beginOperatorElection(strategy model.Strategy) model.Step {
	return beginEvent(&model.OperatorElection{Strategy: strategy})
}

func TestLossWarningFromForecast(t *testing.T) {
	queueClicks := &model.Mark{Topic: "clicks", Set: model.ToBeDeleted, On: true}
	tests := []struct {
		name         string
		stepSize     model.Grain
		taken, ahead steps
		want         string
	}{
		{
			name:     "deletion resumes",
			stepSize: wholeEvent,
			ahead:    steps{beginBrokerChange, sendDelete("orders")},
			want:     deletionWarning,
		},
		{
			name:     "failover finds a deletion",
			stepSize: wholeEvent,
			ahead:    steps{beginEvent(&model.Startup{}), queueClicks, sendDelete("clicks")},
			want:     deletionWarning,
		},
		{
			name:     "reassignment deletes an old replica",
			stepSize: wholeEvent,
			ahead:    steps{beginBrokerChange, sendDelete("clicks")},
			want:     noWarning,
		},
		{
			name:     "replica is only stopped",
			stepSize: wholeEvent,
			ahead:    steps{beginBrokerChange, sendStop("orders")},
			want:     noWarning,
		},
		{
			name:     "unclean election within the event",
			stepSize: wholeEvent,
			ahead:    steps{beginBrokerChange, uncleanElection, writeState},
			want:     uncleanWarning,
		},
		{
			name:     "clean election",
			stepSize: wholeEvent,
			ahead:    steps{beginBrokerChange, cleanElection, writeState},
			want:     noWarning,
		},
		{
			name:     "unclean decision without its write",
			stepSize: onePhase,
			ahead:    steps{beginBrokerChange, uncleanElection},
			want:     noWarning,
		},
		{
			name:     "write of an earlier unclean decision",
			stepSize: oneTransition,
			taken:    steps{uncleanElection},
			ahead:    steps{cleanElection, writeState},
			want:     uncleanWarning,
		},
		{
			name:     "one of two decisions is unclean",
			stepSize: onePhase,
			taken:    steps{uncleanElection, elect(clicks1, 2)},
			ahead:    steps{writeState, sendMetadata},
			want:     partlyUncleanWarning,
		},
		{
			name:     "unclean leader is already written",
			stepSize: onePhase,
			taken:    steps{uncleanElection, writeState},
			ahead:    steps{partitionOnline, sendMetadata},
			want:     noWarning,
		},
		{
			name:     "clean forecast of a requested unclean election",
			stepSize: wholeEvent,
			ahead:    steps{beginOperatorElection(model.OfflineUncleanStrategy), cleanElection, writeState},
			want:     uncleanWarning,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			narrator := newPausedNarrator(tt.stepSize, tt.taken, tt.ahead)
			checkText(t, narrator.LossWarning(), tt.want)
		})
	}
}

// A narrow screen shows only a warning's first clause, so that clause has to fit. The test above pins the wording.
func TestLossWarningFitsNarrowScreen(t *testing.T) {
	for _, warning := range []string{deletionWarning, uncleanWarning, partlyUncleanWarning} {
		firstClause := warning
		if end := strings.IndexAny(warning, ":;"); end >= 0 {
			firstClause = warning[:end]
		}
		if row := " Effect  " + NoWayBackBadge + " " + firstClause + "."; len(row) > 80 {
			t.Errorf("row %q has %d columns, want at most 80", row, len(row))
		}
	}
}

// A running controller has no next step to describe, but a request that deletes logs still gets a warning.
func TestLossWarningWhileRunning(t *testing.T) {
	narrator := newPausedNarrator(oneAction, nil, steps{sendDelete("orders")})
	narrator.Pace.Update(&frame.Frame{Run: frame.Running}) // the operator no longer holds it paused

	checkText(t, narrator.LossWarning(), deletionWarning)
}

// A confirmed plan may estimate the loss, but the estimate holds only for the leader that it planned.
func TestLossEstimateAppliesOnlyToPlannedLeader(t *testing.T) {
	tests := []struct {
		name          string
		plannedLeader int32 // the election chooses broker 1
		want          string
	}{
		{"same leader", 1, "About 40 records are lost"},
		{"different leader", 2, "Records can be lost"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			narrator := newPausedNarrator(onePhase, steps{uncleanElection}, steps{writeState})
			change := command.LeaderChange{TopicPartition: clicks0, Leader: tt.plannedLeader, Loss: "about 40 records are lost"}
			narrator.Frame.Plan = &command.Plan{Leaders: &command.LeaderPlan{Changes: []command.LeaderChange{change}}}
			narrator.Frame.Outcome = &command.PlanProgress{} // a plan has progress once it is confirmed

			checkText(t, narrator.LossWarning(), tt.want)
		})
	}
}

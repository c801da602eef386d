package narration

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests check the warning before a step that loses records, by deleting a topic's logs or by
// electing an unclean leader. The steps are defined in steps_test.go. The topic orders is queued for
// deletion; clicks is not, so deleting one of its replicas is just the end of a reassignment.
//
// The step size is a single action (IOGrain), a transition, a phase (EffectGrain) or a whole event.

const (
	deletionWarning = "All records will be lost: brokers will delete the logs"
	uncleanWarning  = "Records missing from the new leaders will be lost"
)

func beginOperatorElection(strategy model.Strategy) model.Step {
	return beginEvent(&model.OperatorElection{Strategy: strategy})
}

func beginElectLeaders(kind model.ElectionType) model.Step {
	return beginEvent(&model.ReplicaLeaderElection{Request: &model.ElectLeaders{Type: kind}})
}

func TestLossWarningFromForecast(t *testing.T) {
	queueClicks := &model.Mark{Topic: "clicks", Set: model.ToBeDeleted, On: true}
	tests := []struct {
		name         string
		stepSize     model.Grain
		taken, ahead steps
		want         string // empty if there should be no warning
	}{
		{
			name:     "deletion resumes",
			stepSize: model.EventGrain,
			ahead:    steps{beginBrokerChange, sendDelete("orders")},
			want:     deletionWarning,
		},
		{
			name:     "failover finds a deletion",
			stepSize: model.EventGrain,
			ahead:    steps{beginEvent(&model.Startup{}), queueClicks, sendDelete("clicks")},
			want:     deletionWarning,
		},
		{
			name:     "reassignment deletes an old replica",
			stepSize: model.EventGrain,
			ahead:    steps{beginBrokerChange, sendDelete("clicks")},
		},
		{
			name:     "replica is only stopped",
			stepSize: model.EventGrain,
			ahead:    steps{beginBrokerChange, sendStop("orders")},
		},
		{
			name:     "unclean election within the event",
			stepSize: model.EventGrain,
			ahead:    steps{beginBrokerChange, uncleanElection, writeState},
			want:     uncleanWarning,
		},
		{
			name:     "clean election",
			stepSize: model.EventGrain,
			ahead:    steps{beginBrokerChange, cleanElection, writeState},
		},
		{
			name:     "unclean decision without its write",
			stepSize: model.EffectGrain,
			ahead:    steps{beginBrokerChange, uncleanElection},
		},
		{
			name:     "write of an earlier unclean decision",
			stepSize: model.TransitionGrain,
			taken:    steps{uncleanElection},
			ahead:    steps{cleanElection, writeState},
			want:     uncleanWarning,
		},
		{
			name:     "one of two decisions is unclean",
			stepSize: model.EffectGrain,
			taken:    steps{uncleanElection, elect(clicks1, 2)},
			ahead:    steps{writeState, sendMetadata},
			want:     "Records can be lost in 1 partition; notifies broker 1",
		},
		{
			name:     "unclean leader is already written",
			stepSize: model.EffectGrain,
			taken:    steps{uncleanElection, writeState},
			ahead:    steps{partitionOnline, sendMetadata},
		},
		{
			name:     "clean forecast of a requested unclean election",
			stepSize: model.EventGrain,
			ahead:    steps{beginOperatorElection(model.OfflineUncleanStrategy), cleanElection, writeState},
			want:     uncleanWarning,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			warning := newPausedNarrator(tt.stepSize, tt.taken, tt.ahead).LossWarning()
			checkText(t, warning, tt.want)

			// A narrow screen shows only the first clause, so that clause has to fit.
			firstClause := warning
			if end := strings.IndexAny(warning, ":;"); end >= 0 {
				firstClause = warning[:end]
			}
			if row := " Effect  " + NoWayBackBadge + " " + firstClause + "."; len(row) > 80 {
				t.Errorf("row %q has %d columns, want at most 80", row, len(row))
			}
		})
	}
}

// warningWithoutForecast returns the loss warning when only the pending step is known. The
// controller has an open batch of requests.
func warningWithoutForecast(stepSize model.Grain, taken steps, pending model.Step) string {
	narrator := newPausedNarrator(stepSize, taken, steps{pending})
	narrator.Frame.Open = &model.OpenRequests{}
	return narrator.LossWarning()
}

func TestDeletionWarningWithoutForecast(t *testing.T) {
	var (
		deleteOldReplica = moveReplica(clicks0, model.OfflineReplica, model.ReplicaDeletionStarted)
		ordersOffline    = moveReplica(orders0, model.OnlineReplica, model.OfflineReplica)
		endOfBatch       = &model.CloseBatch{}
		deletionStarted  = steps{startDeletion}
	)
	tests := []struct {
		name     string
		stepSize model.Grain
		taken    steps
		pending  model.Step
		want     string
	}{
		{"phase that starts a deletion", model.EffectGrain, nil, startDeletion, deletionWarning},
		{"only the transition of that phase", model.IOGrain, nil, startDeletion, ""},
		{"request that deletes", model.IOGrain, nil, sendDelete("orders"), deletionWarning},
		{"request that only stops", model.IOGrain, nil, sendStop("orders"), ""},
		{"reassignment removes a replica", model.EffectGrain, nil, deleteOldReplica, ""},
		{"reassignment deletes its log", model.EffectGrain, steps{deleteOldReplica}, sendDelete("clicks"), ""},

		// The request that deletes is in the open batch, and has yet to be sent.
		{"end of the batch", model.EffectGrain, deletionStarted, endOfBatch, deletionWarning},
		{"another request comes first", model.EffectGrain, deletionStarted, sendStop("clicks"), deletionWarning},
		{"another replica comes first", model.EffectGrain, deletionStarted, deleteOldReplica, deletionWarning},
		{"step is too small to send it", model.IOGrain, deletionStarted, endOfBatch, ""},

		// The open batch can't be one that deletes.
		{"batch that only stops", model.EffectGrain, steps{ordersOffline}, endOfBatch, ""},
		{"later write", model.EffectGrain, deletionStarted, writeState, ""},
		{"later transition", model.EffectGrain, deletionStarted, ordersOffline, ""},
		{"later UpdateMetadata", model.EffectGrain, deletionStarted, sendMetadata, ""},
		{"end of the event", model.EventGrain, deletionStarted, &model.End{}, ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkText(t, warningWithoutForecast(tt.stepSize, tt.taken, tt.pending), tt.want)
		})
	}
}

func TestElectionWarningWithoutForecast(t *testing.T) {
	var (
		operatorUnclean  = beginOperatorElection(model.OfflineUncleanStrategy)
		operatorOffline  = beginOperatorElection(model.OfflineStrategy)
		clientUnclean    = beginElectLeaders(model.UncleanElection)
		clientPreferred  = beginElectLeaders(model.PreferredElection)
		preferredByZnode = beginEvent(&model.ReplicaLeaderElection{})
	)
	tests := []struct {
		name     string
		stepSize model.Grain
		taken    steps
		pending  model.Step
		want     string
	}{
		{"write of an unclean election", model.EffectGrain, steps{uncleanElection}, writeState, "Records can be lost"},
		{"write of a clean election", model.EffectGrain, steps{cleanElection}, writeState, ""},
		{"operator's unclean election", model.EventGrain, nil, operatorUnclean, uncleanWarning},
		{"operator's offline election", model.EventGrain, nil, operatorOffline, ""},
		{"unclean ElectLeaders", model.EventGrain, nil, clientUnclean, uncleanWarning},
		{"only the start of an unclean ElectLeaders", model.EffectGrain, nil, clientUnclean, ""},
		{"preferred ElectLeaders", model.EventGrain, nil, clientPreferred, ""},
		{"preferred election by znode", model.EventGrain, nil, preferredByZnode, ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkText(t, warningWithoutForecast(tt.stepSize, tt.taken, tt.pending), tt.want)
		})
	}
}

// A running controller has no next step to describe, but a request that deletes logs still gets a warning.
func TestLossWarningWhileRunning(t *testing.T) {
	narrator := newPausedNarrator(model.IOGrain, nil, steps{sendDelete("orders")})
	narrator.Pace.Held = false

	checkText(t, narrator.LossWarning(), deletionWarning)
}

// fakeZnodes is a tree of znodes in which at most one path has children.
type fakeZnodes struct {
	model.Znodes
	parent string
}

func (z fakeZnodes) HasChildren(path string) bool { return path == z.parent }

// Each case starts just before a TopicDeletion event, with a request in /admin/delete_topics and a
// step size that runs the whole event.
func TestLossWarningForWholeDeletionEvent(t *testing.T) {
	tests := []struct {
		name   string
		change func(*Narrator)
		want   string
	}{
		{"at its beginning", func(*Narrator) {}, deletionWarning},
		{
			name: "in its middle",
			change: func(n *Narrator) {
				n.Frame.Event = &model.QueuedEvent{Event: &model.TopicDeletion{}}
				n.Frame.At = logLine
			},
			want: deletionWarning,
		},
		{"no event", func(n *Narrator) { n.Frame.At = logLine }, ""},
		{"another event", func(n *Narrator) { n.Frame.At = beginBrokerChange }, ""},
		{"a smaller step", func(n *Narrator) { n.StepSize = model.EffectGrain }, ""},
		{"no request is left", func(n *Narrator) { n.Frame.Znodes = fakeZnodes{} }, ""},
		{"control mode stops before it erases", func(n *Narrator) { n.Frame.Mode = model.ControlMode }, ""},
		{
			name: "deletion is disabled",
			change: func(n *Narrator) {
				n.Frame.Settings = []model.SettingValue{{Name: "delete.topic.enable", Value: "false"}}
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			narrator := newPausedNarrator(model.EventGrain, nil, steps{beginEvent(&model.TopicDeletion{})})
			narrator.Frame.Znodes = fakeZnodes{parent: model.DeleteTopicsPath}
			tt.change(narrator)

			checkText(t, narrator.LossWarning(), tt.want)
		})
	}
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
			narrator := newPausedNarrator(model.EffectGrain, steps{uncleanElection}, steps{writeState})
			change := model.LeaderChange{TopicPartition: clicks0, Leader: tt.plannedLeader, Loss: "about 40 records are lost"}
			narrator.Frame.Plan = &model.Plan{Leaders: &model.LeaderPlan{Changes: []model.LeaderChange{change}}}
			narrator.Frame.Outcome = &model.PlanProgress{}

			checkText(t, narrator.LossWarning(), tt.want)
		})
	}
}

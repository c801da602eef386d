package narration

import (
	"testing"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// The warning before a step that loses records must not wait for the forecast of that step. In these tests,
// the narrator knows only what the controller has done, and its very next action, the pending step.
//
// The steps are defined in steps_test.go. The topic orders is queued for deletion; clicks is not, so
// deleting one of its replicas is just the end of a reassignment.

// warningWithoutForecast returns the loss warning when only the pending step is known. The controller
// has an open batch, in which it collects requests before it sends them.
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
		{
			name:     "phase that starts a deletion",
			stepSize: onePhase,
			pending:  startDeletion,
			want:     deletionWarning,
		},
		{
			name:     "only the transition of that phase",
			stepSize: oneAction,
			pending:  startDeletion,
			want:     noWarning,
		},
		{
			name:     "request that deletes",
			stepSize: oneAction,
			pending:  sendDelete("orders"),
			want:     deletionWarning,
		},
		{
			name:     "request that only stops",
			stepSize: oneAction,
			pending:  sendStop("orders"),
			want:     noWarning,
		},
		{
			name:     "reassignment removes a replica",
			stepSize: onePhase,
			pending:  deleteOldReplica,
			want:     noWarning,
		},
		{
			name:     "reassignment deletes its log",
			stepSize: onePhase,
			taken:    steps{deleteOldReplica},
			pending:  sendDelete("clicks"),
			want:     noWarning,
		},

		// The request that deletes is in the open batch, and has yet to be sent.
		{
			name:     "end of the batch",
			stepSize: onePhase,
			taken:    deletionStarted,
			pending:  endOfBatch,
			want:     deletionWarning,
		},
		{
			name:     "another request comes first",
			stepSize: onePhase,
			taken:    deletionStarted,
			pending:  sendStop("clicks"),
			want:     deletionWarning,
		},
		{
			name:     "another replica comes first",
			stepSize: onePhase,
			taken:    deletionStarted,
			pending:  deleteOldReplica,
			want:     deletionWarning,
		},
		{
			name:     "step is too small to send it",
			stepSize: oneAction,
			taken:    deletionStarted,
			pending:  endOfBatch,
			want:     noWarning,
		},

		// The open batch can't be one that deletes.
		{
			name:     "batch that only stops",
			stepSize: onePhase,
			taken:    steps{ordersOffline},
			pending:  endOfBatch,
			want:     noWarning,
		},
		{
			name:     "a write means that the batch was sent",
			stepSize: onePhase,
			taken:    deletionStarted,
			pending:  writeState,
			want:     noWarning,
		},
		{
			name:     "another transition means that the batch was sent",
			stepSize: onePhase,
			taken:    deletionStarted,
			pending:  ordersOffline,
			want:     noWarning,
		},
		{
			name:     "UpdateMetadata means that the batch was sent",
			stepSize: onePhase,
			taken:    deletionStarted,
			pending:  sendMetadata,
			want:     noWarning,
		},
		{
			name:     "nothing is left to send at the end of the event",
			stepSize: wholeEvent,
			taken:    deletionStarted,
			pending:  &model.End{},
			want:     noWarning,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkText(t, warningWithoutForecast(tt.stepSize, tt.taken, tt.pending), tt.want)
		})
	}
}

func beginElectLeaders(kind model.ElectionType) model.Step {
	return beginEvent(&model.ReplicaLeaderElection{Request: &model.ElectLeaders{Type: kind}})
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
		{
			name:     "write of an unclean election",
			stepSize: onePhase,
			taken:    steps{uncleanElection},
			pending:  writeState,
			want:     "Records can be lost",
		},
		{
			name:     "write of a clean election",
			stepSize: onePhase,
			taken:    steps{cleanElection},
			pending:  writeState,
			want:     noWarning,
		},
		{
			name:     "operator's unclean election",
			stepSize: wholeEvent,
			pending:  operatorUnclean,
			want:     uncleanWarning,
		},
		{
			name:     "operator's offline election",
			stepSize: wholeEvent,
			pending:  operatorOffline,
			want:     noWarning,
		},
		{
			name:     "unclean ElectLeaders",
			stepSize: wholeEvent,
			pending:  clientUnclean,
			want:     uncleanWarning,
		},
		{
			name:     "only the start of an unclean ElectLeaders",
			stepSize: onePhase,
			pending:  clientUnclean,
			want:     noWarning,
		},
		{
			name:     "preferred ElectLeaders",
			stepSize: wholeEvent,
			pending:  clientPreferred,
			want:     noWarning,
		},
		{
			name:     "preferred election by znode",
			stepSize: wholeEvent,
			pending:  preferredByZnode,
			want:     noWarning,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkText(t, warningWithoutForecast(tt.stepSize, tt.taken, tt.pending), tt.want)
		})
	}
}

// fakeZnodes is a tree of znodes in which at most one path has children.
type fakeZnodes struct {
	history.Znodes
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
				n.Frame.PendingStep = logLine
			},
			want: deletionWarning,
		},
		{"no event", func(n *Narrator) { n.Frame.PendingStep = logLine }, noWarning},
		{"another event", func(n *Narrator) { n.Frame.PendingStep = beginBrokerChange }, noWarning},
		{"a smaller step", func(n *Narrator) { n.StepSize = onePhase }, noWarning},
		{"no request is left", func(n *Narrator) { n.Frame.Znodes = fakeZnodes{} }, noWarning},
		{"control mode stops before it erases", func(n *Narrator) { n.Frame.Mode = frame.ControlMode }, noWarning},
		{
			name: "deletion is disabled",
			change: func(n *Narrator) {
				n.Frame.Settings = []model.SettingValue{{Name: "delete.topic.enable", Value: "false"}}
			},
			want: noWarning,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			narrator := newPausedNarrator(wholeEvent, nil, steps{beginEvent(&model.TopicDeletion{})})
			narrator.Frame.Znodes = fakeZnodes{parent: znode.DeleteTopicsPath}
			tt.change(narrator)

			checkText(t, narrator.LossWarning(), tt.want)
		})
	}
}

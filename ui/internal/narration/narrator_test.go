package narration

import (
	"testing"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// These tests check how the narration depends on the step size, the width and the mode. From small
// to large, the step sizes are IOGrain, TransitionGrain, PhaseGrain (one phase) and EventGrain.
// The steps and newPausedNarrator are defined in steps_test.go.

func TestLastSentenceFollowsStepSize(t *testing.T) {
	clicks1Offline := movePartition(clicks1, model.OnlinePartition, model.OfflinePartition)
	taken := steps{beginBrokerChange, partitionOffline, clicks1Offline, sendMetadata}
	tests := []struct {
		stepSize model.Grain
		want     string
	}{
		{model.IOGrain, "Sent UpdateMetadata to broker 1"},
		{model.TransitionGrain, "Took clicks-1 offline"},
		{model.PhaseGrain, "Took 2 partitions in clicks offline"}, // names clicks, since orders is being followed
		{model.EventGrain, "Handling event: the broker list changed"},
	}
	for _, tt := range tests {
		narrator := newPausedNarrator(tt.stepSize, taken, steps{logLine})
		narrator.Frame.Event = &model.QueuedEvent{Seq: 1, Event: &model.BrokerChange{}}

		if got := narrator.LastSentence().Text; got != tt.want {
			t.Errorf("step size %v: got %q, want %q", tt.stepSize, got, tt.want)
		}
	}
}

func TestNextSentenceSaysHowFarStepGoes(t *testing.T) {
	tests := []struct {
		name     string
		stepSize model.Grain
		ahead    steps
		want     string
	}{
		{
			name:     "no forecast",
			stepSize: model.PhaseGrain,
			ahead:    steps{partitionOffline},
			want:     "Take clicks-0 offline; the rest of the step is unknown",
		},
		{
			name:     "step runs into an election",
			stepSize: model.TransitionGrain,
			ahead:    steps{partitionOffline, cleanElection, writeState},
			want:     "Take clicks-0 offline, then elect leaders",
		},
		{
			name:     "rest of an event",
			stepSize: model.EventGrain,
			ahead:    steps{partitionOffline, cleanElection, writeState},
			want:     "Take clicks-0 offline, then 1 more phase",
		},
		{
			name:     "whole event",
			stepSize: model.EventGrain,
			ahead:    steps{beginBrokerChange, partitionOffline},
			want:     "Handle event: the broker list changed",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			narrator := newPausedNarrator(tt.stepSize, nil, tt.ahead)
			checkText(t, narrator.NextSentence(Imperative, 100).Text, tt.want)
		})
	}
}

func TestNextSentenceFitsWheneverItsShortestFormDoes(t *testing.T) {
	const shortest = "Remove orders-0: erases committed offsets; rest unknown"
	narrator := newPausedNarrator(model.PhaseGrain, nil, steps{removePartition})
	checkText(t, narrator.NextSentence(Imperative, 0).Text, shortest)

	// The sentence must leave room for a full stop.
	for width := len(shortest + "."); width <= 120; width++ {
		if got := narrator.NextSentence(Imperative, width).Text + "."; len(got) > width {
			t.Errorf("got %q, want at most %d columns", got, width)
		}
	}
}

// On a real cluster, an outdated step is dropped, so its writes and requests must not be shown.
func TestOutdatedStepIsAnnouncedAsDropped(t *testing.T) {
	narrator := newPausedNarrator(model.PhaseGrain, nil, steps{writeState, sendMetadata})
	narrator.Frame.Mode = frame.ControlMode
	narrator.Frame.Pause.Outdated = &frame.Outdated{}

	checkText(t, narrator.NextSentence(Imperative, 100).Text, "Drop the outdated step and start a new controller epoch")

	step := narrator.DisplayedStep()
	if step.Writes != nil {
		t.Errorf("got writes %v, want none", step.Writes)
	}
	if step.Sends != nil {
		t.Errorf("got requests %v, want none", step.Sends)
	}
}

func TestDisplayedStepIsLastStepForObserver(t *testing.T) {
	taken := steps{writeState}
	ahead := steps{zkCall(model.OpDelete, znode.TopicPath("orders")), logLine}
	tests := []struct {
		mode frame.Mode
		want string
	}{
		{frame.LabMode, "deletes 1 znode"},
		{frame.ObserveMode, "wrote 1 znode"},
	}
	for _, tt := range tests {
		narrator := newPausedNarrator(model.PhaseGrain, taken, ahead)
		narrator.Frame.Mode = tt.mode

		step := narrator.DisplayedStep()

		if got := step.WriteVerb() + step.WriteCountText(); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.mode, got, tt.want)
		}
	}
}

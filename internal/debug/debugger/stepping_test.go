package debugger_test

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// These tests cover the commands Pause, Continue and StepBy. A step is one action of the controller. A frame
// is a snapshot of the controller: PendingStep is the step that it will take next, and Position is
// that step's number among all inputs and steps. See testSession in helpers_test.go.

func TestPauseHoldsEventUntilContinue(t *testing.T) {
	const existingTopics = 2 // of one partition each
	cluster, session := startActiveController(t, existingTopics)

	shown := session.pause()
	if shown.Pause.Reason == "" {
		t.Error("got no stop reason for the pause, want one")
	}
	checkEqual(t, "pending step of an idle controller", shown.PendingStep, nil)

	cluster.createTopics("extra")
	shown = session.waitFor("a pause before the event", isPausedAtStep)
	if begin, ok := shown.PendingStep.(*model.Begin); !ok || begin.Event.Event.String() != "TopicChange" {
		t.Fatalf("paused at %v, want the beginning of TopicChange", shown.PendingStep)
	}
	if shown.View.KnowsTopic("extra") {
		t.Error("the paused controller already knows the new topic")
	}

	session.Submit(command.WithoutReply(command.Continue{}))
	shown = session.waitFor("the new partition to be online", func(f *frame.Frame) bool {
		return isIdle(f) && onlinePartitions(f) == existingTopics+1
	})
	checkEqual(t, "run state after Continue", shown.Run, frame.Running)
	checkEqual(t, "stop reason after Continue", shown.Pause.Reason, "")
}

// Each step has a grain, and so does a StepBy command. From coarse to fine, they are:
//
//	EventGrain        the beginning or end of an event
//	BatchGrain        the opening or closing of a batch of requests to brokers
//	TransitionGrain   a state transition of a partition or a replica
//	NoteGrain         a log line, or the result of an election
//	IOGrain           a ZooKeeper call, or a request to a broker
//
// StepBy stops at steps of its own grain and of coarser ones, except that TransitionGrain stops only at
// transitions.
func TestStepByStopsAtItsGrain(t *testing.T) {
	t.Parallel()
	tests := []struct {
		stepBy      model.Grain
		wantStopsAt []model.Grain // every step of these grains, and no other
	}{
		{model.EventGrain, []model.Grain{model.EventGrain}},
		{model.BatchGrain, []model.Grain{model.EventGrain, model.BatchGrain}},
		{model.TransitionGrain, []model.Grain{model.TransitionGrain}},
		{model.IOGrain, []model.Grain{
			model.EventGrain, model.BatchGrain, model.TransitionGrain, model.NoteGrain, model.IOGrain,
		}},
	}
	for _, tt := range tests {
		t.Run(tt.stepBy.String(), func(t *testing.T) {
			pauses := stepThroughStartup(t, tt.stepBy)
			allSteps, got := grainsOfStepsAndStops(pauses)

			var want []model.Grain
			for _, grain := range allSteps {
				if slices.Contains(tt.wantStopsAt, grain) {
					want = append(want, grain)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("got stops at %v, want %v", got, want)
			}
			if !slices.Contains(got, tt.stepBy) {
				t.Errorf("got stops at %v, want some at %s", got, tt.stepBy)
			}
		})
	}
}

// stepThroughStartup steps a new controller until it is idle, but at most 30 times. It returns the frame of
// each pause, starting with the one before the first step.
func stepThroughStartup(t *testing.T, grain model.Grain) []frame.Frame {
	const maxSteps = 30
	session, shown := startPausedAtFirstStep(t)

	pauses := []frame.Frame{shown}
	for i := 0; i < maxSteps && shown.PendingStep != nil; i++ {
		from := shown.Position
		session.Submit(command.WithoutReply(command.StepBy{Grain: grain, Position: from}))
		shown = session.waitFor("the next pause", func(f *frame.Frame) bool { return isPaused(f) && f.Position > from })
		pauses = append(pauses, shown)
	}
	return pauses
}

// grainsOfStepsAndStops returns the grains of all steps that were taken, and of those at which a command
// stopped. Both lists cover the same stretch: after the first pause's step, and before the last one's.
func grainsOfStepsAndStops(pauses []frame.Frame) (allSteps, stops []model.Grain) {
	last := len(pauses) - 1
	taken := stepsInHistory[model.Step](&pauses[last])

	// Both loops skip the very first step, where the controller was paused without any command.
	for _, step := range taken[1:] {
		allSteps = append(allSteps, step.Grain())
	}
	for _, pause := range pauses[1:last] {
		stops = append(stops, pause.PendingStep.Grain())
	}
	return allSteps, stops
}

func TestStepByEventStaysPausedAfterLastEvent(t *testing.T) {
	t.Parallel()
	pauses := stepThroughStartup(t, model.EventGrain)

	last := &pauses[len(pauses)-1]
	checkEqual(t, "is paused", isPaused(last), true)
	checkEqual(t, "is active and idle", isActiveAndIdle(last), true)
}

func TestStepByIOAdvancesOnePosition(t *testing.T) {
	t.Parallel()
	pauses := stepThroughStartup(t, model.IOGrain)

	for i := 1; i < len(pauses); i++ {
		checkEqual(t, "position after a step", pauses[i].Position, pauses[i-1].Position+1)
	}
}

func startPausedAtFirstStep(t *testing.T) (*testSession, frame.Frame) {
	t.Helper()
	cluster := newFakeCluster(1)
	options := cluster.sessionOptions()
	options.Paused = true
	session := startSession(t, cluster, options)

	f := session.waitFor("a pause at the first step", isPausedAtStep)
	if _, ok := f.PendingStep.(*model.Begin); !ok || f.Position != 1 {
		t.Fatalf("paused at %v, position %d; want the beginning of an event, position 1", f.PendingStep, f.Position)
	}
	return session, f
}

func startActiveController(t *testing.T, topics int) (*fakeCluster, *testSession) {
	t.Helper()
	cluster := newFakeCluster(topics)
	session := startSession(t, cluster, cluster.sessionOptions())
	session.waitUntilActive()
	return cluster, session
}

// A step command names the position that the operator saw, so that it can't take a step unseen.
func TestStepFromWrongPositionIsRejected(t *testing.T) {
	session, first := startPausedAtFirstStep(t)

	// Pressing the key twice on the same screen takes only one step.
	session.Submit(command.WithoutReply(command.StepBy{Grain: model.IOGrain, Position: first.Position}))
	session.Submit(command.WithoutReply(command.StepBy{Grain: model.IOGrain, Position: first.Position}))
	notice := session.waitForFirstNotice()
	checkNotice(t, notice, model.Warn, "can't step")
	second := session.waitForPauseAfter(first.Position)
	checkEqual(t, "position after two keypresses", second.Position, first.Position+1)

	// A position that is ahead of the controller is rejected too.
	session.Submit(command.WithoutReply(command.StepBy{Grain: model.IOGrain, Position: second.Position + 5}))
	checkContains(t, "notice", session.waitForNoticeAfter(notice).Text, "moved on")
	checkEqual(t, "position after the rejected step", session.lastPublished().Position, second.Position)
}

package narration

import (
	"slices"
	"testing"

	"kstate/model"
)

// expectPhase checks the rows Next and Last around a phase, which follows some decisions.
func expectPhase(t *testing.T, decided, phase steps, next, last string) {
	t.Helper()
	before := pausedBefore(model.EffectGrain, decided, append(phase, logLine))
	expect(t, before.NextSentence(Imperative, 100).Text, next)
	after := pausedBefore(model.EffectGrain, slices.Concat(decided, phase), steps{logLine})
	expect(t, after.LastSentence().Text, last)
}

func TestSentencesOfTransitions(t *testing.T) {
	forget := func(tp model.TopicPartition) model.Step {
		return moveReplica(tp, model.ReplicaDeletionSuccessful, model.NonExistentReplica)
	}
	for _, c := range []struct {
		phase      steps
		next, last string
	}{
		{steps{goOffline}, "Take clicks-0 offline", "Took clicks-0 offline"},
		{steps{removePartition}, "Remove orders-0: this erases the consumers' committed offsets", "Removed orders-0"},
		{steps{startDeletion}, "Ask broker 1 to delete replica orders-0", "Asked broker 1 to delete replica orders-0"},
		{steps{moveReplica(orders0, model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful)},
			"Record that broker 1 deleted replica orders-0", "Broker 1 deleted replica orders-0"},
		{steps{forget(orders0)}, "Remove replica orders-0 on broker 1 from memory", "Removed replica orders-0 on broker 1 from memory"},
		{steps{forget(orders0), forget(model.TP("orders", 1))}, "Remove 2 replicas from memory", "Removed 2 replicas from memory"},
	} {
		expectPhase(t, nil, c.phase, c.next, c.last)
	}
}

func TestSentencesOfElections(t *testing.T) {
	for _, c := range []struct {
		decided steps
		object  string
		detail  string // only Next has it
	}{
		{steps{clean}, "broker 1 for clicks-0 (strategy: offline)", ": leader epoch 4 → 5, ISR 1"},
		{steps{unclean}, "broker 1 for clicks-0 (strategy: unclean)", ": leader epoch 4 → 5, ISR 1"},
		{steps{clean, electUncleanly(clicks1)}, "leaders for 2 partitions (strategy: offline), 1 uncleanly", ""},
		{steps{clean, elect(clicks1, model.NoLeader)}, "a leader for 1 partition; no eligible leader for 1 more", ""},
		{steps{unclean, elect(clicks1, model.NoLeader)}, "a leader for 1 partition uncleanly; no eligible leader for 1 more", ""},
	} {
		expectPhase(t, c.decided, steps{write, goOnline}, "Elect "+c.object+c.detail, "Elected "+c.object)
	}
}

func TestSentencesOfWritesAndRequests(t *testing.T) {
	intend := func(x model.Intent) model.Step {
		x.First = clicks0
		return &model.Call{Ops: write.Ops, Intent: &x}
	}
	on := func(ids ...int32) *model.ReplicaAssignment { return &model.ReplicaAssignment{Replicas: ids} }
	moving := &model.ReplicaAssignment{Replicas: []int32{3, 2, 1}, Adding: []int32{3}, Removing: []int32{1}}
	for _, c := range []struct {
		step            model.Step
		do, did, object string
	}{
		{intend(model.Intent{Was: on(1, 2), Is: moving}), "Add", "Added", "broker 3 to clicks-0 to replace broker 1"},
		{intend(model.Intent{Was: moving, Is: on(3, 2)}), "Remove", "Removed", "broker 1 from clicks-0, leaving replicas 3,2"},
		{intend(model.Intent{Was: on(1, 2), Is: on(2, 1)}), "Put", "Put", "broker 2 first for clicks-0: replicas 1,2 → 2,1"},
		{intend(model.Intent{ISRs: []model.ISRChange{{Broker: 2}}}), "Expand", "Expanded", "the ISR of clicks-0: broker 2 has caught up"},
		{intend(model.Intent{ISRs: []model.ISRChange{{Broker: 2, Left: true}}}), "Shrink", "Shrank", "the ISR of clicks-0: broker 2 has fallen behind"},
		{call(model.OpSet, model.TopicPath("clicks")), "Write", "Wrote", "the assignment for clicks"},
		{tell, "Tell", "Told", "broker 1 which brokers are up"},
		{stop("clicks", false), "Tell", "Told", "broker 1 to stop 1 replica"},
		{&model.Reply{Response: &model.ControlledShutdownResponse{}}, "Answer", "Answered", "the shutdown request: approved"},
	} {
		expectPhase(t, nil, steps{c.step}, c.do+" "+c.object, c.did+" "+c.object)
	}
}

func TestLastSentenceFollowsTheStepSize(t *testing.T) {
	taken := steps{beginBrokerChange, goOffline, movePartition(clicks1, model.OnlinePartition, model.OfflinePartition), tell}
	for size, want := range map[model.Grain]string{
		model.IOGrain:         "Sent UpdateMetadata to broker 1",
		model.TransitionGrain: "Took clicks-1 offline",
		model.EffectGrain:     "Took 2 partitions in clicks offline", // the followed topic is another
		model.EventGrain:      "Handling event: the broker list changed",
	} {
		n := pausedBefore(size, taken, steps{logLine})
		n.Frame.Event = &model.QueuedEvent{Seq: 1, Event: &model.BrokerChange{}}
		expect(t, n.LastSentence().Text, want)
	}
}

func TestNextSentenceSaysHowFarTheStepGoes(t *testing.T) {
	for _, c := range []struct {
		size  model.Grain
		ahead steps
		want  string
	}{
		{model.EffectGrain, steps{goOffline}, "Take clicks-0 offline; the rest of the step is unknown"},
		{model.TransitionGrain, steps{goOffline, clean, write}, "Take clicks-0 offline, then elect leaders"},
		{model.EventGrain, steps{goOffline, clean, write}, "Take clicks-0 offline, then 1 more phase"},
		{model.EventGrain, steps{beginBrokerChange, goOffline}, "Handle event: the broker list changed"},
	} {
		expect(t, pausedBefore(c.size, nil, c.ahead).NextSentence(Imperative, 100).Text, c.want)
	}
}

func TestNextSentenceFitsWheneverItsShortestFormDoes(t *testing.T) {
	const shortest = "Remove orders-0: erases committed offsets; rest unknown"
	n := pausedBefore(model.EffectGrain, nil, steps{removePartition})
	expect(t, n.NextSentence(Imperative, 0).Text, shortest)
	for w := len(shortest + "."); w <= 120; w++ {
		if text := n.NextSentence(Imperative, w).Text + "."; len(text) > w {
			t.Errorf("%q does not fit %d columns", text, w)
		}
	}
}

func TestOutdatedStepIsAnnouncedAsADrop(t *testing.T) {
	n := pausedBefore(model.EffectGrain, nil, steps{write, tell})
	n.Frame.Mode = model.ControlMode
	n.Frame.Outdated = &model.Outdated{}
	expect(t, n.NextSentence(Imperative, 100).Text, "Drop the outdated step and start a new controller epoch")
	if step := n.DisplayedStep(); step.Writes != nil || step.Sends != nil {
		t.Errorf("it writes %v, and sends %v", step.Writes, step.Sends)
	}
}

func TestShownStepIsTheLastOneForAnObserver(t *testing.T) {
	for mode, want := range map[model.Mode]string{model.LabMode: "deletes 1 znode", model.ObserveMode: "wrote 1 znode"} {
		n := pausedBefore(model.EffectGrain, steps{write}, steps{call(model.OpDelete, model.TopicPath("orders")), logLine})
		n.Frame.Mode = mode
		expect(t, n.DisplayedStep().WriteVerb()+n.DisplayedStep().WriteCountText(), want)
	}
}

func TestPhaseBriefShortensTheStateBeforeItDropsTheBrokers(t *testing.T) {
	p := pausedBefore(model.EffectGrain, nil, steps{startDeletion}).NextPhase()
	for w, want := range map[int]string{
		40: "1 replica → DeletionStarted, broker 1",
		30: "1 replica → Started, broker 1",
		28: "1 replica → DeletionStarted",
	} {
		expect(t, PhaseBrief(&p, Imperative, "orders", w), want)
	}
}

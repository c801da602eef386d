package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
)

// To move leaders, kstate reorders the replicas of the partitions, and then runs an election. These tests step
// through such jobs in a paused lab. The Step view's rows "Last ━" and "Next ═" describe the last and the next
// step. By default, a step is a whole phase, such as all the reorders. It can be as small as one call to ZooKeeper.

// Broker 1 leads 10 of the 30 partitions. The drain has two stages, the reorders and the election, and each takes
// one step. That also holds after stepping back, when the steps come from the history.
func TestDrainIsSteppedByStages(t *testing.T) {
	t.Parallel()
	const (
		beforeReorders = `Next ═  Reorder replicas for 10 partitions\.`
		beforeElection = `Last ━  Reordered replicas for 10 partitions\..*Next ═  Elect leaders for 10 partitions`
	)
	o, _ := startScenario(t, "drain", "brokers 3\ntopic orders 30x3\nstart:\n wait idle\n")
	o.pauseIdleInStepView()
	o.submitCommand(command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}})

	o.waitForText("Next ═  Handle")
	o.pressKeys(keyStep)
	o.waitForMatch(beforeReorders)
	o.pressKeys(keyStep)
	o.waitForMatch(beforeElection)

	// Step back before the reorders, and forwards again.
	o.pressKeys(keyStepBack)
	o.waitForMatch(beforeReorders)
	o.pressKeys(keyStep)
	o.waitForMatch(beforeElection)

	// A step of one call takes only one write.
	o.pressKeys(keyStepBack)
	o.waitForMatch(beforeReorders)
	o.switchStepSizeTo(callStepSize).pressKeys(keyStep)
	o.waitForText("Last ━  Wrote the assignment for orders")
}

func TestStepFinishesReordersWithoutTakingLaterWork(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "drain", "brokers 3\ntopic orders 30x3\ntopic clicks assignment 2,3\nstart:\n wait idle\n")
	o.pauseIdleInStepView()
	o.submitCommand(command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}})

	// Step into the reorders by one call, and return to the default step size.
	o.waitForText("Next ═  Handle")
	o.pressKeys(keyStep)
	o.waitForText("Next ═  Reorder")
	o.switchStepSizeTo(callStepSize).pressKeys(keyStep)
	o.waitForText("Last ━  Wrote the assignment")
	o.switchStepSizeTo(phaseStepSize).pressKeys(keyStep)
	o.waitForText("Next ═  Finish reordering replicas for 10 partitions")

	// Another client's reorder gets a step of its own.
	l.Session().Submit(command.WithoutReply(
		command.Reassign{TopicPartition: model.TP("clicks", 0), Target: []int32{3, 2}},
	))
	o.pressKeys(keyStep)
	o.waitForInOrder("Last ━  Reordered replicas for 10 partitions", "Next ═  Put broker 3 first for clicks-0")
}

// Reordering an offline partition makes Kafka try a clean election, which finds no leader. That is
// expected, because the unclean election comes next.
func TestReorderOfOfflinePartitionIsNotShownAsFailure(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "unclean", `brokers 2
topic orders assignment 1,2
start:
 wait idle
 kill broker 2
 expect eventually isr orders-0 1
 kill broker 1
 wait idle
 expect eventually leader orders-0 none
 start broker 2
 wait idle
`)
	o.pauseIdleInStepView()
	o.submitCommand(command.MoveLeaders{
		Goal:    command.NamedLeader,
		Leader:  2,
		Unclean: true,
		Scope:   model.Scope{Subject: words.TopicSubject("orders")},
	})

	o.waitForText("Next ═  Handle")
	o.pressKeys(keyStep)
	o.waitForText("Next ═  Put broker 2 first")
	o.pressKeys(keyStep)
	o.waitForInOrder("Last ━  Put broker 2 first", "Next ═  Elect broker 2", "NO WAY BACK")

	const failedStage = "✗ no" // as in "✗ not written" and "✗ not all as planned"
	checkOmits(t, "after the reorder", o.text(), failedStage)
	if lastStepIsStyledAsFailure(o) {
		t.Errorf("the reorder has the style of a failure, want a neutral one:\n%s", o.text())
	}
}

// lastStepIsStyledAsFailure reports whether the sentence about the last step has the color of a failure.
func lastStepIsStyledAsFailure(o *operator) bool {
	lastPhase := o.narrator().LastPhase(o.index.PhaseLog())
	return narration.PhaseStyle(&lastPhase) == bad
}

// hasQueuedBrokerChange reports whether an event is waiting, and the paused controller has yet to handle a broker's
// start or stop. A frame lists the registered brokers only in that case.
func hasQueuedBrokerChange(f *frame.Frame) bool { return f.Pause.Registered != nil && f.QueueLen > 0 }

func TestDrainResumesAfterBrokerFailure(t *testing.T) {
	t.Parallel()
	// The long lag (replica.lag.time.max.ms) keeps the leaders from shrinking their ISRs meanwhile.
	o, _ := startScenario(t, "disturbed", "brokers 4\ntopic orders assignment 1,2;4,1\nlag 1m\nstart:\n wait idle\n")
	o.pauseIdleInStepView()
	o.submitCommand(command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}})
	o.waitForInOrder("Drain broker 1", "Next ═  Handle")
	o.pressKeys(keyStep)
	o.waitForText("Next ═  Put broker 2 first")

	// Broker 4 dies, and the controller handles that between the drain's reorder and its election.
	o.submitCommand(killBrokerAndExpireSession(4))
	o.waitFor("the failure to be in the event queue", func() bool { return hasQueuedBrokerChange(o.frame) })
	o.pressKeys(keyStep)
	o.waitForInOrder("Broker 4 went down", "Last ━  Put broker 2 first", "Next ═  Take orders-1 offline")

	// The failure has three phases: partitions go offline, leaders are elected, and replicas go offline.
	o.pressRepeatedly(keyStep, 3)
	o.waitForInOrder("Drain broker 1", "✓ replicas reordered ─ ● electing leaders", "► next leader")

	// The failure has made broker 1 the leader of orders-1, which the messages report.
	o.pressSpace()
	o.waitForText("✗ not all as planned")
	o.pressKeys(keyMessages)
	o.waitForInOrder("broker 1 has", "gained 1 other leader in the meantime") // one sentence, on two rows
}

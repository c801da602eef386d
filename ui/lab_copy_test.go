package ui

import (
	"testing"

	"kstate/internal/app"
	"kstate/internal/query"
	"kstate/model"
)

// The key L copies the cluster on the screen into a lab, where the operator can try things out. The
// screen then says COPY, "=" compares the copy with its original, and L discards it. A copy must behave
// like its original, or a remedy that works there would prove nothing.
//
// The scenarios are in the language of docs/scenarios.md.

func TestCopyPausesBeforeSameStep(t *testing.T) {
	t.Parallel()
	const (
		healthy        = "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n"
		restartBroker1 = `kill broker 1
 expect eventually broker 1 down
 start broker 1
 expect eventually isr orders-0 1,2,3
`
	)
	orders0 := model.TP("orders", 0)
	electionZnodeData := model.EncodeIsrChange([]model.TopicPartition{orders0}) // both znodes list partitions

	tests := []struct {
		name        string
		setup       string // more steps for the scenario
		command     model.Command
		pauseBefore model.Pattern
	}{
		{
			name:        "end of a deletion",
			command:     model.DeleteTopic{Topic: "orders"},
			pauseBefore: "orders-1@2 *NonExistentReplica",
		},
		{
			name:        "controlled shutdown",
			command:     model.ShutDownBroker{Broker: 1},
			pauseBefore: "elect orders-0",
		},
		{
			name:        "reassignment",
			command:     model.Reassign{TopicPartition: orders0, Target: []int32{2, 3}},
			pauseBefore: "orders-0@1 *OfflineReplica",
		},
		{
			name:        "election by request",
			setup:       restartBroker1,
			command:     model.RunElection{Strategy: model.PreferredStrategy},
			pauseBefore: "elect orders-0",
		},
		{
			name:        "election by znode",
			setup:       restartBroker1,
			command:     model.WriteZnode{Path: model.PreferredReplicaElectionPath, Data: electionZnodeData},
			pauseBefore: "elect orders-0",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o, _ := startScenario(t, "copy", healthy+tt.setup+"wait idle\n")
			o.onCommand(model.RunUntil{Step: tt.pauseBefore})
			o.onCommand(tt.command)
			o.waitForText("PAUSED")

			o.pressKeys("L")
			o.waitForMatch("COPY.*paused before the same step")

			o.pressKeys("=")
			o.waitForText("are the same")
			if got := o.frame.At.String(); !tt.pauseBefore.In(got) {
				t.Errorf("the copy is paused before %q, want %q", got, tt.pauseBefore)
			}
		})
	}
}

func TestCopyHasSameReplicaStatesAsStuckOriginal(t *testing.T) {
	t.Parallel()
	const (
		healthy         = "brokers 4\nbury 3s\ntopic orders assignment 1,2,3\nstart:\n wait idle\n"
		blockedDeletion = `kill broker 3
 expect eventually broker 3 down
 delete topic orders
 expect eventually replica orders-0@1 ReplicaDeletionSuccessful
 wait idle
`
	)
	tests := []struct {
		name  string
		setup string // more steps for the scenario
		want  string // on the copy's screen
	}{
		{
			name:  "blocked deletion",
			setup: blockedDeletion,
			want:  "1 deletion blocked",
		},
		{
			name:  "blocked deletion without its request",
			setup: blockedDeletion + "delete znode /admin/delete_topics/orders",
			want:  "1 offline",
		},
		{
			name:  "reassignment to an unreachable broker",
			setup: "cut broker 4 from controller\n reassign orders-0 to 1,2,4\n expect eventually replica orders-0@4 New",
			want:  "broker 4 is cut off",
		},
		{
			name:  "paused at the end of an event",
			setup: "pause\n delete topic orders\n until \"end TopicDeletion\"",
			want:  "PAUSED",
		},
		{
			name:  "paused just after a broker was killed",
			setup: "kill broker 3\n pause\n delete topic orders\n until \"move replica\"",
			want:  "1 broker down",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			o, _ := startScenario(t, "stuck", healthy+tt.setup+"\n")

			o.pressKeys("L")
			o.waitForMatch("COPY.*" + tt.want)

			o.waitFor("the same replica states as in the original", func() bool {
				return o.frame.View.ReplicaCounts == o.frame.Original.View.ReplicaCounts
			})
		})
	}
}

func TestCopyKeepsBrokerFailures(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name        string
		failure     model.Command
		wantFinding string
	}{
		{
			name:        "silent broker",
			failure:     model.SetBehavior{Broker: 3, Behavior: model.Silent},
			wantFinding: "broker 3 is not responding to the controller",
		},
		{
			name:        "failed log directory",
			failure:     model.FailLogDir{Broker: 3},
			wantFinding: "log directory on broker 3 has failed",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o, _ := startScenario(t, "failed", "brokers 3\nbroker 3 dirs 2\ntopic orders 3x3\nstart:\n wait idle\n")
			waitsOnlyForBroker3 := func() bool {
				const replicasOnOtherBrokers = 6
				deleted := o.frame.View.ReplicaCounts[model.ReplicaDeletionSuccessful]
				return o.frame.At == nil && deleted >= replicasOnOtherBrokers
			}

			// The failure blocks the deletion of orders.
			o.onCommand(tt.failure)
			o.waitForMatch(tt.wantFinding)
			o.pressKeys("D").typeText("orders").pressKeys("enter", "y", "1")
			o.waitFor("the deletion to be blocked", waitsOnlyForBroker3)

			o.pressKeys("L")
			o.waitForMatch("COPY.*" + tt.wantFinding)
			o.waitFor("the deletion to be blocked in the copy", waitsOnlyForBroker3)

			// Repairing the broker finishes the deletion, but only in the copy.
			o.onCommand(model.HealBroker{Broker: 3})
			o.onCommand(model.Sequence{Commands: []model.Command{
				model.RepairLogDirs{Broker: 3},
				model.RestartBroker{Broker: 3},
			}})
			o.waitForText("0 topics")
			o.pressKeys("=")
			o.waitForMatch("is being deleted +does not exist")
		})
	}
}

func TestCopyKeepsInjectedFaults(t *testing.T) {
	o, _ := startScenario(t, "held", `brokers 2
topic orders 1x2
start:
 wait idle
 fault StopReplica answered by broker 2 held
 fault delete /admin/delete_topics/orders fence fails
 delete topic orders
`)
	o.waitFor("the held response", func() bool { return len(o.frame.Held) == 1 })

	// The first fault holds up the deletion in the copy too.
	o.pressKeys("L")
	o.waitForText("COPY")
	if got := o.frame.Held; len(got) != 1 {
		t.Errorf("got held responses %v, want one", got)
	}
	if !o.frame.View.IsQueued("orders") {
		t.Error("orders is not queued for deletion in the copy, want it queued")
	}

	// Without it, the deletion runs into the second fault, which deposes the controller.
	o.onCommand(model.ClearFault{ID: 1})
	o.waitFor("the second fault", func() bool {
		faults := o.frame.Faults
		return o.frame.View.Epoch == 2 || faults[len(faults)-1].Hit == 1
	})
}

// With the settings of the present, a copy of the past would lose records that its original had kept.
func TestPastAndItsCopyKeepTheirOwnSettings(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "settings", twoOfflineScenario)
	beforeChanges := o.frame.History.End() - 1

	o.onCommand(model.ChangeSetting{Name: model.UncleanSetting, Value: "true"})
	o.waitForText("have lost records")
	o.onCommand(model.ChangeSetting{Name: "delete.topic.enable", Value: "false"})
	o.waitForText("delete off")

	// Go back, and ask why (w) a partition is offline.
	o.onCommand(model.LookAt{Record: beforeChanges})
	o.waitForText(" PAST ")
	o.waitForText("2 offline")
	o.openPage("Partitions").pressKeys("w")
	o.waitForText("Fix: start broker 1")
	checkOmits(t, "the past", o.text(), "delete off", "next election")

	// In a copy of that moment, a new controller makes no unclean election.
	o.pressKeys("L")
	o.waitForText("COPY")
	o.onCommand(model.Continue{})
	o.onCommand(model.RestartController{})
	o.waitFor("the new controller to be idle", func() bool { return o.frame.View.Epoch == 2 && o.frame.At == nil })
	if got := o.frame.View.PartitionCounts[model.OfflinePartition]; got != 2 {
		t.Errorf("got %d offline partitions, want 2", got)
	}
}

func TestCopyOfPastCanRejectISRChangeThatSucceeded(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "isr", `brokers 2
topic orders assignment 1,2
start:
 wait idle
 kill broker 2
 expect eventually broker 2 down
 start broker 2
 expect eventually isr orders-0 1,2
 wait idle
`)

	// Copy the moment before the last write, which added broker 2 to the ISR.
	isWriteAt := func(n int) bool { return query.Record{Record: o.frame.History.Record(n)}.Writes() }
	lastWrite := o.frame.History.End() - 1
	for !isWriteAt(lastWrite) {
		lastWrite--
	}
	o.onCommand(model.LookAt{Record: lastWrite})
	o.waitForText(" PAST ")
	o.pressKeys("L")
	o.waitForMatch("COPY.*paused before the same step")

	// Inject a fault (F) that fails the write, and resume.
	o.pressKeys("F")
	o.waitForText("BADVERSION")
	o.pressKeys("y")
	o.pressSpace()
	o.waitForText("RUNNING")
	o.pressKeys("=")
	o.waitForText("orders-0")
	o.waitFor("the write to fail", func() bool {
		return o.frame.At == nil && len(o.frame.Faults) == 1 && o.frame.Faults[0].Hit == 1
	})

	if isr := o.frame.View.Leadership(model.TP("orders", 0)).ISR; len(isr) != 1 {
		t.Errorf("got ISR %v, want only the leader", isr)
	}
}

// Whoever resets a copy wants to try another fix, so the problem must be back.
func TestResetRestoresCopyWithItsProblem(t *testing.T) {
	t.Parallel()
	o, _ := startShippedScenario(t, "deletion-silent-broker")

	// Apply the offered fix (f) in a copy, and set a breakpoint.
	o.pressKeys("L")
	o.waitForMatch("COPY.*f get broker 2")
	o.pressKeys("f", "y")
	o.waitForText("0 topics")
	o.onCommand(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: "event=Reelect"}})
	o.waitForText("*1")

	// After a reset (X), the breakpoint is still set, and the same fix works again.
	o.pressKeys("X")
	o.waitForText("the moment it was taken")
	o.pressKeys("y")
	o.waitForMatch(`COPY.*epoch 1.*f get broker 2.*\*1`)
	o.pressKeys("f", "y")
	o.waitForText("0 topics")

	o.pressKeys("L")
	o.waitFor("the original", func() bool { return o.frame.Original == nil })
	if !o.frame.View.IsQueued("orders") {
		t.Error("orders is no longer queued for deletion in the original, want it unchanged")
	}
}

func TestCopyOfSlowedLabStartsPaused(t *testing.T) {
	o, _ := startScenario(t, "slow", "brokers 3\ntopic orders 60x3\nstart:\n wait idle\n")

	// Slow down to one transition per second, and wait until the deletion of orders is under way.
	o.pressKeys("-", "-", "-", "-")
	o.waitForText("RUNNING 1/s")
	o.pressKeys("D").typeText("orders").pressKeys("enter", "y")
	o.waitForNextRecord("RUNNING", "move partition")

	o.pressKeys("L")
	o.waitForMatch("COPY.*PAUSED")
}

// A malformed state znode stops a new controller, but not one that is already running.
func TestCopyReportsWhenNoControllerCanTakeOver(t *testing.T) {
	inLab, l := startScenario(t, "bad", `brokers 2
topic orders 1x2
start:
 wait idle
 write znode /brokers/topics/orders/partitions/0/state {}
`)

	// A copy of the lab keeps the lab's controller. N lists the notices.
	inLab.pressKeys("L")
	inLab.waitForText("COPY")
	inLab.pressKeys("N")
	inLab.waitForText("with simulated brokers; press =")

	// An observer's copy needs a new one.
	observeLabWithOptions(t, l, app.ObserveOptions{}, func(observer *operator) {
		observer.waitForText("1 topic")
		observer.pressKeys("L")
		observer.waitForText("COPY")
		observer.pressKeys("N")
		observer.waitForText("cannot take over")
	})
}

func TestCopyWarnsThatRealControllerIsPaused(t *testing.T) {
	f := labFrame()
	f.Original = frameInMode(model.ControlMode)
	f.Original.Run = model.Paused

	s := newScreen(f, 80, 24).pressKeys("ctrl+c")

	checkContains(t, "about to quit", s.text(), "the real controller is paused", "it will resign")
}

func TestCopyExplainsWhyItClosedDialog(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("C") // the form to create a topic

	copied := labFrame()
	copied.Original = labFrame()
	s.setFrame(copied)

	checkContains(t, "the copy", s.text(), "was closed because")
}

func TestEscCancelsCopyInProgress(t *testing.T) {
	f := brokerDownFrame()
	f.Copying = "starting: 3 of 30 brokers"
	s := newScreen(f, 160, 50)
	checkContains(t, "while copying", s.text(), "copying into the lab, starting: 3 of 30 brokers", "esc cancels")

	s.pressKeys("esc")

	if got, want := s.lastCommand(), (model.Rehearse{On: false}); got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

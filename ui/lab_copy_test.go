package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// The operator can copy the cluster on the screen into a lab, and try things out there. The screen then says
// COPY. A copy must behave like its original, or a remedy that works there would prove nothing.
//
// The scenarios are in the language of docs/scenarios.md.

func TestCopyPausesBeforeSameStep(t *testing.T) {
	t.Parallel()
	const healthy = `brokers 3
topic orders 3x3
start:
 wait idle
`
	const broker1Restarted = `brokers 3
topic orders 3x3
start:
 wait idle
 kill broker 1
 expect eventually broker 1 down
 start broker 1
 expect eventually isr orders-0 1,2,3
 wait idle
`
	orders0 := model.TP("orders", 0)

	// The znode of a preferred election has the same format as an ISR change notification.
	electionZnodeData := znode.EncodeIsrChange([]model.TopicPartition{orders0})

	tests := []struct {
		name        string
		scenario    string
		command     command.Command
		pauseBefore command.Pattern // in the step's text; * matches anything, and orders-1@2 is a replica on broker 2
	}{
		{
			name:        "end of a deletion",
			scenario:    healthy,
			command:     command.DeleteTopic{Topic: "orders"},
			pauseBefore: "orders-1@2 *NonExistentReplica",
		},
		{
			name:        "controlled shutdown",
			scenario:    healthy,
			command:     command.ShutDownBroker{Broker: 1},
			pauseBefore: "elect orders-0",
		},
		{
			name:        "reassignment",
			scenario:    healthy,
			command:     command.Reassign{TopicPartition: orders0, Target: []int32{2, 3}},
			pauseBefore: "orders-0@1 *OfflineReplica",
		},
		{
			name:        "election by request",
			scenario:    broker1Restarted,
			command:     command.RunElection{Strategy: model.PreferredStrategy},
			pauseBefore: "elect orders-0",
		},
		{
			name:        "election by znode",
			scenario:    broker1Restarted,
			command:     command.WriteZnode{Path: znode.PreferredReplicaElectionPath, Data: electionZnodeData},
			pauseBefore: "elect orders-0",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o, _ := startScenario(t, "copy", tt.scenario)
			o.submitCommand(command.RunUntil{Step: tt.pauseBefore})
			o.submitCommand(tt.command)
			o.waitForText("PAUSED")

			o.pressKeys(keyLabCopy)
			o.waitForInOrder("COPY", "paused before the same step")

			o.pressKeys(keyCompareCopy)
			o.waitForText("are the same")
			if got := o.frame.PendingStep.String(); !tt.pauseBefore.In(got) {
				t.Errorf("the copy is paused before %q, want %q", got, tt.pauseBefore)
			}
		})
	}
}

func TestCopyHasSameReplicaStatesAsStuckOriginal(t *testing.T) {
	t.Parallel()
	const healthy = `brokers 4
bury 3s # a killed broker stays registered this long
topic orders assignment 1,2,3
start:
 wait idle
`
	blockDeletion := []string{
		"kill broker 3",
		"expect eventually broker 3 down",
		"delete topic orders",
		"expect eventually replica orders-0@1 ReplicaDeletionSuccessful",
		"wait idle",
	}
	tests := []struct {
		name     string
		steps    []string // the rest of the scenario
		wantText string   // on the copy's screen
	}{
		{
			name:     "blocked deletion",
			steps:    blockDeletion,
			wantText: "1 deletion blocked",
		},
		{
			// Without the request, the leaderless orders-0 counts as an offline partition.
			name:     "blocked deletion without its request",
			steps:    slices.Concat(blockDeletion, []string{"delete znode /admin/delete_topics/orders"}),
			wantText: "1 offline",
		},
		{
			name: "reassignment to an unreachable broker",
			steps: []string{
				"cut broker 4 from controller",
				"reassign orders-0 to 1,2,4",
				"expect eventually replica orders-0@4 New",
			},
			wantText: "broker 4 is cut off",
		},
		{
			name: "paused at the end of an event",
			steps: []string{
				"pause",
				"delete topic orders",
				`until "end TopicDeletion"`, // runs on, and pauses before the step with this text
			},
			wantText: "PAUSED",
		},
		{
			name: "paused just after a broker was killed",
			steps: []string{
				"kill broker 3",
				"pause",
				"delete topic orders",
				`until "move replica"`, // the first transition of a replica
			},
			wantText: "1 broker down",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			o, _ := startScenario(t, "stuck", healthy+strings.Join(tt.steps, "\n"))

			o.pressKeys(keyLabCopy)
			o.waitForInOrder("COPY", tt.wantText)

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
		failure     command.Command
		repair      []command.Command
		wantFinding string
	}{
		{
			name:        "silent broker",
			failure:     command.SetBehavior{Broker: 3, Behavior: command.Silent},
			repair:      []command.Command{command.HealBroker{Broker: 3}},
			wantFinding: "broker 3 is not responding to the controller",
		},
		{
			name:        "failed log directory",
			failure:     command.FailLogDir{Broker: 3},
			repair:      []command.Command{command.RepairLogDirs{Broker: 3}, command.RestartBroker{Broker: 3}},
			wantFinding: "log directory on broker 3 has failed",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			o, _ := startScenario(t, "failed", "brokers 3\nbroker 3 dirs 2\ntopic orders 3x3\nstart:\n wait idle\n")
			waitsOnlyForBroker3 := func() bool {
				const replicasOnOtherBrokers = 6
				deleted := o.frame.View.ReplicaCounts[model.ReplicaDeletionSuccessful]
				return o.frame.PendingStep == nil && deleted >= replicasOnOtherBrokers
			}

			// The failure blocks the deletion of orders.
			o.submitCommand(tt.failure)
			o.waitForText(tt.wantFinding)
			o.deleteTopicInLab("orders")
			o.openPage("Home")
			o.waitFor("the deletion to be blocked", waitsOnlyForBroker3)

			o.pressKeys(keyLabCopy)
			o.waitForInOrder("COPY", tt.wantFinding)
			o.waitFor("the deletion to be blocked in the copy", waitsOnlyForBroker3)

			// Repairing the broker finishes the deletion, but only in the copy.
			o.submitCommand(command.Sequence{Commands: tt.repair})
			o.waitForText("0 topics")
			o.pressKeys(keyCompareCopy)
			o.waitForMatch("is being deleted +does not exist") // orders in the original, and next to it in the copy
		})
	}
}

func TestCopyKeepsInjectedFaults(t *testing.T) {
	const (
		// Fault 1 holds back broker 2's response to StopReplica.
		holdResponse = "fault StopReplica answered by broker 2 held"

		// Fault 2 deposes the controller: its check of the controller epoch fails as it deletes this znode.
		deposeController = "fault delete /admin/delete_topics/orders fence fails"
	)
	o, _ := startScenario(t, "held", strings.Join([]string{
		"brokers 2",
		"topic orders 1x2",
		"start:",
		"wait idle",
		holdResponse,
		deposeController,
		"delete topic orders",
	}, "\n"))
	o.waitFor("the held response", func() bool { return len(o.frame.Held) == 1 })

	// The first fault holds up the deletion in the copy too.
	o.pressKeys(keyLabCopy)
	o.waitForText("COPY")
	if got := o.frame.Held; len(got) != 1 {
		t.Errorf("got held responses %v, want one", got)
	}
	if !o.frame.View.IsQueued("orders") {
		t.Error("orders is not queued for deletion in the copy, want it queued")
	}

	// Without it, the deletion runs into the second fault.
	o.submitCommand(command.ClearFault{ID: 1})
	o.waitFor("the second fault", func() bool { return isDeposedByLastFault(o.frame) })
}

// isDeposedByLastFault reports whether the first controller has run into the last of the injected faults. A frame
// shows that either as a hit of the fault or, a moment later, as the epoch of the next controller.
func isDeposedByLastFault(f *frame.Frame) bool {
	hasNewController := f.View.Epoch == 2
	return hasNewController || f.Faults[len(f.Faults)-1].Hit == 1
}

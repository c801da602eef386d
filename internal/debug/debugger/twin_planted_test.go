package debugger_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/hold"
	"kstate/internal/zk/server"
	"kstate/model"
)

// An oracle that can't fail protects nothing. For each oracle of the twin test (see twin_test.go), this test
// plants a bug by tampering with kstate's options or output, and tries seeds until the oracle reports it.
func TestEachOracleOfTheTwinsCanFail(t *testing.T) {
	const seedLimit = 1000
	tests := []struct {
		bug           plantedBug
		operation     operation
		ending        string // a name in endings
		wantViolation string // a part of the oracle's message
		firstSeed     uint64 // shortens a long search
	}{
		{
			bug: hideErasedLogs, operation: opOperatorDeletion, ending: "resuming",
			wantViolation: "promises the logs",
		},
		{
			bug: hideErasedOffsets, operation: opOperatorDeletion, ending: "resuming",
			wantViolation: "promises the offsets",
		},
		{
			bug: withdrawAnyDeletion, operation: opInheritedBlockedDeletion, ending: "quitting",
			wantViolation: "is withdrawn after its logs",
		},
		{
			bug: withdrawAnyDeletion, operation: opDeletionByZnode, ending: "quitting",
			wantViolation: "the request of a client is withdrawn",
		},
		{
			bug: keepDeletions, operation: opOperatorDeletion, ending: "the timer",
			wantViolation: "deleted without a keypress",
		},
		{
			bug: keepDeletions, operation: opDeletionByZnode, ending: "abandoning",
			wantViolation: "although its deletion was abandoned",
		},
		{
			bug: restoreMarkers, operation: opOperatorDeletion, ending: "abandoning",
			wantViolation: "is still being deleted",
		},
		{
			bug: keepReassignments, operation: opReassignment, ending: "abandoning",
			wantViolation: "although it was to return",
		},
		{
			bug: keepUncleanEnabled, operation: opOfflineReassignment, ending: "abandoning",
			wantViolation: "were to be prevented",
			firstSeed:     267,
		},
		{
			bug: refuseNobody, operation: opDeletion, ending: "abandoning",
			wantViolation: "but its client was told",
		},
		{
			bug: refuseNobody, operation: opReassignment, ending: "abandoning",
			wantViolation: "but its client was told",
		},
		{
			bug: refuseNobody, operation: opPreferredElection, ending: "abandoning",
			wantViolation: "but its client was told",
		},
		{
			bug: refuseNobody, operation: opUncleanElection, ending: "the timer",
			wantViolation: "but its client was told",
		},
		{
			bug: refuseEverybody, operation: opDeletion, ending: "quitting",
			wantViolation: "a client is refused",
		},
		{
			bug: ignoreFailedBrokers, operation: opOperatorDeletion, ending: "quitting",
			wantViolation: "and after a crash",
		},
		{
			bug: restoreFullISR, operation: opUncleanElection, ending: "quitting",
			wantViolation: "although it lacks records",
		},
		{
			bug: takeOutdatedSteps, operation: opUncleanFailover, ending: "the timer",
			wantViolation: "although a broker of the ISR",
		},
		{
			bug: takeOutdatedSteps, operation: opUncleanFailover, ending: "the timer",
			wantViolation: "although that is forbidden",
			firstSeed:     66,
		},
	}
	for _, tt := range tests {
		t.Run(tt.operation.name+": "+tt.wantViolation, func(t *testing.T) {
			end := endings[slices.IndexFunc(endings, func(e ending) bool { return e.name == tt.ending })]

			for seed := tt.firstSeed; seed < seedLimit; seed++ {
				_, violations := compareTwins(t, seed, tt.operation, end, tt.bug)
				if strings.Contains(strings.Join(violations, "\n"), tt.wantViolation) {
					t.Logf("found with seed %d", seed)
					return
				}
			}
			t.Errorf("no seed from %d to %d caused the violation %q", tt.firstSeed, seedLimit-1, tt.wantViolation)
		})
	}
}

// A plantedBug makes kstate misbehave, by changing a twin or its session's options before the session starts.
type plantedBug func(*twin, *debugger.Options)

// Bugs in what kstate tells the operator about the paused request.

func hideErasedLogs(tw *twin, _ *debugger.Options) {
	tw.alterOffer = func(request *model.HeldRequest) {
		request.TooLate = ""
		request.Withdrawal.Deletions = []string{tw.partition.Topic}
	}
}

func hideErasedOffsets(tw *twin, _ *debugger.Options) {
	tw.alterOffer = func(request *model.HeldRequest) { request.Lost = "" }
}

// Bugs in what kstate undoes when it drops a step, that is, starts a new epoch instead of taking the step.

var (
	ignoreFailedBrokers = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Withdraw.Gone = nil })
	keepDeletions       = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Withdraw.Deletions = nil })
	keepReassignments   = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Withdraw.Reassignments = nil })
	keepUncleanEnabled  = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Withdraw.ForbidUnclean = nil })
	refuseNobody        = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Refuse = nil })
	refuseEverybody     = alterDrop(func(tw *twin, drop *model.StepDropped) { drop.Refuse = tw.partitions })

	withdrawAnyDeletion = alterDrop(func(tw *twin, drop *model.StepDropped) {
		drop.Withdraw.Deletions = []string{tw.partition.Topic}
	})
	restoreFullISR = alterDrop(func(tw *twin, drop *model.StepDropped) {
		replicas := tw.originalReplicas
		drop.Withdraw.Leaders = []model.FormerLeader{{TopicPartition: tw.partition, Leader: replicas[0], ISR: replicas}}
	})
)

// alterDrop returns a bug that alters each drop before the oracles and the engine see it.
func alterDrop(alter func(*twin, *model.StepDropped)) plantedBug {
	return func(tw *twin, options *debugger.Options) {
		checkDrop := options.Dropping
		options.Dropping = func(drop *hold.Drop) {
			tw.withLock(func() { alter(tw, &drop.Input) })
			checkDrop(drop)
		}
	}
}

// Other bugs.

// takeOutdatedSteps applies the lab's rules, under which no step is dropped automatically.
func takeOutdatedSteps(_ *twin, options *debugger.Options) { options.Mode = model.LabMode }

func restoreMarkers(tw *twin, options *debugger.Options) {
	options.Env = markerRestorer{tw.twinCluster}
}

// A markerRestorer lets the controller delete a topic's znode under /admin/delete_topics, but puts it back
// if the topic still exists.
type markerRestorer struct{ *twinCluster }

func (c markerRestorer) Perform(step model.Step) model.Result {
	result := c.twinCluster.Perform(step)
	call, ok := step.(*model.Call)
	if !ok || call.Ops[0].Kind != model.OpDelete {
		return result
	}

	path := call.Ops[0].Path
	c.withLock(func() {
		if ref := model.ParsePath(path); ref.Kind == model.DeleteTopicZnode && c.topicExists(ref.Topic) {
			c.store.Apply(0, server.Create(path, nil, 0))
		}
	})
	return result
}

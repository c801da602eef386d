package debugger_test

import (
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/hold"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// An oracle, a check of the twin test (see twin_test.go), protects nothing if it can't fail. For each of the
// rules in twin_rules_test.go, this test plants a bug by tampering with kstate's options or output. It then
// tries seeds until a round reports that rule as broken.
func TestEachOracleOfTheTwinsCanFail(t *testing.T) {
	const seedLimit = 1000
	tests := []struct {
		bug        plantedBug
		operation  operation   // the work in which the controller is paused
		ending     func(*twin) // how the pause ends
		wantBroken rule
		firstSeed  uint64 // if few seeds expose the bug, one that is known to, which saves the search
	}{
		{
			bug: hideErasedLogs, operation: opOperatorDeletion, ending: (*twin).resume,
			wantBroken: noOfferOfErasedLogs,
		},
		{
			bug: hideErasedOffsets, operation: opOperatorDeletion, ending: (*twin).resume,
			wantBroken: noOfferOfErasedOffsets,
		},
		{
			bug: withdrawAnyDeletion, operation: opInheritedBlockedDeletion, ending: (*twin).quit,
			wantBroken: noAbandonmentTooLate,
		},
		{
			bug: withdrawAnyDeletion, operation: opDeletionByZnode, ending: (*twin).quit,
			wantBroken: clientRequestsSurvive,
		},
		{
			bug: takeOutdatedSteps, operation: opOperatorDeletion, ending: (*twin).resumeInSlowMotion,
			wantBroken: erasureNeedsConsent,
		},
		{
			bug: keepDeletions, operation: opDeletionByZnode, ending: (*twin).abandon,
			wantBroken: topicSurvives,
		},
		{
			bug: restoreMarkers, operation: opOperatorDeletion, ending: (*twin).abandon,
			wantBroken: abandonmentIsReal,
		},
		{
			bug: keepReassignments, operation: opReassignment, ending: (*twin).abandon,
			wantBroken: replicasAreRolledBack,
		},
		{
			bug: keepUncleanEnabled, operation: opOfflineReassignment, ending: (*twin).abandon,
			wantBroken: uncleanIsPrevented,
			firstSeed:  267,
		},
		{
			bug: refuseNobody, operation: opDeletion, ending: (*twin).abandon,
			wantBroken: clientIsRefused,
		},
		{
			bug: refuseNobody, operation: opReassignment, ending: (*twin).abandon,
			wantBroken: clientIsRefused,
		},
		{
			bug: refuseNobody, operation: opPreferredElection, ending: (*twin).abandon,
			wantBroken: clientIsRefused,
		},
		{
			bug: refuseNobody, operation: opUncleanElection, ending: (*twin).walkAway,
			wantBroken: clientIsRefused,
		},
		{
			bug: refuseEverybody, operation: opDeletion, ending: (*twin).quit,
			wantBroken: refusalHasReason,
		},
		{
			bug: ignoreFailedBrokers, operation: opOperatorDeletion, ending: (*twin).quit,
			wantBroken: noWorseThanCrash,
		},
		{
			bug: restoreFullISR, operation: opUncleanElection, ending: (*twin).quit,
			wantBroken: isrGainsOnlyInSync,
		},
		{
			bug: takeOutdatedSteps, operation: opUncleanFailover, ending: (*twin).walkAway,
			wantBroken: uncleanOnlyIfNeeded,
		},
		{
			bug: takeOutdatedSteps, operation: opUncleanFailover, ending: (*twin).walkAway,
			wantBroken: uncleanOnlyIfAllowed,
			firstSeed:  66,
		},
	}
	for _, tt := range tests {
		t.Run(tt.operation.name+": "+string(tt.wantBroken), func(t *testing.T) {
			for seed := tt.firstSeed; seed < seedLimit; seed++ {
				_, violations := compareTwins(t, seed, tt.operation, tt.ending, tt.bug)
				if violations.includes(tt.wantBroken) {
					t.Logf("found with seed %d", seed)
					return
				}
			}
			t.Errorf("no seed from %d to %d broke the rule that %s", tt.firstSeed, seedLimit-1, tt.wantBroken)
		})
	}
}

// A plantedBug makes kstate misbehave, by changing a twin or its session's options before the session starts.
type plantedBug func(*twin, *debugger.Options)

func noBug(*twin, *debugger.Options) {}

// Bugs in what kstate tells the operator about the paused request.

// hideErasedLogs always offers to abandon the topic's deletion, and never says that it is too late.
func hideErasedLogs(tw *twin, _ *debugger.Options) {
	tw.alterOffer = func(request *frame.HeldRequest) {
		request.TooLate = ""
		request.Withdrawal.Deletions = []string{tw.partition.Topic}
	}
}

// hideErasedOffsets omits the warning about what the deletion has already destroyed.
func hideErasedOffsets(tw *twin, _ *debugger.Options) {
	tw.alterOffer = func(request *frame.HeldRequest) { request.Lost = "" }
}

// Bugs in what kstate undoes when it drops a step, that is, starts a new epoch instead of taking the step.

var (
	// Brokers that failed during the pause stay in the ISRs.
	ignoreFailedBrokers = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Withdraw.Gone = nil })

	// Requests that should be withdrawn stay in ZooKeeper, where the new epoch finds them.
	keepDeletions     = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Withdraw.Deletions = nil })
	keepReassignments = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Withdraw.Reassignments = nil })

	// Unclean elections stay enabled, although the operator asked to prevent them.
	keepUncleanEnabled = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Withdraw.ForbidUnclean = nil })

	// Refuse lists the partitions whose waiting clients get POLICY_VIOLATION, so that they won't retry.
	refuseNobody    = alterDrop(func(_ *twin, drop *model.StepDropped) { drop.Refuse = nil })
	refuseEverybody = alterDrop(func(tw *twin, drop *model.StepDropped) { drop.Refuse = tw.cluster.partitions })

	// The topic's deletion is withdrawn, whoever requested it and however far it has got.
	withdrawAnyDeletion = alterDrop(func(tw *twin, drop *model.StepDropped) {
		drop.Withdraw.Deletions = []string{tw.partition.Topic}
	})

	// All replicas are put back in the ISR, even those that lack records.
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
			tw.cluster.withLock(func() { alter(tw, &drop.Input) })
			checkDrop(drop)
		}
	}
}

// Other bugs.

// takeOutdatedSteps applies the rules for a simulated cluster, where a step is taken even if it has become harmful.
func takeOutdatedSteps(_ *twin, options *debugger.Options) { options.Mode = frame.LabMode }

// restoreMarkers makes the withdrawal of a deletion fail unnoticed.
func restoreMarkers(tw *twin, options *debugger.Options) {
	options.Env = markerRestorer{tw.cluster}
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
		if ref := znode.ParsePath(path); ref.Kind == znode.DeleteTopicKind && c.topicExists(ref.Topic) {
			c.store.Apply(noZKSession, server.Create(path, nil, 0))
		}
	})
	return result
}

//go:build real

package remedies_test

import (
	"slices"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model/finding"
)

// kstate labels a remedy as a fix only if its kind is in rules.TestedKinds. Each such kind needs a
// proof: a function that breaks a real cluster of three brokers, follows the remedy as printed while a
// producer runs, and leaves the cluster healthy. The proofs are in proofs_*_test.go. A typical one:
//
//	// Create a topic with default configs on brokers 3 and 1, and keep producing to it.
//	producer := createTopicWithProducer(op, "orders", onBrokers(3, 1))
//	op.Stop(3)
//
//	// Wait until "kstate why broker 3" has this remedy and this finding, carry out the remedy, and
//	// wait until the finding is gone.
//	remedy := op.ApplyRemedy(rules.StartBroker, rules.BrokerDown, "broker 3")
//
//	// Check that writes succeed, also after a leader change, and that no record was lost unless the
//	// remedy announced it. Then delete the topic.
//	op.CheckRecovered(producer, remedy)

// These kinds of remedies consist of two steps.
var (
	cancelDeletionThenStartBroker    = rules.JoinRemedyKinds(rules.CancelDeletion, rules.StartBroker)
	disableUncleanThenStartBroker    = rules.JoinRemedyKinds(rules.DisableUnclean, rules.StartBroker)
	startBrokerThenCancelMove        = rules.JoinRemedyKinds(rules.StartBroker, rules.CancelMove)
	reorderThenElectUnclean          = rules.JoinRemedyKinds(rules.ReorderReplicas, rules.ElectUnclean)
	electUncleanThenStartEmptyBroker = rules.JoinRemedyKinds(rules.ElectUnclean, rules.StartEmptyBroker)
	moveControllerThenRestartBroker  = rules.JoinRemedyKinds(rules.MoveController, rules.RestartBroker)
	moveControllerThenRecreateTopic  = rules.JoinRemedyKinds(rules.MoveController, rules.RecreateTopic)
	removeLogsThenMoveController     = rules.JoinRemedyKinds(rules.RemoveLogs, rules.MoveController)
)

type remedyKinds = []finding.RemedyKind

// proofs run in this order, on one cluster.
var proofs = []struct {
	name      string
	run       func(op *realtest.Operator)
	wantKinds remedyKinds // the remedies that run passes to op.ApplyRemedy, in order
}{
	{"lost-watch", proveLostWatch, remedyKinds{rules.MoveController}},
	{"throttle", proveThrottle, remedyKinds{rules.RemoveThrottle}},
	{"slow-move", proveSlowMove, remedyKinds{rules.AwaitMove, rules.RemoveThrottle}},
	{"few-replicas", proveFewReplicas, remedyKinds{rules.AddReplicas}},
	{"no-safe-order", proveNoSafeOrder, remedyKinds{disableUncleanThenStartBroker}},
	{"stuck-moves", proveStuckMoves, remedyKinds{
		rules.CancelMove, rules.ReplaceMove, rules.LowerMinISR, startBrokerThenCancelMove,
	}},
	{"broker-down", proveBrokerDown, remedyKinds{rules.StartBroker, rules.ElectPreferred}},
	{"uneven", proveUneven, remedyKinds{rules.BalanceLeaders}},
	{"lost-disk", proveLostDisk, remedyKinds{rules.StartEmptyBroker}},
	{"last-copy", proveLastCopy, remedyKinds{
		rules.ElectUnclean, reorderThenElectUnclean, electUncleanThenStartEmptyBroker,
	}},
	{"removed-state", proveRemovedState, remedyKinds{moveControllerThenRestartBroker}},
	{"earlier-topic", proveEarlierTopic, remedyKinds{moveControllerThenRecreateTopic, removeLogsThenMoveController}},
	{"offsets-marked", proveOffsetsMarked, remedyKinds{rules.CancelDeletion, cancelDeletionThenStartBroker}},
	{"marker-removed", proveMarkerRemoved, remedyKinds{cancelDeletionThenStartBroker}},
	{"marker-removed-after-a-failover", proveMarkerRemovedAfterFailover, remedyKinds{cancelDeletionThenStartBroker}},
	{"restored", proveRestored, nil},
}

func TestEveryTestedRemedyHasAProof(t *testing.T) {
	var proven remedyKinds
	for _, proof := range proofs {
		proven = append(proven, proof.wantKinds...)
	}

	for _, kind := range rules.TestedKinds {
		if !slices.Contains(proven, kind) {
			t.Errorf("%s is in rules.TestedKinds, but has no entry in proofs", kind)
		}
	}
}

// TestRealRemediesHold runs all proofs.
func TestRealRemediesHold(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{BrokerConf: map[string]string{
		"offsets.topic.replication.factor": "3",
		"offsets.topic.num.partitions":     "1",
		"replica.fetch.backoff.ms":         "200",
	}})
	tools := jars.StartToolbox(t)

	for _, proof := range proofs {
		passed := t.Run(proof.name, func(t *testing.T) {
			op := newOperator(t, c, jars)
			op.Tools = tools
			proof.run(op)
			if !slices.Equal(op.AppliedRemedies, proof.wantKinds) {
				t.Errorf("followed remedies %q, want %q", op.AppliedRemedies, proof.wantKinds)
			}
		})
		if !passed {
			return // the cluster may be broken
		}
	}
}

package debugger_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// The operator steps into a topic's deletion, and stops at a random step. While brokers lag, die or return,
// kstate is killed or loses its role. What becomes of the topic must depend only on whether the operator had
// confirmed the loss of its logs. This test uses one cluster of the twin test (see twin_test.go).
func TestOnlyConfirmedDeletionOutlivesKstate(t *testing.T) {
	const normalRun, thoroughRun, sweep = 40, 120, 300
	exits := []func(*twin){(*twin).kill, (*twin).loseControllerZnode, (*twin).loseRoleToRival, (*twin).loseZooKeeperSession}

	kept, deleted := 0, 0
	for seed := range rounds.Tiered(normalRun, thoroughRun, sweep) {
		synctest.Test(t, func(t *testing.T) {
			tw := newTwin(t, uint64(seed), opOperatorDeletion, noBug)
			topic := tw.partition.Topic
			var wasConfirmed bool
			tw.runPause(func(tw *twin) {
				wasConfirmed = tw.checkWrittenOnlyIfConfirmed(topic)
				exits[seed%len(exits)](tw)
			})

			// A client's own request decides for itself, and so does the removal of a marker.
			if slices.ContainsFunc(tw.changesDuringPause, func(c clusterChange) bool { return c.affectsRequests }) {
				return
			}
			if wasConfirmed {
				deleted++
				tw.checkGone(topic)
			} else {
				kept++
				tw.checkWhole(topic)
			}

			for _, v := range tw.cluster.violations {
				t.Errorf("broke the rule that %s: %s", v.rule, v.details)
			}
			if t.Failed() {
				t.Logf("seed %d:\n%s", seed, strings.Join(tw.trace, "\n"))
			}
		})
	}
	if kept == 0 || deleted == 0 {
		t.Errorf("the seeds kept %d topics and deleted %d, want some of each", kept, deleted)
	}
}

// checkWrittenOnlyIfConfirmed checks that ZooKeeper shows nothing of an unconfirmed deletion of topic.
func (tw *twin) checkWrittenOnlyIfConfirmed(topic string) (wasConfirmed bool) {
	c := tw.cluster
	c.withLock(func() {
		wasConfirmed = slices.Contains(c.operator.confirmedTopics, topic)
		if c.awaitsConsent(topic) && c.isMarkedForDeletion(topic) {
			tw.t.Errorf("%s is marked for deletion, although the operator has not confirmed that", topic)
		}
	})
	return wasConfirmed
}

func (tw *twin) checkGone(topic string) {
	if tw.outcomes[model.TP(topic, 0)].exists {
		tw.t.Errorf("%s exists, although the operator has confirmed its deletion", topic)
	}
}

// checkWhole checks that each partition of topic has a leader with all the acknowledged records.
func (tw *twin) checkWhole(topic string) {
	for tp, got := range tw.outcomes {
		mayLoseRecords := got.hadUncleanElection || slices.Contains(tw.unprotectedPartitions, tp)
		isWhole := got.exists && !got.offline && (got.lostRecords == 0 || mayLoseRecords)
		if tp.Topic == topic && !isWhole {
			tw.t.Errorf("%s has %+v, although the operator has not confirmed its deletion", tp, got)
		}
	}
}

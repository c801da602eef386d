package app_test

import (
	"fmt"

	"kstate/model"
	"kstate/model/frame"
)

// These checks compare an election in an electionLab (lab_elect_helpers_test.go) with its preview,
// with ZooKeeper and with the brokers. For example:
//
//	run := l.previewAndElect(model.PreferredStrategy, orders0)
//	l.checkSkipped(run, model.ErrElectionNotNeeded)

// An electionRun is an election of one partition that has been previewed and then run.
type electionRun struct {
	tp            model.TopicPartition
	before        model.LeaderAndIsr // from the state znode
	earlierEvents int                // how many broker events preceded the election
	predicted     model.PreviewResult
	actual        electionEffect
}

func (l electionLab) previewAndElect(strategy model.Strategy, tp model.TopicPartition) electionRun {
	l.T.Helper()
	run := electionRun{tp: tp, before: l.State(tp).LeaderAndIsr, earlierEvents: l.EventCount()}

	preview := l.preview(strategy, partitionScope(tp))
	mustEqual(l.T, "partitions in the preview", preview.Total, 1)
	mustEqual(l.T, "results in the preview", len(preview.Results), 1)
	run.predicted = preview.Results[0]

	run.actual = l.elect(strategy, partitionScope(tp), tp)
	return run
}

// checkSkipped checks that the election changed nothing, and that its preview gave the reason.
func (l electionLab) checkSkipped(run electionRun, wantError model.KafkaError) {
	t := l.T
	t.Helper()
	checkEqual(t, "previewed error", run.predicted.Error, wantError)
	checkEqual(t, "previewed new state", run.predicted.Verdict.New, nil)
	if run.predicted.Why == "" {
		t.Errorf("the preview of the election of %s gives no reason", run.tp)
	}

	checkEqual(t, "new state", run.actual.verdict.New, nil)
	checkEqual(t, "version of the state znode", l.State(run.tp).PartitionEpoch, run.before.PartitionEpoch)
}

// wantElection is the expected result of a successful election.
type wantElection struct {
	leader   int32
	isr      []int32
	recovery model.RecoveryState
	unclean  bool
	sentTo   []int32 // the live brokers that get a LeaderAndIsr request
}

// checkElected checks that the election succeeded as previewed, and that the cluster knows its result.
func (l electionLab) checkElected(run electionRun, want wantElection) {
	l.T.Helper()
	l.checkControllerResult(run, want)
	l.checkPreviewWasRight(run)
	l.checkClusterHasResult(run, want)
}

// checkControllerResult checks that the controller wrote and sent the wanted state, with new epochs.
func (l electionLab) checkControllerResult(run electionRun, want wantElection) {
	t := l.T
	t.Helper()
	got := run.actual
	mustEqual(t, "the election included the partition", got.included, true)
	checkEqual(t, "leader", got.written.Leader, want.leader)
	checkEqual(t, "ISR", got.written.ISR, want.isr)
	checkEqual(t, "recovery state", got.written.Recovery, want.recovery)
	checkEqual(t, "unclean", got.verdict.Unclean, want.unclean)
	checkEqual(t, "leader epoch", got.written.LeaderEpoch, run.before.LeaderEpoch+1)
	checkEqual(t, "partition epoch", got.written.PartitionEpoch, run.before.PartitionEpoch+1)
	checkEqual(t, "controller epoch", got.written.ControllerEpoch, l.Frame().View.Epoch)
	checkEqual(t, "brokers that were sent LeaderAndIsr", got.sentTo, want.sentTo)
}

func (l electionLab) checkPreviewWasRight(run electionRun) {
	t := l.T
	t.Helper()
	predicted := run.predicted
	got := run.actual
	if predicted.Error != model.ErrNone || predicted.Verdict.New == nil {
		t.Fatalf("preview: got %s (%s), want a new leader", predicted.Error, predicted.Why)
	}
	mustEqual(t, "old leader in the preview", predicted.OldLeader, run.before.Leader)
	checkEqual(t, "previewed leader", predicted.Verdict.New.Leader, got.written.Leader)
	checkEqual(t, "previewed ISR", predicted.Verdict.New.ISR, got.written.ISR)
	checkEqual(t, "previewed leader epoch", predicted.Verdict.New.LeaderEpoch, got.written.LeaderEpoch)
	checkEqual(t, "previewed recovery state", predicted.Verdict.New.Recovery, got.written.Recovery)
	checkEqual(t, "previewed as unclean", predicted.Verdict.Unclean, got.verdict.Unclean)
	checkEqual(t, "previewed recipients", predicted.Verdict.Recipients, got.verdict.Recipients)
}

// checkClusterHasResult checks that ZooKeeper and the brokers have the new leader.
func (l electionLab) checkClusterHasResult(run electionRun, want wantElection) {
	t := l.T
	t.Helper()
	leaderEpoch := run.actual.written.LeaderEpoch

	stored := l.State(run.tp)
	checkEqual(t, "leader in ZooKeeper", stored.Leader, want.leader)
	checkEqual(t, "leader epoch in ZooKeeper", stored.LeaderEpoch, leaderEpoch)

	for _, id := range want.sentTo {
		l.Await(fmt.Sprintf("broker %d knows the new leader", id), func(*frame.Frame) bool {
			replica, found := l.Cluster().Cluster().Broker(id).Snapshot().Find(run.tp)
			return found && replica.Leader == want.leader && replica.LeaderEpoch >= leaderEpoch
		})
	}
	l.AwaitSettled()
	recipients := l.LeaderAndISRRecipients(run.earlierEvents, run.tp, leaderEpoch)
	checkEqual(t, "brokers that received LeaderAndIsr", recipients, want.sentTo)
}

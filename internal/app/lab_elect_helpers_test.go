package app_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// An electionLab is a lab in which the operator previews and runs leader elections. Its two main
// checks do both, and compare the results with ZooKeeper and the brokers:
//
//	l.checkElects(model.PreferredStrategy, orders0, wantElection{leader: 1, ...})
//	l.checkSkips(model.PreferredStrategy, orders0, model.ErrElectionNotNeeded)
type electionLab struct{ *labtest.Lab }

// startElectionLab starts a lab and waits until its default topics are online.
func startElectionLab(t *testing.T, brokers int) electionLab {
	l := electionLab{labtest.StartWithScreen(t, lab.Options{Brokers: brokers})}
	l.AwaitDefaultTopics()
	return l
}

func partitionScope(tp model.TopicPartition) model.Scope {
	return model.Scope{Subject: model.Subject{Kind: model.PartitionSubject, Topic: tp.Topic, Partition: tp.Partition}}
}

// restartBroker crashes and restarts a broker, so that it loses its leaderships.
func (l electionLab) restartBroker(id int32) {
	l.T.Helper()
	l.KillAndExpire(id)
	l.RestartBroker(id)
}

// awaitISR waits until the ISR of tp has the given sorted members, and the controller has settled.
func (l electionLab) awaitISR(tp model.TopicPartition, want []int32) {
	l.T.Helper()
	l.Await(fmt.Sprintf("the ISR of %s is %v", tp, want), func(f *model.Frame) bool {
		current := f.View.Leadership(tp)
		return current != nil && slices.Equal(slices.Sorted(slices.Values(current.ISR)), want) && labtest.Idle(f)
	})
	l.AwaitSettled()
}

// preview returns the predicted result of an election, without running it.
func (l electionLab) preview(strategy model.Strategy, scope model.Scope) *model.ElectionPreview {
	l.T.Helper()
	previous := l.Frame().Preview
	l.Press(model.PreviewElection{Strategy: strategy, Scope: scope})
	frame := l.Await("the preview is shown", func(f *model.Frame) bool {
		if f.Preview == nil || isSamePreview(f.Preview, previous) {
			return false
		}
		return f.Preview.Strategy == strategy && f.Preview.Scope == scope
	})
	return frame.Preview
}

// isSamePreview reports whether preview is previous, or one of the shallow copies of it that are
// made when brokers respond. previous may be nil.
func isSamePreview(preview, previous *model.ElectionPreview) bool {
	if previous == nil || len(preview.Results) == 0 || len(previous.Results) == 0 {
		return preview == previous
	}
	return &preview.Results[0] == &previous.Results[0]
}

// An electionEffect is what an election did to one partition, according to the controller's history.
type electionEffect struct {
	included bool // the election considered the partition
	verdict  model.Verdict
	written  model.LeaderIsrAndControllerEpoch // the new state in ZooKeeper
	sentTo   []int32                           // the brokers that got it in a LeaderAndIsr request, sorted
}

func isManualElection(event model.Event) bool { return event.State() == model.StateManualLeaderBalance }

// elect runs an election and returns its effect on tp.
func (l electionLab) elect(strategy model.Strategy, scope model.Scope, tp model.TopicPartition) electionEffect {
	l.T.Helper()
	from := historyPosition(l.Lab)
	l.Do(model.RunElection{Strategy: strategy, Scope: scope})
	frame := awaitEventEnd(l.Lab, "the election has ended", from, isManualElection)
	return lastElectionEffect(&frame, from, tp)
}

// lastElectionEffect returns the effect on tp of the operator's last election after a history position.
func lastElectionEffect(frame *model.Frame, from uint64, tp model.TopicPartition) electionEffect {
	var effect electionEffect
	for _, step := range stepsOfLastEvent(frame, from, isManualElection) {
		switch step := step.(type) {
		case *model.Elect:
			if step.TopicPartition == tp {
				effect.included = true
				effect.verdict = step.Verdict
			}
		case *model.MovePartition:
			if step.TopicPartition == tp {
				effect.written = *step.Leadership
			}
		case *model.Send:
			if announcesLeader(step, tp, effect.written.LeaderEpoch) {
				effect.sentTo = append(effect.sentTo, step.Broker)
			}
		}
	}
	slices.Sort(effect.sentTo)
	return effect
}

// announcesLeader reports whether the step sends a LeaderAndIsr request with the given epoch of tp,
// other than for a new replica.
func announcesLeader(send *model.Send, tp model.TopicPartition, leaderEpoch int32) bool {
	req, ok := send.Request.(*model.LeaderAndIsrRequest)
	return ok && slices.ContainsFunc(req.Entries, func(entry model.LeaderAndIsrEntry) bool {
		return entry.TopicPartition == tp && entry.Leadership.LeaderEpoch == leaderEpoch && !entry.IsNew
	})
}

// wantElection is the expected result of a successful election.
type wantElection struct {
	leader   int32
	isr      []int32
	recovery model.RecoveryState
	unclean  bool
	sentTo   []int32 // the live brokers that get a LeaderAndIsr request
}

// checkElects previews and runs an election that must succeed for tp.
func (l electionLab) checkElects(strategy model.Strategy, tp model.TopicPartition, want wantElection) {
	t := l.T
	t.Helper()
	before := l.State(tp)
	earlierEvents := l.EventCount()

	preview := l.preview(strategy, partitionScope(tp))
	mustEqual(t, "partitions in the preview", preview.Total, 1)
	mustEqual(t, "results in the preview", len(preview.Results), 1)
	predicted := preview.Results[0]
	if predicted.Error != model.ErrNone || predicted.Verdict.New == nil {
		t.Fatalf("preview: got %s (%s), want a new leader", predicted.Error, predicted.Why)
	}
	mustEqual(t, "old leader in the preview", predicted.OldLeader, before.Leader)

	// The controller writes and sends the wanted state, with new epochs.
	got := l.elect(strategy, partitionScope(tp), tp)
	mustEqual(t, "the election included the partition", got.included, true)
	checkEqual(t, "leader", got.written.Leader, want.leader)
	checkEqual(t, "ISR", got.written.ISR, want.isr)
	checkEqual(t, "recovery state", got.written.Recovery, want.recovery)
	checkEqual(t, "unclean", got.verdict.Unclean, want.unclean)
	checkEqual(t, "leader epoch", got.written.LeaderEpoch, before.LeaderEpoch+1)
	checkEqual(t, "partition epoch", got.written.PartitionEpoch, before.PartitionEpoch+1)
	checkEqual(t, "controller epoch", got.written.ControllerEpoch, l.Frame().View.Epoch)
	checkEqual(t, "brokers that were sent LeaderAndIsr", got.sentTo, want.sentTo)

	// The preview predicted that.
	checkEqual(t, "previewed leader", predicted.Verdict.New.Leader, got.written.Leader)
	checkEqual(t, "previewed ISR", predicted.Verdict.New.ISR, got.written.ISR)
	checkEqual(t, "previewed leader epoch", predicted.Verdict.New.LeaderEpoch, got.written.LeaderEpoch)
	checkEqual(t, "previewed recovery state", predicted.Verdict.New.Recovery, got.written.Recovery)
	checkEqual(t, "previewed as unclean", predicted.Verdict.Unclean, got.verdict.Unclean)
	checkEqual(t, "previewed recipients", predicted.Verdict.Recipients, got.verdict.Recipients)

	// ZooKeeper and the brokers really have it.
	leaderEpoch := got.written.LeaderEpoch
	stored := l.State(tp)
	checkEqual(t, "leader in ZooKeeper", stored.Leader, want.leader)
	checkEqual(t, "leader epoch in ZooKeeper", stored.LeaderEpoch, leaderEpoch)
	for _, id := range want.sentTo {
		l.Await(fmt.Sprintf("broker %d knows the new leader", id), func(*model.Frame) bool {
			replica, found := l.Cluster().Cluster().Broker(id).Snapshot().Find(tp)
			return found && replica.Leader == want.leader && replica.LeaderEpoch >= leaderEpoch
		})
	}
	l.AwaitSettled()
	checkEqual(t, "brokers that received LeaderAndIsr", l.LeaderAndISRRecipients(earlierEvents, tp, leaderEpoch), want.sentTo)
}

// checkSkips previews and runs an election that must leave tp unchanged, for the given reason.
func (l electionLab) checkSkips(strategy model.Strategy, tp model.TopicPartition, wantError model.KafkaError) {
	t := l.T
	t.Helper()

	// Otherwise the leader could change the state znode during the check.
	l.Await("no replica is about to join the ISR", func(f *model.Frame) bool {
		return labtest.Idle(f) && !isrWillExpand(f.View, tp)
	})
	l.AwaitSettled()
	before := l.State(tp)

	predicted := l.preview(strategy, partitionScope(tp)).Results[0]
	checkEqual(t, "previewed error", predicted.Error, wantError)
	checkEqual(t, "previewed new state", predicted.Verdict.New, nil)
	if predicted.Why == "" {
		t.Errorf("the preview of the %s election of %s gives no reason", strategy, tp)
	}

	got := l.elect(strategy, partitionScope(tp), tp)
	checkEqual(t, "new state", got.verdict.New, nil)
	checkEqual(t, "version of the state znode", l.State(tp).PartitionEpoch, before.PartitionEpoch)
}

// isrWillExpand reports whether tp has a leader and a live replica outside the ISR.
func isrWillExpand(view *model.View, tp model.TopicPartition) bool {
	current := view.Leadership(tp)
	if current.Leader == model.NoLeader {
		return false
	}
	return slices.ContainsFunc(view.Assignment(tp).Replicas, func(id int32) bool {
		return view.Broker(id) != nil && !slices.Contains(current.ISR, id)
	})
}

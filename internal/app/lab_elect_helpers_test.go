package app_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// An electionLab is a lab in which the operator previews and runs leader elections. The checks of
// their results are in lab_elect_checks_test.go.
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

// crashAndRestart crashes and restarts a broker, so that it loses its leaderships.
func (l electionLab) crashAndRestart(id int32) {
	l.T.Helper()
	l.KillAndExpire(id)
	l.RestartBroker(id)
}

// awaitISR waits until the ISR of tp has the given sorted members, and the controller has settled.
func (l electionLab) awaitISR(tp model.TopicPartition, want []int32) {
	l.T.Helper()
	l.Await(fmt.Sprintf("the ISR of %s is %v", tp, want), func(f *frame.Frame) bool {
		current := f.View.Leadership(tp)
		if current == nil {
			return false
		}
		members := slices.Sorted(slices.Values(current.ISR))
		return slices.Equal(members, want) && labtest.Idle(f)
	})
	l.AwaitSettled()
}

// awaitStableISR waits until no replica is about to join the ISR of tp, so that its leader won't
// change the state znode during a check.
func (l electionLab) awaitStableISR(tp model.TopicPartition) {
	l.T.Helper()
	l.Await("no replica is about to join the ISR", func(f *frame.Frame) bool {
		return labtest.Idle(f) && !isrWillExpand(f.View, tp)
	})
	l.AwaitSettled()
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

// preview returns the predicted result of an election, without running it.
func (l electionLab) preview(strategy model.Strategy, scope model.Scope) *model.ElectionPreview {
	l.T.Helper()
	previous := l.Frame().Preview
	l.Press(command.PreviewElection{Strategy: strategy, Scope: scope})
	shown := l.Await("the preview is shown", func(f *frame.Frame) bool {
		if f.Preview == nil || isSamePreview(f.Preview, previous) {
			return false
		}
		return f.Preview.Strategy == strategy && f.Preview.Scope == scope
	})
	return shown.Preview
}

// isSamePreview reports whether preview is previous, which may be nil, or a copy of it. The session
// copies a preview when brokers respond, and the copies share their results.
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

// A finishedElection is the part of the controller's history in which an election ran.
type finishedElection struct {
	from  uint64      // the history's position before the election
	frame frame.Frame // after it
}

func (e finishedElection) effectOn(tp model.TopicPartition) electionEffect {
	return lastElectionEffect(&e.frame, e.from, tp)
}

func (e finishedElection) considered(tp model.TopicPartition) bool { return e.effectOn(tp).included }

// newLeader returns the leader of tp that the election wrote to ZooKeeper.
func (e finishedElection) newLeader(tp model.TopicPartition) int32 {
	return e.effectOn(tp).written.Leader
}

// runElection runs an election and waits until it has ended.
func (l electionLab) runElection(strategy model.Strategy, scope model.Scope) finishedElection {
	l.T.Helper()
	from := historyPosition(l.Lab)
	l.Do(command.RunElection{Strategy: strategy, Scope: scope})
	f := awaitEventEnd(l.Lab, "the election has ended", from, isManualElection)
	return finishedElection{from: from, frame: f}
}

// elect runs an election and returns its effect on tp.
func (l electionLab) elect(strategy model.Strategy, scope model.Scope, tp model.TopicPartition) electionEffect {
	l.T.Helper()
	return l.runElection(strategy, scope).effectOn(tp)
}

// eventsBegunBetween returns the text of each controller event that began between two frames.
func eventsBegunBetween(before, after *frame.Frame) (events []string) {
	for _, begin := range labtest.Steps[*model.Begin](after, labtest.LastPosition(before)) {
		events = append(events, begin.Event.Event.String())
	}
	return events
}

// lastElectionEffect returns the effect on tp of the operator's last election after a history position.
func lastElectionEffect(f *frame.Frame, from uint64, tp model.TopicPartition) electionEffect {
	var effect electionEffect
	for _, step := range stepsOfLastEvent(f, from, isManualElection) {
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

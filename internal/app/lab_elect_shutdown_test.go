package app_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The operator runs this election in an electionLab (lab_elect_helpers_test.go) for orders-0, which
// is on brokers 1, 2, 3: first while broker 1 is shutting down, and again after it has returned.
func TestControlledShutdownElection(t *testing.T) {
	t.Parallel()
	const strategy = model.ControlledShutdownStrategy
	l := startElectionLab(t, 3)

	// The shutdown itself already moves the leadership to broker 2.
	l.queueElectionBehindShutdown()
	shown := l.stepToElection()
	before := *shown.View.Leadership(orders0)
	mustEqual(t, "brokers shutting down", shown.View.ShuttingDown(), []int32{1})
	mustEqual(t, "leader after the shutdown", before.Leader, 2)
	mustEqual(t, "ISR after the shutdown", before.ISR, []int32{2, 3})

	// The election passes over broker 1, but still notifies it.
	predicted := l.preview(strategy, partitionScope(orders0)).Results[0]
	from := historyPosition(l.Lab)
	l.Continue()
	shown = l.Await("the election has sent its requests", func(f *frame.Frame) bool {
		effect := lastElectionEffect(f, from, orders0)
		return effect.included && len(effect.sentTo) == 3
	})
	got := lastElectionEffect(&shown, from, orders0)
	checkEqual(t, "leader", got.written.Leader, 2)
	checkEqual(t, "ISR", got.written.ISR, []int32{2, 3})
	checkEqual(t, "leader epoch", got.written.LeaderEpoch, before.LeaderEpoch+1)
	checkEqual(t, "brokers that were sent LeaderAndIsr", got.sentTo, allThreeBrokers)
	checkEqual(t, "previewed error", predicted.Error, model.ErrNone)
	checkEqual(t, "previewed verdict", predicted.Verdict.String(), got.verdict.String())
	checkEqual(t, "previewed recipients", predicted.Verdict.Recipients, allThreeBrokers)

	// When no broker is shutting down, the first replica wins and the ISR stays the same.
	l.Await("broker 1 is gone", func(f *frame.Frame) bool { return f.View.Broker(1) == nil && labtest.Idle(f) })
	l.RestartBroker(1)
	l.awaitISR(orders0, allThreeBrokers)
	isr := l.State(orders0).ISR
	run := l.previewAndElect(strategy, orders0)
	l.checkElected(run, wantElection{leader: 1, isr: isr, sentTo: allThreeBrokers})
}

// queueElectionBehindShutdown pauses the controller, and queues an election of orders-0 right behind
// broker 1's shutdown request, so that nothing comes between them.
func (l electionLab) queueElectionBehindShutdown() {
	l.T.Helper()
	l.Pause()
	l.Session().Submit(command.WithoutReply(command.ShutDownBroker{Broker: 1}))
	l.Await("the shutdown request has arrived", func(f *frame.Frame) bool { return isPausedAt(f, "ControlledShutdown") })
	l.Do(command.RunElection{Strategy: model.ControlledShutdownStrategy, Scope: partitionScope(orders0)})
	l.Await("the election is queued", func(f *frame.Frame) bool { return f.QueueLen >= 2 })
}

// stepToElection steps over events until the election is next.
func (l electionLab) stepToElection() frame.Frame {
	l.T.Helper()
	const maxEvents = 3
	var f frame.Frame
	for range maxEvents {
		f = l.Step(model.EventGrain)
		if isPausedAt(&f, "OperatorElection") {
			break
		}
	}
	return f
}

// isPausedAt reports whether the text of the controller's next step contains part.
func isPausedAt(f *frame.Frame, part string) bool {
	return f.PendingStep != nil && strings.Contains(f.PendingStep.String(), part)
}

package debugger

import (
	"errors"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/model"
)

// electionsNamed is how many partitions the result of an election names.
const electionsNamed = 3

// queueElection queues a leader election in the lab. A preferred election is sent as an ElectLeaders
// request so that it follows Kafka's code path. Scripted elections use kstate's own event instead,
// because a scenario's steps must stay the same across releases.
func (s *Session) queueElection(strategy model.Strategy, tps []model.TopicPartition, scripted bool) {
	var accepted []model.TopicPartition
	if strategy == model.PreferredStrategy && !scripted {
		// One partition without a readable state would fail the whole request. Whether the others need or find a leader
		// is left to the event, because those before it in the queue can change that.
		for _, r := range engine.Preview(s.opt.Engine.View(), model.NoIBP, strategy, tps, nil) {
			switch r.Error {
			case model.ErrNone, model.ErrElectionNotNeeded, model.ErrPreferredLeaderNotAvailable:
				accepted = append(accepted, r.TopicPartition)
			}
		}
	}
	if accepted == nil { // in a request, that would mean all partitions
		s.acceptNow(&model.OperatorElects{Strategy: strategy, Partitions: tps})
		return
	}
	s.sendRequest(&model.ElectLeaders{Type: model.PreferredElection, Partitions: accepted})
}

// reportElection shows which leaders changed if the event that just ended was an election requested
// by the operator. It also wakes any Ask call that is waiting for the election.
func (s *Session) reportElection(end *model.End) {
	e, _ := end.Event.Event.(*model.OperatorElection)
	asked, isRequest := end.Event.Event.(*model.ReplicaLeaderElection)
	if isRequest && asked.RequestID&hold.OperatorRequestBit != 0 && !s.opt.Mode.Plans() { // a plan reports its own result
		e = &model.OperatorElection{Strategy: model.PreferredStrategy, Partitions: asked.Request.Partitions}
	}
	if e == nil || errors.Is(end.Err, engine.ErrDropped) {
		return
	}
	failed := failedElections(s.history.Snapshot(), end.Event.Seq)
	level := model.Info
	if failed != nil {
		level = model.Warn
	}
	s.notify(level, electionResult(e, failed, s.hold.Begun(), s.opt.Engine.View()))
	if s.requests.electionWaiter != nil {
		close(s.requests.electionWaiter)
		s.requests.electionWaiter = nil
	}
}

// failedElections returns the partitions whose election failed during the most recent event in h.
// The caller must pass that event's sequence number. Partitions with no eligible leader are omitted
// because the election preview has already listed them.
func failedElections(h model.HistoryView, event uint64) (failed []model.TopicPartition) {
	for n := h.End() - 1; n >= h.First; n-- {
		r := h.Record(n)
		if begin, ok := r.Step.(*model.Begin); ok && begin.Event.Seq == event {
			break
		}
		if refusal, ok := r.Step.(*model.RefusePartition); ok && refusal.NoLeader == "" {
			failed = append(failed, refusal.TopicPartition)
		}
	}
	slices.Reverse(failed)
	return failed
}

// electionResult summarizes an election by comparing the leaders before and after it. Failures are
// mentioned first because the status line may truncate the text.
func electionResult(e *model.OperatorElection, failed []model.TopicPartition, before, after *model.View) string {
	var moved []model.TopicPartition
	for _, tp := range e.Partitions {
		if a, b := before.Partition(tp), after.Partition(tp); a != nil && b != nil && a.Leader() != b.Leader() {
			moved = append(moved, tp)
		}
	}
	slices.SortStableFunc(moved, func(a, b model.TopicPartition) int { return model.InternalLast(a.Topic, b.Topic) })
	switch {
	case failed != nil:
		return fmt.Sprintf("the election failed for %s; %s changed", model.FirstOf(failed, electionsNamed, ", "), model.Plural(len(moved), "leader"))
	case len(moved) == 0:
		return fmt.Sprintf("the %s election changed no leaders", e.Strategy)
	case len(moved) == 1:
		return fmt.Sprintf("1 leader changed: broker %d now leads %s", after.Partition(moved[0]).Leader(), moved[0])
	}
	return fmt.Sprintf("%d leaders changed: %s", len(moved), model.FirstOf(moved, electionsNamed, ", "))
}

package debugger

import (
	"errors"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/history"
)

// This file starts the leader elections that the operator asks for and reports their results. An
// election reaches the controller either as an ElectLeaders request, like a client's, or as kstate's
// own OperatorElects input.

// maxPartitionsNamed is how many partitions the result of an election mentions by name.
const maxPartitionsNamed = 3

// queueElection queues a leader election in the lab, kstate's simulated cluster. A preferred election
// is sent as an ElectLeaders request so that it follows Kafka's code path. Scripted elections use
// kstate's own event instead, because a scenario's steps must stay the same across releases.
func (s *Session) queueElection(strategy model.Strategy, partitions []model.TopicPartition, scripted bool) {
	if strategy == model.PreferredStrategy && !scripted {
		// A request with a nil list would mean all partitions, so it must not be sent.
		if requestable := requestablePartitions(s.opt.Engine.View(), partitions); requestable != nil {
			s.sendRequest(&model.ElectLeaders{Type: model.PreferredElection, Partitions: requestable})
			return
		}
	}
	s.acceptNow(&model.OperatorElects{Strategy: strategy, Partitions: partitions})
}

// requestablePartitions returns the partitions that can be included in a request for a preferred
// election, or nil. One partition without a readable state would fail the whole request.
func requestablePartitions(view *model.View, partitions []model.TopicPartition) []model.TopicPartition {
	var requestable []model.TopicPartition
	for _, result := range engine.Preview(view, model.NoIBP, model.PreferredStrategy, partitions, nil) {
		// Whether a partition needs or finds a leader is left to the election itself, because the
		// events ahead of it in the queue can change that.
		switch result.Error {
		case model.ErrNone, model.ErrElectionNotNeeded, model.ErrPreferredLeaderNotAvailable:
			requestable = append(requestable, result.TopicPartition)
		}
	}
	return requestable
}

// reportElection shows which leaders changed if the event that just ended was an election requested
// by the operator. It also wakes any Ask call that is waiting for the election.
func (s *Session) reportElection(end *model.End) {
	election := s.electionToReport(end.Event.Event)
	if election == nil || errors.Is(end.Err, engine.ErrDropped) {
		return
	}

	failed := failedElections(s.history.Snapshot(), end.Event.Seq)
	level := model.Info
	if failed != nil {
		level = model.Warn
	}
	before, after := s.hold.ViewAtEventStart(), s.opt.Engine.View()
	s.notify(level, describeElection(election, failed, before, after))

	if s.requests.electionWaiter != nil {
		close(s.requests.electionWaiter)
		s.requests.electionWaiter = nil
	}
}

// electionToReport returns the operator's election that event handles, or nil if there is nothing to report.
func (s *Session) electionToReport(event model.Event) *model.OperatorElection {
	switch event := event.(type) {
	case *model.OperatorElection:
		return event
	case *model.ReplicaLeaderElection:
		// On a real cluster, the request is part of a plan, which reports its own result.
		if isOperatorRequest(event.RequestID) && !s.opt.Mode.NeedsConfirmation() {
			return &model.OperatorElection{Strategy: model.PreferredStrategy, Partitions: event.Request.Partitions}
		}
	}
	return nil
}

// failedElections returns the partitions whose election failed during the most recent event in history.
// The caller must pass that event's sequence number. Partitions with no eligible leader are omitted
// because the election preview has already listed them.
func failedElections(records history.View, eventSeq uint64) (failed []model.TopicPartition) {
	for n := records.End() - 1; n >= records.First; n-- {
		step := records.Record(n).Step
		if begin, ok := step.(*model.Begin); ok && begin.Event.Seq == eventSeq {
			break
		}
		if refusal, ok := step.(*model.RefusePartition); ok && refusal.NoLeader == "" {
			failed = append(failed, refusal.TopicPartition)
		}
	}
	slices.Reverse(failed)
	return failed
}

// describeElection summarizes an election by comparing the leaders before and after it. Failures are
// mentioned first because the status line may truncate the text.
func describeElection(e *model.OperatorElection, failed []model.TopicPartition, before, after *model.View) string {
	moved := changedLeaders(e.Partitions, before, after)
	switch {
	case failed != nil:
		return fmt.Sprintf("the election failed for %s; %s changed",
			text.FirstOf(failed, maxPartitionsNamed, ", "), text.Plural(len(moved), "leader"))
	case len(moved) == 0:
		return fmt.Sprintf("the %s election changed no leaders", e.Strategy)
	case len(moved) == 1:
		return fmt.Sprintf("1 leader changed: broker %d now leads %s", after.Partition(moved[0]).Leader(), moved[0])
	}
	return fmt.Sprintf("%d leaders changed: %s", len(moved), text.FirstOf(moved, maxPartitionsNamed, ", "))
}

// changedLeaders returns the partitions whose leader differs between two views, with internal topics last.
func changedLeaders(partitions []model.TopicPartition, before, after *model.View) []model.TopicPartition {
	var changed []model.TopicPartition
	for _, tp := range partitions {
		old, current := before.Partition(tp), after.Partition(tp)
		if old != nil && current != nil && old.Leader() != current.Leader() {
			changed = append(changed, tp)
		}
	}
	slices.SortStableFunc(changed, func(a, b model.TopicPartition) int {
		return finding.InternalLast(a.Topic, b.Topic)
	})
	return changed
}

// runElection queues a partition leader election, splitting a large one into batches. scripted is
// true if the command comes from a scenario.
func (s *Session) runElection(c command.RunElection, scripted bool) error {
	partitions := engine.PartitionsIn(s.opt.Engine.View(), c.Scope)
	if len(partitions) == 0 {
		return s.refuse(model.Warn, "there are no such partitions")
	}
	if plan := planLargeElection(s.opt.Engine.View(), c.Strategy, partitions); plan != nil {
		return s.startLeaderMove(plan, scripted)
	}

	s.queueElection(c.Strategy, partitions, scripted)
	count := text.Plural(len(partitions), "partition")
	s.notify(model.Info, fmt.Sprintf("%s election queued for %s", c.Strategy, count))
	return nil
}

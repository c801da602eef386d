package debugger

import (
	"errors"
	"fmt"
	"slices"

	"kstate/engine"
	"kstate/model"
)

// electionsNamed is how many partitions the result of an election names.
const electionsNamed = 3

// reportElection looks at the end of an event. If that was a leader election that the operator asked for, it shows
// which leaders have changed, and wakes the caller of Ask, if any.
func (s *Session) reportElection(end *model.End) {
	e, ok := end.Event.Event.(*model.OperatorElection)
	if !ok || errors.Is(end.Err, engine.ErrDropped) {
		return
	}
	s.notice(model.Info, electionResult(e, s.hold.Begun(), s.opt.Engine.View()))
	if s.electionWaiter != nil {
		close(s.electionWaiter)
		s.electionWaiter = nil
	}
}

// electionResult describes the outcome of an election by comparing the cluster before and after it.
func electionResult(e *model.OperatorElection, before, after *model.View) string {
	var moved []model.TopicPartition
	for _, tp := range e.Partitions {
		if a, b := before.Partition(tp), after.Partition(tp); a != nil && b != nil && a.Leader() != b.Leader() {
			moved = append(moved, tp)
		}
	}
	switch len(moved) {
	case 0:
		return fmt.Sprintf("the %s election has changed no leader", e.Strategy)
	case 1:
		return fmt.Sprintf("1 leader changed: broker %d now leads %s", after.Partition(moved[0]).Leader(), moved[0])
	}
	slices.SortStableFunc(moved, func(a, b model.TopicPartition) int { return model.InternalLast(a.Topic, b.Topic) })
	return fmt.Sprintf("%d leaders changed: %s", len(moved), model.FirstOf(moved, electionsNamed, ", "))
}

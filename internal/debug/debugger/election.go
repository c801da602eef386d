package debugger

import (
	"fmt"
	"slices"

	"kstate/model"
)

// electionsNamed is how many partitions the result of an election names.
const electionsNamed = 3

// trackElection looks at each step of the controller for the beginning and the end of a leader election that
// the operator asked for. At the end, it shows which leaders have changed, and wakes the caller of Ask, if
// any.
func (s *Session) trackElection(step model.Step) {
	switch step := step.(type) {
	case *model.Begin:
		if _, ok := step.Event.Event.(*model.OperatorElection); ok {
			s.beforeElection = s.opt.Engine.View()
		}
	case *model.End:
		if e, ok := step.Event.Event.(*model.OperatorElection); ok {
			s.notice(model.Info, electionResult(e, s.beforeElection, s.opt.Engine.View()))
			s.beforeElection = nil
			if s.electionWaiter != nil {
				close(s.electionWaiter)
				s.electionWaiter = nil
			}
		}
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
